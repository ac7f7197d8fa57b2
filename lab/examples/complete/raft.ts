/**
 * A complete lab-style Raft: figure 2 of the paper, and figure 13 for snapshots. It passes parts 2A
 * to 2D.
 *
 * This file has what every server does: voting, accepting entries and snapshots, and starting
 * elections. leadership.ts has the leader's work, and applier.ts sends commands to the service.
 *
 * No lock is needed, because code runs without interruption until it awaits. Any state may change
 * during an await, so check your assumptions again after each one.
 */
import type {
  ClientEnd,
  LabCommand,
  LabEnv,
  LabRaft,
  MakeRaft,
  StartResult,
  StateResult,
} from '../../api/api.ts';
import type { Persister } from '../../api/persister.ts';
import { Applier } from './applier.ts';
import { Leadership } from './leadership.ts';
import { Log, type StoredLog } from './log.ts';
import type {
  AppendEntriesArgs,
  AppendEntriesReply,
  InstallSnapshotArgs,
  InstallSnapshotReply,
  RequestVoteArgs,
  RequestVoteReply,
} from './rpc.ts';

/**
 * The timeout spans several heartbeats, and its random range exceeds a round trip (§5.6). The tests
 * require a leader within five seconds.
 */
const ELECTION_MIN_MS = 250;
const ELECTION_RANGE_MS = 250;
const NO_VOTE = -1;

/** Persistent state on all servers (figure 2). */
interface Stored {
  readonly currentTerm: number;
  readonly votedFor: number;
  readonly log: StoredLog;
}

export class Raft implements LabRaft {
  currentTerm = 0;
  votedFor = NO_VOTE;
  readonly log = new Log();
  /** Holds commitIndex and lastApplied. */
  readonly applier: Applier;
  /** Null unless this server is the leader. */
  leadership: Leadership | null = null;
  /** The servers that voted for this one in its latest election. */
  readonly votes = new Set<number>();
  electionDueMs = 0;
  isKilled = false;
  readonly peers: readonly ClientEnd[];
  readonly me: number;
  readonly persister: Persister;
  readonly env: LabEnv;

  constructor(...[peers, me, persister, applyCh, env]: Parameters<MakeRaft>) {
    this.peers = peers;
    this.me = me;
    this.persister = persister;
    this.env = env;
    this.applier = new Applier(this.log, applyCh, env);
    this.readPersist(persister.readRaftState());
    this.resetElectionTimer();
    env.go(() => this.electionLoop());
  }

  // Methods that the service calls.

  start(command: LabCommand): StartResult {
    const { leadership, currentTerm: term } = this;
    if (leadership === null) return { index: -1, term, isLeader: false };
    this.log.append({ term, command });
    this.persist();
    this.env.go(() => leadership.flush());
    return { index: this.log.lastIndex(), term, isLeader: true };
  }

  getState(): StateResult {
    return { term: this.currentTerm, isLeader: this.leadership !== null };
  }

  snapshot(index: number, snapshot: Uint8Array): void {
    if (index <= this.log.lastIncludedIndex) return;
    this.log.compact(index, this.log.termAt(index)!);
    this.persist(snapshot);
  }

  /** Always true: snapshots and commands reach the service in order, so none is ever stale. */
  condInstallSnapshot(): boolean {
    return true;
  }

  kill(): void {
    this.isKilled = true;
  }

  // Persistence. Always persist a change before sending a message that depends on it.

  /**
   * A new snapshot and the log after it are saved atomically: each is useless without the other.
   */
  persist(snapshot: Uint8Array | null = null): void {
    const { currentTerm, votedFor, log } = this;
    const stored: Stored = { currentTerm, votedFor, log: log.store() };
    const state = new TextEncoder().encode(JSON.stringify(stored));
    if (snapshot === null) this.persister.saveRaftState(state);
    else this.persister.saveStateAndSnapshot(state, snapshot);
  }

  readPersist(state: Uint8Array): void {
    if (state.length === 0) return;
    const stored = JSON.parse(new TextDecoder().decode(state)) as Stored;
    this.currentTerm = stored.currentTerm;
    this.votedFor = stored.votedFor;
    this.log.restore(stored.log);
    this.applier.restart();
  }

  // RPC handlers.

