/**
 * Immutable copies of a mutable peer's view and log. Unchanged parts are shared with the previous
 * copy.
 */
import type {
  Configuration,
  PeerView,
  ProgressView,
  LogEntry,
  LogView,
} from '../../../contract/index.ts';
import { sameEntry } from '../../node/commands.ts';
import { shownTerm } from '../../node/shown-term.ts';

export interface CapturedView extends PeerView {
  readonly log: CapturedLog;
}

/**
 * Copies `view`, with `state` as its free-form state. Returns the previous copy `last` if nothing has
 * changed.
 */
export function captureView(
  view: PeerView,
  last: CapturedView | null,
  state?: unknown,
): CapturedView {
  const { role, term, votedFor, leader, commitIndex, lastApplied } = view;
  const { preCandidate, tickLease, finding, storedSnapshot, clockUs, lag, applies } = view;
  const log = CapturedLog.of(view.log, last === null ? null : last.log, last?.commitIndex);
  const progress = captureProgress(view.progress, last === null ? null : last.progress);
  const configuration = captureConfiguration(view.configuration, last?.configuration);
  const isLast =
    last !== null &&
    last.log === log &&
    last.progress === progress &&
    last.configuration === configuration &&
    last.role === role &&
    last.term === term &&
    last.votedFor === votedFor &&
    last.leader === leader &&
    last.commitIndex === commitIndex &&
    last.lastApplied === lastApplied &&
    last.preCandidate === preCandidate &&
    last.tickLease === tickLease &&
    last.finding === finding &&
    last.storedSnapshot === storedSnapshot &&
    last.clockUs === clockUs &&
    last.lag === lag &&
    sameApplies(last.applies, applies) &&
    last.state === state;
  if (isLast) return last;
  // Literals, because V8 is many times slower to extend an object that was made by spreading.
  if (
    preCandidate !== undefined ||
    tickLease !== undefined ||
    state !== undefined ||
    finding !== undefined ||
    lag !== undefined ||
    applies !== undefined
  ) {
    return {
      role,
      term,
      votedFor,
      leader,
      commitIndex,
      lastApplied,
      log,
      progress,
      configuration,
      preCandidate,
      tickLease,
      state,
      finding,
      storedSnapshot,
      clockUs,
      lag,
      applies,
    };
  }
  return configuration === undefined
    ? { role, term, votedFor, leader, commitIndex, lastApplied, log, progress }
    : { role, term, votedFor, leader, commitIndex, lastApplied, log, progress, configuration };
}

/** A rebuilt state has made the same calls, but lists them in new objects. */
function sameApplies(a: PeerView['applies'], b: PeerView['applies']): boolean {
  return a === b || JSON.stringify(a) === JSON.stringify(b);
}

function captureProgress(
  progress: PeerView['progress'],
  last: PeerView['progress'],
): PeerView['progress'] {
  // An untyped peer may omit it.
  if (progress === null || progress === undefined) return null;
  const copy = progress.map((each, id) => capturePeerProgress(each, last?.[id] ?? null));
  const isLast = copy.length === last?.length && copy.every((each, id) => each === last[id]);
  return isLast ? last : copy;
}

function capturePeerProgress(
  now: ProgressView | null,
  last: ProgressView | null,
): ProgressView | null {
  if (now === null || now === undefined) return null;
  const { matchIndex, nextIndex } = now;
  const isLast = last !== null && last.matchIndex === matchIndex && last.nextIndex === nextIndex;
  return isLast ? last : { matchIndex, nextIndex };
}

function captureConfiguration(
  now: Configuration | undefined,
  last: Configuration | undefined,
): Configuration | undefined {
  if (now === undefined) return undefined;
  const { voters, outgoing, learners } = now;
  const isLast =
    last !== undefined &&
    sameIds(voters, last.voters) &&
    sameIds(outgoing, last.outgoing) &&
    sameIds(learners, last.learners);
  if (isLast) return last;
  return { voters: voters.slice(), outgoing: outgoing.slice(), learners: learners.slice() };
}

function sameIds(a: readonly number[], b: readonly number[]): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/** Bounds the copy when a faulty peer reports an absurd `lastIndex`. */
const MAX_ENTRIES = 1_000_000;

