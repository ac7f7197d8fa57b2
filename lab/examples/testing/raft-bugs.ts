/**
 * Typical student bugs in the Raft lab, each planted in the complete example by replacing a method.
 * They come from the course's guide (thesquareplanet.com/blog/students-guide-to-raft), its notes
 * raft-locking.txt and raft-structure.txt, or differences between this API and Go's.
 */
import type { LabCommand, LabEnv, MakeRaft, StartResult } from '../../api/api.ts';
import { Applier } from '../complete/applier.ts';
import { HEARTBEAT_MS } from '../complete/leadership.ts';
import { Raft } from '../complete/raft.ts';
import type {
  AppendEntriesArgs,
  AppendEntriesReply,
  InstallSnapshotArgs,
  InstallSnapshotReply,
  RequestVoteArgs,
} from '../complete/rpc.ts';

type MakeArgs = Parameters<MakeRaft>;

const fromClass =
  (Kind: new (...args: MakeArgs) => Raft): MakeRaft =>
  (...args) =>
    new Kind(...args);

/** Returns the complete example with a modified `env`. */
const withEnv =
  (change: (env: LabEnv) => Partial<LabEnv>): MakeRaft =>
  (peers, me, persister, applyCh, env) =>
    new Raft(peers, me, persister, applyCh, { ...env, ...change(env) });

/** InstallSnapshot persists the state but not the snapshot. */
export const installWithoutStoring = fromClass(
  class extends Raft {
    private isInstalling = false;

    override installSnapshot(args: InstallSnapshotArgs): InstallSnapshotReply {
      this.isInstalling = true;
      const reply = super.installSnapshot(args);
      this.isInstalling = false;
      return reply;
    }

    override persist(snapshot: Uint8Array | null = null): void {
      super.persist(this.isInstalling ? null : snapshot);
    }
  },
);

/** A follower clears its vote when it accepts AppendEntries, although the term is unchanged. */
export const voteResetByAppendEntries = fromClass(
  class extends Raft {
    override appendEntries(args: AppendEntriesArgs): AppendEntriesReply {
      const reply = super.appendEntries(args);
      if (reply.success) {
        this.votedFor = -1;
        this.persist();
      }
      return reply;
    }
  },
);

/** The applier holds the lock while the service calls `snapshot`, which needs it too. */
export const lockHeldWhileApplying: MakeRaft = (...args) => {
  const raft = new Raft(...args);
  const { applier } = raft;
  const lock = new Mutex();
  applier.run = () => lock.during(() => Applier.prototype.run.call(applier));
  return Object.assign(raft, {
    snapshot: (index: number, snapshot: Uint8Array) =>
      lock.during(() => Raft.prototype.snapshot.call(raft, index, snapshot)),
  });
};

/** A handler that holds the lock calls a function that takes it again. */
export const lockTakenTwice: MakeRaft = (...args) => {
  const raft = new Raft(...args);
  const lock = new Mutex();
  return Object.assign(raft, {
    requestVote: (request: RequestVoteArgs) =>
      lock.during(async () => {
        if (request.term > raft.currentTerm)
          await lock.during(() => raft.observeTerm(request.term));
        return Raft.prototype.requestVote.call(raft, request);
      }),
  });
};

/** A candidate counts votes that were granted in an earlier term. */
export const repliesOfOldTerms = fromClass(
  class extends Raft {
    override isCandidateIn(): boolean {
      return super.isCandidateIn(this.currentTerm);
    }
  },
);

/** The service receives a snapshot and then the entries that it already covers. */
export const lastAppliedNotRaised: MakeRaft = (...args) => {
  const raft = new Raft(...args);
  raft.applier.skip = () => {};
  return raft;
};

/** The log is indexed without subtracting the snapshot's length. */
export const indexWithoutOffset: MakeRaft = (...args) => {
  const raft = new Raft(...args);
  raft.log.entryAt = (index) => raft.log.store().entries[index - 1];
  return raft;
};

/** nextIndex backs up by one entry, as in figure 2, without the optimisation of §5.3. */
export const backByOne = fromClass(
  class extends Raft {
    override countVote(voter: number): void {
      super.countVote(voter);
      if (this.leadership !== null)
        this.leadership.nextIndexAfterRejection = (_reply, prev) => Math.max(1, prev);
    }
  },
);

/** `persist()` is called before the state changes instead of after. */
export const storedTooEarly = fromClass(
  class extends Raft {
    private isStarting = false;

    override start(command: LabCommand): StartResult {
      this.persist();
      this.isStarting = true;
      const result = super.start(command);
      this.isStarting = false;
      return result;
    }

    override persist(snapshot: Uint8Array | null = null): void {
      if (!this.isStarting) super.persist(snapshot);
    }
  },
);

export const mathRandom = withEnv(() => ({ int: (n) => Math.floor(Math.random() * n) }));

export const hostTimer = withEnv(() => ({
  sleep: (ms) => new Promise((resolve) => void setTimeout(resolve, ms)),
}));

/** Heartbeats share the election loop, so they are sent only once per election timeout. */
export const lateHeartbeats = withEnv((env) => ({
  sleep: (ms) => env.sleep(ms === HEARTBEAT_MS ? 250 + env.int(250) : ms),
}));

export const makeThrows: MakeRaft = (...args) => {
  const log: readonly { readonly term: number }[] = [];
  if (args[1] === 1) throw new RangeError(`no entry behind ${log.length}`);
  return new Raft(...args);
};

/** Decoding is broken, which goes unnoticed until the first restart. */
export const makeThrowsAfterRestart = fromClass(
  class extends Raft {
    override readPersist(state: Uint8Array): void {
      if (state.length > 0) JSON.parse('{"currentTerm": 1');
    }
  },
);

/** A first-in, first-out lock like Go's `sync.Mutex`. */
class Mutex {
  private last: Promise<unknown> = Promise.resolve();

  /** Runs `task` while holding the lock. */
  during<T>(task: () => T | Promise<T>): Promise<T> {
    const mine = this.last.then(task);
    this.last = mine.catch(() => {});
    return mine;
  }
}
