/**
 * The vertical layout of the list and the diagram, with scrolling and zooming.
 *
 * Each event gets a row. Rows are evenly spaced rather than proportional to time, because a run
 * consists of bursts with long idle gaps between them. A gap is folded into one row that states its
 * duration.
 */
import { countBelow, includes } from './search.ts';
import { clamp, type Range } from './view.ts';

/** The height of a row with one line of text, in CSS pixels. */
export const ROW = 20;

/** The height of a row that leaves room for the labels of arrows, in CSS pixels. */
export const TALL_ROW = 30;

/** This many empty rows follow the last event, for messages still in flight when the run ended. */
const TAIL = 3;

/** A gap is folded if it is at least this many times the mean gap, ... */
const UNUSUAL = 12;
/** ... and at least this long, in virtual microseconds. */
const NOTICEABLE_US = 15_000;

interface Fold {
  /** The event after the gap. */
  readonly before: number;
  readonly gapUs: number;
}

/** The zoom and filter applied to the rows. */
interface Lens {
  /** Height of a row in CSS pixels. */
  readonly pitch: number;
  /** The events that have rows, in ascending order, or null for all. */
  readonly only: readonly number[] | null;
}

export class Rows implements Lens {
  readonly pitch: number;
  readonly only: Lens['only'];
  /** Number of events. */
  readonly length: number;
  readonly folds: readonly Fold[];
  private readonly starts: readonly number[];
  /** The row of each fold. */
  private readonly foldRows: readonly number[];
  private readonly joined: ArrayLike<number>;
  /** The row of each joined event, ignoring folds. */
  private readonly joinedRows: ArrayLike<number>;

  /** `joined` lists the events that share the row of their predecessor, in ascending order. */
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

  get count(): number {
    return this.only?.length ?? this.length - this.joined.length + this.folds.length;
  }

  /** The total height in pixels, including some space below the last row. */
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

  /** Returns the first event of a row, ignoring folds. */
  private eventIn(row: number): number {
    if (this.only !== null) return this.only[row] ?? this.length;
    return row + countBelow(this.joinedRows, row);
  }

  /**
   * Returns the y of the centre of an event's row, in pixels. Event -1 (start-up) is at the top,
   * and an event hidden by the filter is between rows.
   */
  yOf(number: number): number {
    return number < 0 ? 0 : (this.rowOf(number) + (this.has(number) ? 0.5 : 0)) * this.pitch;
  }

  /** Returns the event or the fold in `row`. */
  at(row: number): { readonly event: number } | { readonly fold: Fold } {
    const before = countBelow(this.foldRows, row);
    return this.foldRows[before] === row
      ? { fold: this.folds[before]! }
      : { event: this.eventIn(row - before) };
  }

  /** Returns the event at or below `y`, clamped to the last event. */
  eventAt(y: number): number {
    const row = Math.max(0, Math.floor(y / this.pitch));
    return Math.max(
      0,
      Math.min(this.length - 1, this.eventIn(row - countBelow(this.foldRows, row))),
    );
  }
}

/** Finds the gaps between events that are far longer than the mean. */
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

/** The number of rows to keep visible above and below the selected one. */
const AROUND = 4;

/**
 * Returns the scroll offset that reveals the row at `y` in a pane of `height` pixels, with content
 * of `total` pixels. It keeps `old` if the row is visible, scrolls minimally if the row is near,
 * and roughly centres the row otherwise.
 */
export function topToShow(y: number, old: number, height: number, total: number): number {
  const limit = Math.max(0, total - height);
  const room = Math.min(AROUND * ROW, height / 4);
  const above = old + room - y;
  const below = y + ROW + room - (old + height);
  if (above <= 0 && below <= 0) return clamp(old, 0, limit);
  if (Math.max(above, below) > height) return clamp(Math.round(y - height * 0.4), 0, limit);
  return clamp(Math.round(above > 0 ? old - above : old + below), 0, limit);
}

/** The minimum row height, in pixels, at which every row has text. */
export const MIN_TEXT_PITCH = 14;
/**
 * The minimum row height at which every event and message is drawn. Below it, only lanes and
 * landmarks are.
 */
export const MIN_MARK_PITCH = 2;
const MAX_PITCH = 1.6 * TALL_ROW;

export interface Zoom {
  readonly pitch: number;
  readonly top: number;
}

/**
 * Zooms to a row height of about `wanted` pixels in a pane of `height`, keeping `row` (which may be
 * fractional) `y` pixels below the top.
 */
export function zoomAround(
  { count }: Rows,
  height: number,
  wanted: number,
  row: number,
  y: number,
): Zoom {
  const whole = Math.min(ROW, Math.max(1, height - ROW) / (count + 3));
  const pitch = clamp(wanted, whole, MAX_PITCH);
  return {
    pitch,
    top: Math.round(clamp(row * pitch - y, 0, Math.max(0, (count + 1) * pitch - height))),
  };
}

/** The zoom at which `range` fills a pane of `height`, with rows of at most `maxPitch` pixels. */
export function zoomToFit(
  rows: Rows,
  height: number,
  [first, last]: Range,
  maxPitch = MAX_PITCH,
): Zoom {
  const [from, to] = [rows.rowOf(first), rows.rowOf(last) + 1];
  return zoomAround(
    rows,
    height,
    Math.min(maxPitch, (height - 2 * ROW) / (to - from)),
    (from + to) / 2,
    height / 2,
  );
}
