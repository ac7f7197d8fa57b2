/** Drawing commands as plain data, independent of the canvas and the theme. */
import type { Ink } from '../model/colours.ts';

export type { Ink };

interface Inked {
  readonly ink: Ink;
  readonly alpha: number;
}

export interface Segment {
  readonly x1: number;
  readonly y1: number;
  readonly x2: number;
  readonly y2: number;
}

export interface LineShape extends Segment, Inked {
  readonly kind: 'line';
  readonly width: number;
  readonly dash?: readonly number[];
  /** Whether it fades out towards its second end. */
  readonly fades?: boolean;
  /** The number of the message that this line represents. */
  readonly message?: number;
}

/** An arrowhead that points in the direction (`dx`, `dy`). */
export interface HeadShape extends Inked {
  readonly kind: 'head';
  readonly x: number;
  readonly y: number;
  readonly dx: number;
  readonly dy: number;
  readonly hollow: boolean;
}

export type Mark = 'circle' | 'ring' | 'square' | 'diamond' | 'triangle' | 'cross';

export interface MarkShape extends Inked {
  readonly kind: 'mark';
  readonly x: number;
  readonly y: number;
  readonly form: Mark;
  /** Half its width in pixels. */
  readonly size: number;
}

export interface BandShape extends Box, Inked {
  readonly kind: 'band';
  readonly hatched: boolean;
}

export interface LabelShape extends Inked {
  readonly kind: 'label';
  /** The anchor point. `align` applies horizontally; the text is centred vertically. */
  readonly x: number;
  readonly y: number;
  readonly align: 'left' | 'right' | 'center';
  /** In radians. */
  readonly angle: number;
  readonly text: string;
  /** The colour of the background plate. */
  readonly background: Ink;
  readonly strong: boolean;
}

export type Shape = LineShape | HeadShape | MarkShape | BandShape | LabelShape;

/** The font size of labels, in pixels. The font is monospaced. */
export const LABEL_SIZE = 11;
export const CHAR_WIDTH = LABEL_SIZE * 0.602;

interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

export function bandShape(
  ink: Ink,
  box: Box,
  more: Partial<Pick<BandShape, 'alpha' | 'hatched'>> = {},
): BandShape {
  return { kind: 'band', ink, ...box, alpha: 1, hatched: false, ...more };
}

/** Creates a label that is muted, horizontal and left-aligned unless `more` overrides that. */
export function labelShape(
  text: string,
  x: number,
  y: number,
  more: Partial<Omit<LabelShape, 'kind' | 'text' | 'x' | 'y'>> = {},
): LabelShape {
  const plain = {
    align: 'left',
    angle: 0,
    ink: 'muted',
    background: 'panel',
    strong: false,
    alpha: 1,
  } as const;
  return { kind: 'label', text, x, y, ...plain, ...more };
}

const CELL = 8;
/** Half the height of a label. */
const HALF = 5;
const COLUMNS = 1 << 13;

/** Tracks the area covered by labels on a coarse grid, so that labels do not overlap. */
export class LabelSpace {
  private readonly taken = new Set<number>();

  /**
   * Reserves the line from (`x1`, `y1`) to (`x2`, `y2`) for a label. Returns false, and reserves
   * nothing, if any of it is taken.
   */
  take(x1: number, y1: number, x2: number, y2: number): boolean {
    const length = Math.hypot(x2 - x1, y2 - y1);
    const [nx, ny] = length === 0 ? [0, 1] : [(y1 - y2) / length, (x2 - x1) / length];
    const steps = Math.max(1, Math.ceil(length / (CELL * 0.7)));
    const cells: number[] = [];
    for (const off of [-HALF, 0, HALF]) {
      for (let i = 0; i <= steps; i++) {
        const column = Math.floor((x1 + ((x2 - x1) * i) / steps + nx * off) / CELL);
        const row = Math.floor((y1 + ((y2 - y1) * i) / steps + ny * off) / CELL);
        const cell = row * COLUMNS + column;
        if (this.taken.has(cell)) return false;
        cells.push(cell);
      }
    }
    for (const cell of cells) this.taken.add(cell);
    return true;
  }
}
