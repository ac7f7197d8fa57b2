/**
 * The leader's work: log replication (§5.3) and sending snapshots (§7). The class holds figure 2's
 * "volatile state on leaders". Each election win creates a new instance, so no state is left over
 * from an earlier term.
 */
import type { Raft } from './raft.ts';
import type {
  AppendEntriesArgs,
  AppendEntriesReply,
  InstallSnapshotArgs,
  InstallSnapshotReply,
} from './rpc.ts';

/** The lab allows about ten heartbeats per second. */
export const HEARTBEAT_MS = 100;

export class Leadership {
  readonly term: number;
  /**
   * The next entry to send to each server. It is a guess, which a follower's rejection corrects.
   */
  readonly nextIndex: number[];
  /** The highest entry known to be stored on each server. Commits rely on it, so never guess. */
  readonly matchIndex: number[];
  private readonly raft: Raft;
  private isFlushing = false;

  constructor(raft: Raft) {
    this.raft = raft;
    this.term = raft.currentTerm;
    this.nextIndex = raft.peers.map(() => raft.log.lastIndex() + 1);
    this.matchIndex = raft.peers.map(() => 0);
  }

  /**
   * Whether this server is still the leader. Check after every await: the term may have changed.
   */
  isCurrent(): boolean {
    return this.raft.leadership === this && !this.raft.isKilled;
  }

  async sendHeartbeats(): Promise<void> {
    while (this.isCurrent()) {
      this.replicateToAll();
      await this.raft.env.sleep(HEARTBEAT_MS);
    }
  }

  /**
   * Sends new commands without waiting for the next heartbeat. Commands that arrive in the same
   * instant are batched, because the tests count RPCs.
   */
  async flush(): Promise<void> {
    if (this.isFlushing) return;
    this.isFlushing = true;
    await this.raft.env.sleep(0);
    this.isFlushing = false;
    if (this.isCurrent()) this.replicateToAll();
  }

  replicateToAll(): void {
    this.raft.forEachOther((peer) => this.replicate(peer));
  }

  /** Sends the entries that `peer` lacks, backing up until the logs match. */
  async replicate(peer: number): Promise<void> {
    while (this.isCurrent()) {
      const hasMore =
        this.nextIndex[peer]! <= this.raft.log.lastIncludedIndex
          ? await this.sendSnapshot(peer)
          : await this.sendEntries(peer);
      if (!hasMore) return;
    }
  }

  /** Sends one AppendEntries. Returns whether to send again immediately. */
  async sendEntries(peer: number): Promise<boolean> {
    const { raft, term } = this;
    const prevLogIndex = this.nextIndex[peer]! - 1;
    const entries = raft.log.after(prevLogIndex);
    const args: AppendEntriesArgs = {
      term,
      leaderId: raft.me,
      prevLogIndex,
      prevLogTerm: raft.log.termAt(prevLogIndex)!,
      entries,
      leaderCommit: raft.applier.commitIndex,
    };
    const reply = await raft.peers[peer]!.call<AppendEntriesReply>('appendEntries', args);
    if (reply === null) return false;
    raft.observeTerm(reply.term);
    if (!this.isCurrent()) return false;
    if (reply.success) {
      // Use what was sent. The log may have grown during the call.
      this.acknowledge(peer, prevLogIndex + entries.length);
      return false;
    }
    // Replies can be reordered. Ignore a rejection if nextIndex has changed since the request.
    if (this.nextIndex[peer] !== prevLogIndex + 1) return false;
    this.nextIndex[peer] = this.nextIndexAfterRejection(reply, prevLogIndex);
    return true;
  }

  /** Returns nextIndex after a rejection. It moves back by at least one entry, but not below 1. */
  nextIndexAfterRejection({ conflictIndex }: AppendEntriesReply, prevLogIndex: number): number {
    return Math.max(1, Math.min(conflictIndex, prevLogIndex));
  }

  /** Sends the snapshot, because the entries that `peer` needs have been compacted (§7). */
  async sendSnapshot(peer: number): Promise<boolean> {
    const { raft, term } = this;
    const { lastIncludedIndex, lastIncludedTerm } = raft.log;
    const args: InstallSnapshotArgs = {
      term,
      leaderId: raft.me,
      lastIncludedIndex,
      lastIncludedTerm,
      data: raft.persister.readSnapshot(),
    };
    const reply = await raft.peers[peer]!.call<InstallSnapshotReply>('installSnapshot', args);
    if (reply === null) return false;
    raft.observeTerm(reply.term);
    if (!this.isCurrent()) return false;
    this.acknowledge(peer, lastIncludedIndex);
    return true;
  }

  acknowledge(peer: number, index: number): void {
    this.matchIndex[peer] = Math.max(this.matchIndex[peer]!, index);
    this.nextIndex[peer] = Math.max(this.nextIndex[peer]!, index + 1);
    this.commit();
  }

  /**
   * Commits the highest entry that a majority has stored, but only if it is from the current term.
   * Older entries are committed indirectly, along with it (§5.4.2).
   */
  commit(): void {
    const { log, me, applier } = this.raft;
    const stored = this.matchIndex.map((index, peer) => (peer === me ? log.lastIndex() : index));
    const majority = stored.toSorted((a, b) => b - a)[Math.floor(stored.length / 2)]!;
    if (log.termAt(majority) === this.term) applier.commit(majority);
  }
}
