/**
 * Checks the leaders' logs, as revealed by their AppendEntries calls. Entries with the same index
 * and term must be equal (Log Matching), and no leader may lack an entry that was committed in an
 * earlier term (Leader Completeness).
 */
import type { LogEntry, PeerId } from '../../contract/peer.ts';
import type { EntryFact } from '../../sim/check/explain.ts';
import { leaderCompleteness } from '../../sim/check/invariants/commit.ts';
import { logMatching } from '../../sim/check/invariants/log.ts';
import type { Ledger } from '../../sim/check/ledger.ts';
import { sameCommand } from '../../sim/node/commands.ts';
import type { LabEvent } from '../acts/act.ts';
import { brief } from '../acts/brief.ts';
import {
  parseAppendRequest,
  Evaluations,
  SentRange,
  type MonitorViolation,
  type Monitor,
} from './monitor.ts';

/** Converts an entry to a violation fact, with its command as the test proposed it. */
export function toEntryFact(index: number, { term, command }: LogEntry): EntryFact {
  return { index, term, command: brief(command) };
}

export class LogMonitor implements Monitor {
  readonly evaluations = new Evaluations();
  private readonly ledger: Ledger;
  /** For each index, one entry per term, newest last. */
  private readonly sent = new Map<number, LogEntry[]>();
  /** The indexes already checked, by server and term. */
  private readonly known = new Map<
    string,
    { readonly all: Set<number>; readonly range: SentRange }
  >();

  /** By index: the command that the newest leader has sent for it, and that leader's term. */
  private readonly newest = new Map<number, { readonly term: number; readonly command: unknown }>();
  /** The applied indexes that are confirmed to be log indexes. */
  private readonly confirmed = new Set<number>();
  /** Whether applied indexes differ from log indexes, as when a peer hides its no-ops. */
  isShifted = false;

  constructor(ledger: Ledger) {
    this.ledger = ledger;
  }

  /** Returns the latest term in which `command` was sent for `index`, or 0 if it never was. */
  termOf(index: number, command: unknown): number {
    const sent = this.sent.get(index) ?? [];
    return sent.findLast((entry) => sameCommand(entry.command, command))?.term ?? 0;
  }

  /** Called when the first service applies `command` at `index`. */
  applied(index: number, command: unknown): void {
    const newest = this.newest.get(index);
    if (newest !== undefined && sameCommand(newest.command, command)) this.confirmed.add(index);
    else if (this.termOf(index, command) === 0 && !this.isShifted) {
      this.isShifted = [...this.sent.keys()].some((other) => this.termOf(other, command) > 0);
    }
  }

  onEvent(event: LabEvent): MonitorViolation | null {
    const sent = event.kind === 'call' ? parseAppendRequest(event.args) : null;
    if (sent === null || sent.entries.length === 0) return null;
    const leadership = `${event.server} ${sent.term}`;
    const known = this.known.get(leadership) ?? { all: new Set(), range: new SentRange() };
    this.known.set(leadership, known);
    for (let i = known.range.add(sent); i < sent.entries.length; i++) {
      const index = sent.prevLogIndex + 1 + i;
      if (known.all.has(index)) continue;
      known.all.add(index);
      const { term, command } = sent.entries[i]!;
      const before = i === 0 ? sent.prevLogTerm : sent.entries[i - 1]!.term;
      const entry: LogEntry = { term, command };
      const violation =
        this.checkMatching(event.server, index, entry, before) ??
        this.checkCompleteness(event.server, sent.term, index, entry);
      if (violation !== null) return violation;
      this.ledger.recordAppend(index, entry, before);
      if (sent.term > (this.newest.get(index)?.term ?? 0))
        this.newest.set(index, { term: sent.term, command });
      const sentHere = this.sent.get(index);
      if (sentHere === undefined) this.sent.set(index, [entry]);
      else if (sentHere.at(-1)!.term < term) sentHere.push(entry);
    }
    return null;
  }

  private checkMatching(
    server: PeerId,
    index: number,
    entry: LogEntry,
    prevTerm: number,
  ): MonitorViolation | null {
    this.evaluations.add(logMatching);
    const clash = this.ledger.clashingVariant(index, entry, prevTerm);
    if (clash === null) return null;
    const earlier = { earlier: toEntryFact(index, clash.entry), earlierPrevTerm: clash.prevTerm };
    const facts = { server, entry: toEntryFact(index, entry), prevTerm, ...earlier };
    return { property: logMatching, server, finding: { code: 'written-otherwise-before', facts } };
  }

  private checkCompleteness(
    leader: PeerId,
    term: number,
    index: number,
    held: LogEntry,
  ): MonitorViolation | null {
    if (this.isShifted || !this.confirmed.has(index)) return null;
    const committed = this.ledger.committedAt(index) ?? null;
    const commitTerm = this.ledger.commitTermAt(index);
    if (committed === null || commitTerm >= term) return null;
    this.evaluations.add(leaderCompleteness);
    if (sameCommand(committed.command, held.command)) return null;
    const facts = {
      leader,
      term,
      committed: toEntryFact(index, committed),
      commitTerm,
      held: toEntryFact(index, held),
    };
    return {
      property: leaderCompleteness,
      server: leader,
      finding: { code: 'leader-lacks-committed', facts },
    };
  }
}
