/**
 * Commit Own Term (Raft §5.4.2, figure 8): a leader counts replicas only for entries of its own
 * term, and older entries commit along with those. An older entry that is committed by counting can
 * be overwritten, but only after a rare sequence of crashes. The bug itself is visible immediately:
 * the leader announces a commit index that it cannot have reached in any other way.
 *
 * The check passes whenever there is another explanation: the leader may have learned of the commit
 * before its election, or a server has acknowledged an entry of its term.
 */
import type { PeerId } from '../../contract/peer.ts';
import { commitOwnTerm } from '../../sim/check/invariants/commit.ts';
import type { LabEvent } from '../acts/act.ts';
import {
  parseAppendRequest,
  ownField,
  integerField,
  Evaluations,
  SentRange,
  type AppendRequest,
  type MonitorViolation,
  type Monitor,
} from './monitor.ts';

/** What has been observed of one leader in one term. */
interface Leadership {
  /** The terms of the entries that it sent, by index. */
  readonly terms: Map<number, number>;
  readonly sent: SentRange;
  /** Whether another server has acknowledged an entry of this term. */
  acknowledged: boolean;
}

export class OwnTermMonitor implements Monitor {
  readonly evaluations = new Evaluations();
  /** The highest commit index that each server could have reached legitimately. */
  private readonly known = new Map<PeerId, number>();
  /** Whether an AppendEntries could not be read, whose acknowledgement would be missed. */
  private isBlind = false;
  private readonly leaderships = new Map<string, Leadership>();

  onEvent(event: LabEvent): MonitorViolation | null {
    if (this.isBlind) return null;
    const { server } = event;
    if (event.kind === 'install' || event.kind === 'capture') this.learn(server, event.index);
    else if (event.kind === 'apply' && event.isOwn)
      this.learn(server, event.message.snapshotIndex ?? 0);
    else if (event.kind === 'handle' && event.from !== server) {
      this.learn(server, integerField(event.args, 'leaderCommit') ?? 0);
      this.learn(server, integerField(event.args, 'lastIncludedIndex') ?? 0);
    } else if (event.kind === 'resume' && event.to !== server) this.acknowledge(server, event);
    else if (event.kind === 'call') {
      const request = parseAppendRequest(event.args);
      if (request !== null) return this.checkRequest(server, request);
      if (integerField(event.args, 'prevLogIndex') !== null) {
        this.isBlind = true;
        this.evaluations.clear();
      }
    }
    return null;
  }

  private learn(server: PeerId, index: number): void {
    this.known.set(server, Math.max(this.known.get(server) ?? 0, index));
  }

  private acknowledge(
    server: PeerId,
    { args, reply }: { readonly args: unknown; readonly reply: unknown },
  ): void {
    const request = ownField(reply, 'success') === true ? parseAppendRequest(args) : null;
    if (request === null) return;
    // The peer's replies evidently have a `success` field, so the check can be evaluated.
    this.evaluations.add(commitOwnTerm);
    const { term, entries, prevLogIndex, prevLogTerm } = request;
    if ((entries.at(-1)?.term ?? prevLogTerm) !== term) return;
    this.leadership(server, term).acknowledged = true;
    // The leader may commit up to here, step down, and first announce it in a later term.
    this.learn(server, prevLogIndex + entries.length);
  }

  private checkRequest(server: PeerId, request: AppendRequest): MonitorViolation | null {
    const { term, prevLogIndex, prevLogTerm, entries, leaderCommit: index } = request;
    const { terms, sent, acknowledged } = this.leadership(server, term);
    if (acknowledged) {
      this.learn(server, index ?? 0);
      return null;
    }
    terms.set(prevLogIndex, prevLogTerm);
    for (let i = sent.add(request); i < entries.length; i++)
      terms.set(prevLogIndex + 1 + i, entries[i]!.term);
    if (index === null || index <= (this.known.get(server) ?? 0)) return null;
    const entryTerm = terms.get(index);
    if (!this.evaluations.has(commitOwnTerm) || entryTerm === undefined || entryTerm >= term)
      return null;
    const facts = { server, term, index, entryTerm };
    return { property: commitOwnTerm, server, finding: { code: 'counted-older-entry', facts } };
  }

  private leadership(server: PeerId, term: number): Leadership {
    return this.leaderships.getOrInsertComputed(`${server} ${term}`, () => ({
      terms: new Map(),
      sent: new SentRange(),
      acknowledged: false,
    }));
  }
}
