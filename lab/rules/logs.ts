/**
 * The logs of leaders, as their AppendEntries reveal them: an entry of one term at one index is the same in all of them
 * (Log Matching), and none of them lacks what an earlier term has committed (Leader Completeness).
 */
import type { LogEntry, PeerId } from '../../contract/peer.ts';
import type { EntryFact } from '../../sim/check/explain.ts';
import { leaderCompleteness } from '../../sim/check/invariants/end-to-end/leader-completeness.ts';
import { logMatching } from '../../sim/check/invariants/end-to-end/log-matching.ts';
import type { Ledger } from '../../sim/check/ledger.ts';
import { sameCommand } from '../../sim/node/commands.ts';
import type { Act } from '../acts/act.ts';
import { brief } from '../acts/brief.ts';
import { appendRequestIn } from './fields.ts';
import { Evaluations, type Broken, type Watch } from './watch.ts';

/** An entry as a fact, with its command as the test offered it. */
export function factOf(index: number, { term, command }: LogEntry): EntryFact {
  return { index, term, command: brief(command) };
}

/** Knows the terms of entries that some leader has sent. */
export interface Logs {
  /** The newest term in which `command` was sent for `index`; 0: never. */
  termOf(index: number, command: unknown): number;
  /** A service has received `command` as index `index`, the first to do so. */
  applied(index: number, command: unknown): void;
}

export class LogWatch implements Watch, Logs {
  readonly evaluations = new Evaluations();
  private readonly ledger: Ledger;
  /** By index: an entry of each term, the newest last. */
  private readonly sent = new Map<number, LogEntry[]>();
  /** By server and term: the indices that it has sent. Leaders send the same entries over and over. */
  private readonly known = new Map<string, Set<number>>();

  /** By index: the command that the newest leader has sent for it, and that leader's term. */
  private readonly newest = new Map<number, { readonly term: number; readonly command: unknown }>();
  /** The applied indexes that are confirmed to be log indexes. */
  private readonly confirmed = new Set<number>();
  /** Whether applied indexes differ from log indexes, as when a peer hides its no-ops. */
  isShifted = false;

  constructor(ledger: Ledger) {
    this.ledger = ledger;
  }

  termOf(index: number, command: unknown): number {
    const sent = this.sent.get(index) ?? [];
    return sent.findLast((entry) => sameCommand(entry.command, command))?.term ?? 0;
  }

  applied(index: number, command: unknown): void {
    const newest = this.newest.get(index);
    if (newest !== undefined && sameCommand(newest.command, command)) this.confirmed.add(index);
    else if (this.termOf(index, command) === 0 && !this.isShifted) {
      this.isShifted = [...this.sent.keys()].some((other) => this.termOf(other, command) > 0);
    }
  }

  hear(act: Act): Broken | null {
    const sent = act.kind === 'call' ? appendRequestIn(act.args) : null;
    if (sent === null) return null;
    const leadership = `${act.server} ${sent.term}`;
    const known = this.known.get(leadership) ?? new Set();
    this.known.set(leadership, known);
    let prevTerm = sent.prevLogTerm;
    for (const [i, { term, command }] of sent.entries.entries()) {
      const index = sent.prevLogIndex + 1 + i;
      const before = prevTerm;
      prevTerm = term;
      if (known.has(index)) continue;
      known.add(index);
      const entry: LogEntry = { term, command };
      const broken =
        this.compare(act.server, index, entry, before) ??
        this.complete(act.server, sent.term, index, entry);
      if (broken !== null) return broken;
      this.ledger.recordAppend(index, entry, before);
      if (sent.term > (this.newest.get(index)?.term ?? 0))
        this.newest.set(index, { term: sent.term, command });
      const sentHere = this.sent.get(index);
      if (sentHere === undefined) this.sent.set(index, [entry]);
      else if (sentHere.at(-1)!.term < term) sentHere.push(entry);
    }
    return null;
  }

  private compare(server: PeerId, index: number, entry: LogEntry, prevTerm: number): Broken | null {
    this.evaluations.add(logMatching);
    const clash = this.ledger.clashingVariant(index, entry, prevTerm);
    if (clash === null) return null;
    const earlier = { earlier: factOf(index, clash.entry), earlierPrevTerm: clash.prevTerm };
    const facts = { server, entry: factOf(index, entry), prevTerm, ...earlier };
    return { property: logMatching, server, finding: { code: 'written-otherwise-before', facts } };
  }

  private complete(leader: PeerId, term: number, index: number, held: LogEntry): Broken | null {
    if (this.isShifted || !this.confirmed.has(index)) return null;
    const committed = this.ledger.committedAt(index) ?? null;
    const commitTerm = this.ledger.commitTermAt(index);
    if (committed === null || commitTerm >= term) return null;
    this.evaluations.add(leaderCompleteness);
    if (sameCommand(committed.command, held.command)) return null;
    const facts = {
      leader,
      term,
      committed: factOf(index, committed),
      commitTerm,
      held: factOf(index, held),
    };
    return {
      property: leaderCompleteness,
      server: leader,
      finding: { code: 'leader-lacks-committed', facts },
    };
  }
}