  requestVote(args: RequestVoteArgs): RequestVoteReply {
    const { term, candidateId, lastLogIndex, lastLogTerm } = args;
    this.observeTerm(term);
    const canVote = this.votedFor === NO_VOTE || this.votedFor === candidateId;
    // Compare the last terms first, and the log lengths only if those are equal (§5.4.1).
    const isUpToDate =
      lastLogTerm > this.log.lastTerm() ||
      (lastLogTerm === this.log.lastTerm() && lastLogIndex >= this.log.lastIndex());
    const voteGranted = term === this.currentTerm && canVote && isUpToDate;
    if (voteGranted) {
      this.votedFor = candidateId;
      this.persist();
      this.resetElectionTimer();
    }
    return { term: this.currentTerm, voteGranted };
  }

  appendEntries(args: AppendEntriesArgs): AppendEntriesReply {
    const { term, prevLogIndex, prevLogTerm, entries, leaderCommit } = args;
    if (!this.acceptLeader(term))
      return { term: this.currentTerm, success: false, conflictIndex: 0 };
    if (!this.log.matches(prevLogIndex, prevLogTerm)) {
      const last = this.log.lastIndex();
      const conflictIndex =
        prevLogIndex > last ? last + 1 : this.log.firstIndexOfTerm(prevLogIndex);
      return { term, success: false, conflictIndex };
    }
    if (this.log.merge(prevLogIndex, entries)) this.persist();
    // Commit only what this request has confirmed. Later entries may be from another leader.
    this.applier.commit(Math.min(leaderCommit, prevLogIndex + entries.length));
    return { term, success: true, conflictIndex: 0 };
  }

  installSnapshot(args: InstallSnapshotArgs): InstallSnapshotReply {
    const { term, lastIncludedIndex, lastIncludedTerm, data } = args;
    // Ignore a stale snapshot, which would roll the service back.
    if (this.acceptLeader(term) && lastIncludedIndex > this.applier.commitIndex) {
      this.log.compact(lastIncludedIndex, lastIncludedTerm);
      this.persist(data);
      this.applier.install(data);
    }
    return { term: this.currentTerm };
  }

  // Elections (§5.2).

  async electionLoop(): Promise<void> {
    while (!this.isKilled) {
      const leftMs = this.electionDueMs - this.env.nowMs();
      if (leftMs > 0) {
        await this.env.sleep(leftMs);
      } else {
        if (this.leadership === null) this.startElection();
        this.resetElectionTimer();
      }
    }
  }

  startElection(): void {
    this.currentTerm++;
    this.votedFor = this.me;
    this.persist();
    this.votes.clear();
    this.votes.add(this.me);
    const args: RequestVoteArgs = {
      term: this.currentTerm,
      candidateId: this.me,
      lastLogIndex: this.log.lastIndex(),
      lastLogTerm: this.log.lastTerm(),
    };
    this.forEachOther((peer) => this.sendRequestVote(peer, args));
  }

  async sendRequestVote(peer: number, args: RequestVoteArgs): Promise<void> {
    const reply = await this.peers[peer]!.call<RequestVoteReply>('requestVote', args);
    if (reply === null || this.isKilled) return;
    this.observeTerm(reply.term);
    if (reply.voteGranted && this.isCandidateIn(args.term)) this.countVote(peer);
  }

  /** A vote counts only in the term in which it was requested. */
  isCandidateIn(term: number): boolean {
    return this.currentTerm === term && this.votedFor === this.me && this.leadership === null;
  }

  countVote(voter: number): void {
    this.votes.add(voter);
    if (this.votes.size * 2 <= this.peers.length) return;
    const leadership = new Leadership(this);
    this.leadership = leadership;
    this.env.go(() => leadership.sendHeartbeats());
  }

  resetElectionTimer(): void {
    this.electionDueMs = this.env.nowMs() + ELECTION_MIN_MS + this.env.int(ELECTION_RANGE_MS);
  }

  // Terms (§5.1).

  /** On seeing a newer term, adopts it, becomes a follower and clears the vote. */
  observeTerm(term: number): void {
    if (term <= this.currentTerm) return;
    this.currentTerm = term;
    this.votedFor = NO_VOTE;
    this.leadership = null;
    this.persist();
  }

  /** Returns whether a leader of `term` is current. If so, resets the election timer. */
  acceptLeader(term: number): boolean {
    this.observeTerm(term);
    if (term < this.currentTerm) return false;
    this.resetElectionTimer();
    return true;
  }

  forEachOther(task: (peer: number) => Promise<void>): void {
    this.peers.forEach((_, peer) => {
      if (peer !== this.me) this.env.go(() => task(peer));
    });
  }
}

/** Go: `Make`. */
export const make: MakeRaft = (...args) => new Raft(...args);

// `raft-sim lab --peer` loads the default export.
export default make;