/**
 * An immutable copy of a mutable peer's log. Successive copies share their entries, so a copy costs
 * only as much as changed at the end of the log.
 *
 * An unchanged entry is assumed to have unchanged predecessors, by Log Matching (Raft §5.3). A peer
 * that changes only an entry far from the end is therefore not detected here.
 */
export class CapturedLog implements LogView {
  readonly snapshotIndex: number;
  readonly snapshotTerm: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The first entry has index `#origin` + 1. Later copies may append beyond `lastIndex`. */
  readonly #entries: (LogEntry | undefined)[];
  readonly #origin: number;
  readonly #compacted: LogView['compactedInMemory'];

  /** Copies `log`, or returns the previous copy `last` if nothing has changed. */
  static of(log: LogView, last: CapturedLog | null, committed = Infinity): CapturedLog {
    if (last === null) return new CapturedLog(log, [], log.snapshotIndex, log.snapshotIndex);
    const kept = last.#commonWith(log, committed);
    return kept === last.lastIndex && last.#endsLike(log) ? last : last.#followedBy(log, kept);
  }

  private constructor(
    log: LogView,
    entries: (LogEntry | undefined)[],
    origin: number,
    kept: number,
  ) {
    this.snapshotIndex = log.snapshotIndex;
    this.snapshotTerm = log.snapshotTerm;
    this.lastIndex = log.lastIndex;
    this.lastTerm = log.lastTerm;
    this.#entries = entries;
    this.#origin = origin;
    this.#compacted = log.compactedInMemory;
    const end = Math.min(log.lastIndex, log.snapshotIndex + MAX_ENTRIES);
    for (let index = kept + 1; index <= end; index++) entries.push(log.entryAt(index));
  }

  entryAt(index: number): LogEntry | undefined {
    if (index <= this.snapshotIndex || index > this.lastIndex) return undefined;
    return this.#entries[index - this.#origin - 1];
  }

  /** Returns an index up to which two logs are known to agree above their snapshots, or 0. @internal */
  static sharedUpTo(a: LogView, b: LogView): number {
    const isShared = #entries in a && #entries in b && a.#entries === b.#entries;
    return isShared ? Math.min(a.lastIndex, b.lastIndex) : 0;
  }

  /** @internal */
  get compactedInMemory(): LogView['compactedInMemory'] {
    return this.#compacted;
  }

  #endsLike({ snapshotIndex, snapshotTerm, lastIndex, lastTerm }: LogView): boolean {
    return (
      this.lastIndex === lastIndex &&
      this.lastTerm === lastTerm &&
      this.snapshotIndex === snapshotIndex &&
      this.snapshotTerm === snapshotTerm
    );
  }

  /** Returns the last index at which both logs have the same entry, or the snapshot index. */
  #commonWith(log: LogView, committed: number): number {
    const first = Math.max(this.snapshotIndex, log.snapshotIndex);
    let index = Math.min(this.lastIndex, log.lastIndex);
    while (index > first && !isSame(this.entryAt(index), log.entryAt(index))) index--;
    // Log Matching says nothing about uncommitted entries whose terms the peer cannot show.
    for (let at = index; at > committed && at > first && this.entryAt(at)?.term === 0; at--) {
      if (!isSame(this.entryAt(at), log.entryAt(at))) index = at - 1;
    }
    return index;
  }

  /** A copy of `log`, which has the same entries up to `kept`. */
  #followedBy(log: LogView, kept: number): CapturedLog {
    const { snapshotIndex } = log;
    if (snapshotIndex < this.snapshotIndex || kept < snapshotIndex) {
      return new CapturedLog(log, [], snapshotIndex, snapshotIndex);
    }
    const used = kept - this.#origin;
    const compacted = snapshotIndex - this.#origin;
    // Share the array unless entries were truncated or more than half of it is compacted.
    if (used === this.#entries.length && compacted <= used / 2) {
      return new CapturedLog(log, this.#entries, this.#origin, kept);
    }
    return new CapturedLog(log, this.#entries.slice(compacted, used), snapshotIndex, kept);
  }
}

function isSame(a: LogEntry | undefined, b: LogEntry | undefined): boolean {
  return (
    a === b ||
    (a !== undefined && b !== undefined && sameEntry(a, b) && shownTerm(a) === shownTerm(b))
  );
}
