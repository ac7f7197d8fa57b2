/**
 * The ledger: what the world remembers of a run so that each event can be judged in constant time. It is the *ghost state*
 * of the invariants. The checker writes it from effects and messages alone; a peer never does. Cells that every disk has
 * compacted are forgotten, so memory stays flat in long runs.
 */
import { NONE, type LogEntry, type PeerId } from '../../contract/peer.ts';
import { sameEntry } from '../node/commands.ts';
import type { History } from './history.ts';
import type { RequestId } from '../../contract/index.ts';

/** The term of an entry that was compacted away, and that nobody knows any more. */
export const UNKNOWN_TERM = -1;

/** One entry ever appended at some index, with the term of the entry before it (or UNKNOWN_TERM). */
export interface Variant {
  readonly entry: LogEntry;
  readonly prevTerm: number;
  readonly next: Variant | null;
}

/** All that is known about one log index. */
class Cell {
  /** The entry first appended here, with the term before it. `others` holds entries of other terms; most cells have none. */
  entry: LogEntry | null = null;
  prevTerm = 0;
  others: Variant | null = null;
  /** The entry first committed here, the committer's term, and the committer. */
  committed: LogEntry | null = null;
  commitTerm = 0;
  committedBy: PeerId = NONE;
  /** Digest of the service state after this index, from the first replica that applied it. */
  applied = false;
  stateDigest = 0;

  clone(): Cell {
    const copy = new Cell();
    copy.entry = this.entry;
    copy.prevTerm = this.prevTerm;
    copy.others = this.others;
    copy.committed = this.committed;
    copy.commitTerm = this.commitTerm;
    copy.committedBy = this.committedBy;
    copy.applied = this.applied;
    copy.stateDigest = this.stateDigest;
    return copy;
  }
}

/** What one peer has revealed to others, across its crashes. It must never contradict this. */
export class Revealed {
  term = 0;
  /** The vote revealed in each term (by `term`). */
  votes = new Map<number, PeerId>();
  /**
   * The highest index the peer acknowledged in the newest leadership it answered, and that leadership's term. Lowered when a
   * leader of a higher term makes the peer truncate its log.
   */
  matchTerm = 0;
  matchIndex = 0;

  /** Records a revealed vote. Only the first vote of a term counts: later ones are judged against it. */
  recordVote(term: number, vote: PeerId): void {
    if (!this.votes.has(term)) this.votes.set(term, vote);
  }

  recordMatch(term: number, index: number): void {
    if (term > this.matchTerm) {
      this.matchTerm = term;
      this.matchIndex = index;
    } else if (term === this.matchTerm && index > this.matchIndex) {
      this.matchIndex = index;
    }
  }

  /**
   * The peer truncated its log after `after` in `term`. That retracts nothing if it is still in the leadership it answered.
   */
  recordCut(term: number, after: number): void {
    if (term > this.matchTerm && after < this.matchIndex) this.matchIndex = after;
  }

  clone(): Revealed {
    const copy = new Revealed();
    copy.term = this.term;
    copy.votes = new Map(this.votes);
    copy.matchTerm = this.matchTerm;
    copy.matchIndex = this.matchIndex;
    return copy;
  }
}

export class Ledger {
  /** `cells[i]` describes index `base + 1 + i`. */
  base = 0;
  private cells: Cell[] = [];
  /** Who was elected in each term. */
  leaders = new Map<number, PeerId>();
  /** Highest term in which anyone was elected. */
  newestLeaderTerm = 0;
  /** Highest index that anyone ever committed. */
  committedIndex = 0;
  /** The highest index of which a client has seen the effect: it was told that its command is applied, or it has read. */
  answeredIndex = 0;
  /** For each read that no server has served yet, `answeredIndex` at its first attempt. */
  private openReads = new Map<RequestId, number>();
  /** By peer id; slot 0 unused. */
  revealed: Revealed[];
  /** What clients were told, if the cluster does something for them. */
  history: History | null;

  constructor(peers: number, history?: History) {
    this.history = history ?? null;
    this.revealed = Array.from({ length: peers + 1 }, () => new Revealed());
  }

  private cell(index: number): Cell | undefined {
    // A negative subscript would be looked up as a property name.
    if (index <= this.base) return undefined;
    return this.cells[index - this.base - 1];
  }

  private cellForWriting(index: number): Cell | undefined {
    if (index <= this.base) return undefined;
    while (this.cells.length < index - this.base) this.cells.push(new Cell());
    return this.cells[index - this.base - 1];
  }

