/** What the lab is run on. Whatever a peer is made of, the campaign knows no more of it than this. */
import type { MakeRaft } from '../../lab/api/api.ts';
import type { ActListener } from '../../lab/acts/act.ts';
import type { LabTest } from '../../lab/report/lab-test.ts';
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
import { outsideResults } from '../../lab/rules/outside.ts';
import { withClients } from '../../scenarios/subject.ts';

export interface LabRunRequest extends Watched {
  readonly seed: Seed;
  /** Freezes all that crosses the seam between peer and world, as far as there is such a seam. */
  readonly strict?: boolean | undefined;
  readonly observer?: Observer | undefined;
  /** Hears what servers in the lab's own style do; pure peers have their steps observed. */
  readonly onAct?: ActListener | undefined;
}

export interface LabSubject {
  /** For reports. */
  readonly name: string;
  /** The pure peer that its servers are, which can be frozen; null: they are objects in the lab's own style. */
  readonly peer: Peer | null;
  /** The kinds of its messages, and a message in words, for traces. */
  readonly messageKinds: readonly string[];
  describe(message: PeerMessage): string;
  /** The names of the checks that are disabled in its runs. */
  readonly disabled: readonly string[];
  /** The same servers, with exactly these checks disabled. */
  without(names?: readonly string[]): LabSubject;
  /** What became of every check in runs with these counts. */
  checkResults(counts: CheckCounts): readonly CheckResult[];
  /** Runs one test. Deterministic. */
  run(test: LabTest, request: LabRunRequest): Promise<LabRun>;
  /** The same, and keeps all of it. */
  record(test: LabTest, seed: Seed): Promise<RecordedLab>;
}

/** Servers that are pure peers. */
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
      // The lab is the service, whether the peer brings one or not.
      const served = completePeer(withClients(peer));
      return checkResults(served, counts, rulesFor({ without }, served).unwatched, without);
    },
    run: (test, request) => runLab(test, { ...request, peer, without }),
    record: (test, seed) => recordLab(test, { peer, seed, without }),
  };
}

/** Servers that are objects in the lab's own style. They cannot be frozen: to change is what they are for. */
export function classSubject(make: MakeRaft, without: readonly string[] = []): LabSubject {
  return {
    name: make.name,
    peer: null,
    messageKinds: Object.keys(rpcKinds),
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- such servers send nothing else
    describe: (message) => describeRpc(message as RpcMessage),
    disabled: without,
    without: (names) => classSubject(make, names),
    checkResults: (counts) => outsideResults(counts, without),
    run: (test, { seed, observer, onReady, onAct }) =>
      runLabClass(test, { make, seed, without, observer, onReady, onAct }),
    record: (test, seed) => recordLabClass(test, { make, seed, without }),
  };
}
