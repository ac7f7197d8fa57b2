/**
 * The skeleton of MIT's 6.824 Raft lab (raft.go), in TypeScript and with the same names. It runs,
 * and fails all tests until you fill it in.
 *
 * All time is virtual: wait with `env.sleep`, draw numbers with `env.int` and start tasks with
 * `env.go`. There is no lock. Code runs uninterrupted until it awaits, and any state may have
 * changed by the time it resumes.
 */
import type {
  ApplyCh,
  ClientEnd,
  LabCommand,
  LabEnv,
  LabRaft,
  MakeRaft,
  Persister,
  StartResult,
  StateResult,
} from 'raft-sim/lab';

export interface RequestVoteArgs {
  // Your data here (2A, 2B).
  readonly term: number;
  readonly candidateId: number;
}

export interface RequestVoteReply {
  // Your data here (2A).
  readonly term: number;
  readonly voteGranted: boolean;
}

export class Raft implements LabRaft {
  private dead = false;

  // Your data here (2A, 2B, 2C). Figure 2 of the paper says what state a server must maintain.
  private currentTerm = 0;

  readonly peers: readonly ClientEnd[];
  readonly me: number;
  readonly persister: Persister;
  readonly applyCh: ApplyCh;
  readonly env: LabEnv;

  constructor(
    peers: readonly ClientEnd[],
    me: number,
    persister: Persister,
    applyCh: ApplyCh,
    env: LabEnv,
  ) {
    this.peers = peers;
    this.me = me;
    this.persister = persister;
    this.applyCh = applyCh;
    this.env = env;
  }

  /** The current term, and whether this server believes that it is the leader. */
  getState(): StateResult {
    // Your code here (2A).
    return { term: this.currentTerm, isLeader: false };
  }

  /** Saves to stable storage what must survive a crash; figure 2 says what that is. */
  persist(): void {
    // Your code here (2C).
    // this.persister.saveRaftState(new TextEncoder().encode(JSON.stringify({ ... })));
  }

  /** Restores what was persisted. */
  readPersist(data: Uint8Array): void {
    if (data.length === 0) return; // started without any state
    // Your code here (2C).
    // const { ... } = JSON.parse(new TextDecoder().decode(data));
  }

  /**
   * The service wants to switch to a snapshot. Return true only if Raft has no newer information
   * since it sent the snapshot on applyCh.
   */
  condInstallSnapshot(
    lastIncludedTerm: number,
    lastIncludedIndex: number,
    snapshot: Uint8Array,
  ): boolean {
    // Your code here (2D).
    return true;
  }

  /**
   * The service has a snapshot of everything up to and including `index`. Trim the log as much as
   * possible.
   */
  snapshot(index: number, snapshot: Uint8Array): void {
    // Your code here (2D).
  }

  /** The RPC handler: the other servers call it by its name. */
  requestVote(args: RequestVoteArgs): RequestVoteReply {
    // Your code here (2A, 2B).
    return { term: this.currentTerm, voteGranted: false };
  }

  /** Asks another server for its vote; null if the call failed. */
  sendRequestVote(server: number, args: RequestVoteArgs): Promise<RequestVoteReply | null> {
    return this.peers[server]!.call('requestVote', args);
  }

  /** Starts agreement on the next command, if this server leads. Returns at once. */
  start(command: LabCommand): StartResult {
    // Your code here (2B).
    return { index: -1, term: -1, isLeader: false };
  }

  kill(): void {
    this.dead = true;
    // Your code here, if desired.
  }

  killed(): boolean {
    return this.dead;
  }

  /** Starts a new election if this server has not heard from a leader recently. */
  async ticker(): Promise<void> {
    while (!this.killed()) {
      // Your code here (2A), to check if a leader election should be started.
      await this.env.sleep(50 + this.env.int(300));
    }
  }
}

/** Creates a server. It must return at once, so start tasks for long-running work. */
export const make: MakeRaft = (peers, me, persister, applyCh, env) => {
  const rf = new Raft(peers, me, persister, applyCh, env);
  // Your initialization code here (2A, 2B, 2C).
  rf.readPersist(persister.readRaftState());
  env.go(() => rf.ticker());
  return rf;
};
