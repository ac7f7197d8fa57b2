/**
 * Where events are, from top to bottom: a row each, by their order and not by their times, since a run is bursts with long
 * silences between them. A silence is folded into a row of its own that says how long it was.
 */
import { countBelow, includes } from './search.ts';

/** Height of a row in CSS pixels, until somebody zooms. */
export const ROW = 20;

/** Rows that stay empty behind the last event, for what was on its way when the run ended. */
const TAIL = 3;

/** A gap is folded if it is this much longer than the usual one, ... */
const UNUSUAL = 12;
/** ... and long enough for anybody to care, in virtual microseconds. */
const NOTICEABLE_US = 15_000;

export interface Fold {
  /** The event behind the gap. */
  readonly before: number;
  readonly gapUs: number;
}

/** How rows are looked at. */
export interface Lens {
  /** Height of a row in CSS pixels. */
  readonly pitch: number;
  /** The only events that have rows, ascending; null: all have. */
  readonly only: readonly number[] | null;
}

export class Rows implements Lens {
  readonly pitch: number;
  readonly only: Lens['only'];
  /** Number of events. */
  readonly length: number;
  readonly folds: readonly Fold[];
  private readonly starts: readonly number[];
  /** By fold: the row that it takes. */
  private readonly foldRows: readonly number[];
  private readonly joined: ArrayLike<number>;
  /** By joined event: its row, if there were no folds. */
  private readonly joinedRows: ArrayLike<number>;

  /** `joined`: events, ascending, that share the row of the one before. */
  constructor(
    length: number,
    folds: readonly Fold[],
    joined: ArrayLike<number> = [],
    lens: Lens = { pitch: ROW, only: null },
  ) {
    this.pitch = lens.pitch;
    this.only = lens.only;
    this.length = length;
    this.folds = folds;
    this.joined = joined;
    this.joinedRows = Array.from(joined, (event, i) => event - i - 1);
    this.starts = folds.map(({ before }) => before);
    this.foldRows = this.starts.map((before, i) => this.unfoldedRowOf(before) + i);
  }

  /** The same events, zoomed or filtered. */
  through(lens: Lens): Rows {
    return new Rows(this.length, lens.only === null ? this.folds : [], this.joined, lens);
  }

  /** Whether event `number` has a row. */
  has(number: number): boolean {
    return this.only === null || includes(this.only, number);
  }

  /** Rows in all. */
  get count(): number {
    return this.only?.length ?? this.length - this.joined.length + this.folds.length;
  }

  /** Height of all rows in pixels, with some room below the last one. */
  get height(): number {
    return Math.ceil(this.count * this.pitch + TAIL * Math.min(ROW, this.pitch));
  }

  /** The row of event `number`; if it has none, the next row. */
  rowOf(number: number): number {
    return this.unfoldedRowOf(number) + countBelow(this.starts, number + 1);
  }

  private unfoldedRowOf(number: number): number {
    if (this.only !== null) return countBelow(this.only, number);
    return number - countBelow(this.joined, number + 1);
  }

  /** The first event of a row, if there were no folds. */
  private eventIn(row: number): number {
    if (this.only !== null) return this.only[row] ?? this.length;
    return row + countBelow(this.joinedRows, row);
  }

  /** The middle of the row of event `number`, in pixels; -1, "as the run began", is at the top, a hidden one between rows. */
  yOf(number: number): number {
    return number < 0 ? 0 : (this.rowOf(number) + (this.has(number) ? 0.5 : 0)) * this.pitch;
  }

  /** The event in `row`, or the fold that takes it. */
  at(row: number): { readonly event: number } | { readonly fold: Fold } {
    const before = countBelow(this.foldRows, row);
    return this.foldRows[before] === row
      ? { fold: this.folds[before]! }
      : { event: this.eventIn(row - before) };
  }

  /** The event at height `y`, or the next below; at most the last. */
  eventAt(y: number): number {
    const row = Math.max(0, Math.floor(y / this.pitch));
    return Math.max(
      0,
      Math.min(this.length - 1, this.eventIn(row - countBelow(this.foldRows, row))),
    );
  }
}

/** The silences of a run: gaps far above the mean one. */
export function findFolds(times: ArrayLike<number>): Fold[] {
  const folds: Fold[] = [];
  const count = times.length;
  if (count < 2) return folds;
  const usual = (times[count - 1]! - times[0]!) / (count - 1);
  const least = Math.max(NOTICEABLE_US, usual * UNUSUAL);
  for (let i = 1; i < count; i++) {
    const gapUs = times[i]! - times[i - 1]!;
    if (gapUs >= least) folds.push({ before: i, gapUs });
  }
  return folds;
}
