/** One interface to the two kinds of peer that the lab can test: pure peers and lab classes. */
import type { MakeRaft } from '../../lab/api/api.ts';
import { solutionOf, type Solution } from '../../lab/api/guest.ts';
import type { LabEventListener } from '../../lab/acts/act.ts';
import type { LabTest } from '../../lab/suite/lab-test.ts';
import { describeRpc, rpcKinds, type RpcMessage } from '../../lab/network/rpc-message.ts';
import { recordLab, recordLabClass, type RecordedLab } from '../../lab/record.ts';
import { runLab, runLabClass, type LabRun, type Watched } from '../../lab/run.ts';
import type { Peer, PeerMessage } from '../../contract/peer.ts';
import { completePeer } from '../../sim/peer/complete-peer.ts';
import type { Seed } from '../../sim/random/choose.ts';
import type { Observer } from '../../sim/world/observer.ts';
import {
  type CheckCounts,
  type CheckResult,
  checkResults,
} from '../../sim/check/invariants/catalogue.ts';
import { rulesFor } from '../../sim/check/invariants/rules.ts';
import { blackBoxResults } from '../../lab/checks/black-box.ts';
import { peerUnderTest, withClients } from '../../scenarios/subject.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { toFactory } from '../config/config.ts';
import { A_PEER, describeThrown, describeThrowSite, type LoadedPeer } from '../config/load-peer.ts';
import { loadedUnderTest } from '../config/under-test.ts';

export interface LabRunRequest extends Watched {
  readonly seed: Seed;
  /** Freezes every value that passes between a pure peer and the simulator. */
  readonly strict?: boolean | undefined;
  readonly observer?: Observer | undefined;
  /** Receives the events of lab-style servers. The steps of pure peers go to `observer`. */
  readonly onAct?: LabEventListener | undefined;
}

export interface LabSubject {
  /** The name to print in reports. */
  readonly name: string;
  /** The pure peer that the servers run, or null for lab-style servers. */
  readonly peer: Peer | null;
  /** The compiled solution that the servers run, if they are written in Go. */
  readonly solution?: Solution | null | undefined;
  /** The message kinds. Traces use them together with `describe`. */
  readonly messageKinds: readonly string[];
  describe(message: PeerMessage): string;
  /** The names of the checks that are disabled in its runs. */
  readonly disabled: readonly string[];
  /** The same servers, with exactly these checks disabled. */
  without(names?: readonly string[]): LabSubject;
  /** The result of every check, given its evaluation counts. */
  checkResults(counts: CheckCounts): readonly CheckResult[];
  /** Runs one test. Deterministic. */
  run(test: LabTest, request: LabRunRequest): Promise<LabRun>;
  /** Runs one test and records it for a debugger. */
  record(test: LabTest, seed: Seed): Promise<RecordedLab>;
}

/** Wraps a pure peer. */
export function pureSubject(peer: Peer, without: readonly string[] = []): LabSubject {
  const { messageKinds } = completePeer(peer);
  return {
    name: peer.name,
    peer,
    messageKinds,
    describe: (message) => completePeer(peer).describe(message),
    disabled: without,
    without: (names) => pureSubject(peer, names),
    checkResults(counts) {
      // The lab supplies the service, whether or not the peer has one.
      const served = completePeer(withClients(peer));
      return checkResults(served, counts, rulesFor({ without }, served).unwatched, without);
    },
    run: (test, request) => runLab(test, { ...request, peer, without }),
    record: (test, seed) => recordLab(test, { peer, seed, without }),
  };
}

/** Wraps lab-style servers. They are mutable objects, so they cannot be frozen. */
export function classSubject(make: MakeRaft, without: readonly string[] = []): LabSubject {
  return {
    name: make.name,
    peer: null,
    solution: solutionOf(make),
    messageKinds: Object.keys(rpcKinds),
    describe: (message) => describeRpc(message as RpcMessage),
    disabled: without,
    without: (names) => classSubject(make, names),
    checkResults: (counts) => blackBoxResults(counts, without),
    run: (test, { seed, observer, onReady, onAct }) =>
      runLabClass(test, { make, seed, without, observer, onReady, onAct }),
    record: (test, seed) => recordLabClass(test, { make, seed, without }),
  };
}

/** The peer under test, wrapped for the lab. */
export function subjectUnderTest(): LabSubject {
  const loaded = loadedUnderTest();
  return loaded === null ? pureSubject(peerUnderTest()) : toLabSubject(loaded);
}

function toLabSubject({ source, peer, servers }: LoadedPeer): LabSubject {
  return withErrorSource(
    source,
    peer === null ? classSubject(toFactory(servers)) : pureSubject(peer),
  );
}

/**
 * Attributes to the user's file any error thrown outside a step, such as one caused by a view
 * without a log.
 */
function withErrorSource(path: string, subject: LabSubject): LabSubject {
  const attributeErrors = async <T>({ name }: LabTest, work: () => Promise<T>): Promise<T> => {
    try {
      return await work();
    } catch (error) {
      if (error instanceof RaftSimError) throw error;
      throw new RaftSimError('E_SCHEMA', {
        source: path,
        found: `${describeThrown(error)} in ${name}`,
        message: `${path}: the peer caused an error outside a step in ${name}: ${describeThrown(error)}`,
        expected: A_PEER,
        hint: describeThrowSite(error),
      });
    }
  };
  return {
    ...subject,
    without: (names) => withErrorSource(path, subject.without(names)),
    describe(message): string {
      try {
        return subject.describe(message);
      } catch (error) {
        return `(describe threw ${describeThrown(error)})`;
      }
    },
    run: (test, request) => attributeErrors(test, () => subject.run(test, request)),
    record: (test, seed) => attributeErrors(test, () => subject.record(test, seed)),
  };
}
