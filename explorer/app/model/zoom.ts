/** Zooming changes the height of a row. The lower it is, the less is drawn. */
import { ROW, type Rows } from './rows.ts';
import { clamp, type Range } from './view.ts';

/** From this height on, in pixels, each row has its words. */
export const WORDS_FROM = 14;
/** From this height on, each event and message is drawn. Below it there are lanes and landmarks. */
export const MARKS_FROM = 2;
const HIGHEST = 1.6 * ROW;

export interface Zoom {
  readonly pitch: number;
  readonly top: number;
}

/** Rows of about `wanted` pixels in a pane of `height`, with `row` (which may be a fraction) `y` pixels below its top. */
export function zoomAround(
  { count }: Rows,
  height: number,
  wanted: number,
  row: number,
  y: number,
): Zoom {
  const whole = Math.min(ROW, Math.max(1, height - ROW) / (count + 3));
  const pitch = clamp(wanted, whole, HIGHEST);
  return {
    pitch,
    top: Math.round(clamp(row * pitch - y, 0, Math.max(0, (count + 1) * pitch - height))),
  };
}

/** The zoom at which `range` fills a pane of `height`. */
export function zoomToFit(rows: Rows, height: number, [first, last]: Range): Zoom {
  const [from, to] = [rows.rowOf(first), rows.rowOf(last) + 1];
  return zoomAround(rows, height, (height - 2 * ROW) / (to - from), (from + to) / 2, height / 2);
}