  /** The entry first committed at `index`; null if none was, undefined if it has been forgotten. */
  committedAt(index: number): LogEntry | null | undefined {
    if (index <= this.base) return undefined;
    return this.cell(index)?.committed ?? null;
  }

  /** The term of the committer when `index` was first committed; 0 if unknown. */
  commitTermAt(index: number): number {
    return this.cell(index)?.commitTerm ?? 0;
  }

  committedByAt(index: number): PeerId {
    return this.cell(index)?.committedBy ?? NONE;
  }

  /**
   * An entry that was once appended at `index` in the same term as `entry`, but differs in content or predecessor; null if
   * none.
   */
  clashingVariant(index: number, entry: LogEntry, prevTerm: number): Variant | null {
    const cell = this.cell(index);
    if (cell === undefined || cell.entry === null) return null;
    if (cell.entry.term === entry.term) {
      const { entry: first, prevTerm: before, others } = cell;
      if (follows(before, prevTerm) && sameEntry(first, entry)) return null;
      return { entry: first, prevTerm: before, next: others };
    }
    for (let v = cell.others; v !== null; v = v.next) {
      if (v.entry.term !== entry.term) continue;
      return follows(v.prevTerm, prevTerm) && sameEntry(v.entry, entry) ? null : v;
    }
    return null;
  }

  recordAppend(index: number, entry: LogEntry, prevTerm: number): void {
    const cell = this.cellForWriting(index);
    if (cell === undefined) return;
    if (cell.entry === null) {
      cell.entry = entry;
      cell.prevTerm = prevTerm;
      return;
    }
    if (cell.entry.term === entry.term) return;
    for (let v = cell.others; v !== null; v = v.next) if (v.entry.term === entry.term) return;
    cell.others = { entry, prevTerm, next: cell.others };
  }

  recordElected(term: number, leader: PeerId): void {
    if (!this.leaders.has(term)) this.leaders.set(term, leader);
    if (term > this.newestLeaderTerm) this.newestLeaderTerm = term;
  }

  /** Returns the index that read `id` must show. A retry is the same read, begun at its first attempt. */
  beginRead(id: RequestId): number {
    const shown = this.openReads.get(id) ?? this.answeredIndex;
    this.openReads.set(id, shown);
    return shown;
  }

  /** Read `id` has been served, so the next request with this id is a new read. */
  endRead(id: RequestId): void {
    this.openReads.delete(id);
  }

  /** Clients have seen the effect of everything up to `index`. */
  recordAnswer(index: number): void {
    if (index > this.answeredIndex) this.answeredIndex = index;
  }

  /** Records the first commit of `index`; later commits change nothing. */
  recordCommit(index: number, entry: LogEntry, term: number, by: PeerId): void {
    const cell = this.cellForWriting(index);
    if (cell === undefined || cell.committed !== null) return;
    cell.committed = entry;
    cell.commitTerm = term;
    cell.committedBy = by;
    if (index > this.committedIndex) this.committedIndex = index;
  }

  /** Digest of the service state after `index` on the first replica that got there; undefined if unknown. */
  stateDigestAt(index: number): number | undefined {
    const cell = this.cell(index);
    return cell === undefined || !cell.applied ? undefined : cell.stateDigest;
  }

  recordApply(index: number, stateDigest: number): void {
    const cell = this.cellForWriting(index);
    if (cell === undefined || cell.applied) return;
    cell.applied = true;
    cell.stateDigest = stateDigest;
  }

  /** Forgets the cells below `index`. Safe once every disk's snapshot has reached it. Amortised O(1). */
  forgetBelow(index: number): void {
    const drop = index - 1 - this.base;
    if (drop < 1024 || drop > this.cells.length) return;
    this.cells.splice(0, drop);
    this.base += drop;
  }

  clone(): Ledger {
    const copy = new Ledger(this.revealed.length - 1, this.history?.clone());
    copy.base = this.base;
    copy.cells = this.cells.map((cell) => cell.clone());
    copy.leaders = new Map(this.leaders);
    copy.newestLeaderTerm = this.newestLeaderTerm;
    copy.committedIndex = this.committedIndex;
    copy.answeredIndex = this.answeredIndex;
    copy.openReads = new Map(this.openReads);
    copy.revealed = this.revealed.map((revealed) => revealed.clone());
    return copy;
  }
}

/** Whether two entries may have the same predecessor; an unknown term matches any. */
function follows(prevTerm: number, other: number): boolean {
  return prevTerm === other || prevTerm === UNKNOWN_TERM || other === UNKNOWN_TERM;
}
