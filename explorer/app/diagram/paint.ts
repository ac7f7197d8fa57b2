/** Draws shapes on a canvas. */
import { resolveInk, type Theme } from '../model/colours.ts';
import { visibleText } from '../model/visible-text.ts';
import {
  LABEL_SIZE,
  type BandShape,
  type LabelShape,
  type LineShape,
  type Shape,
  type HeadShape,
  type MarkShape,
} from './shapes.ts';

type Context = CanvasRenderingContext2D;

const MONOSPACED = 'ui-monospace, "SF Mono", Menlo, Consolas, "DejaVu Sans Mono", monospace';

/** Resizes and clears the canvas, then draws `shapes` in order. `hueOf` maps terms to hues. */
export function paint(
  canvas: HTMLCanvasElement,
  width: number,
  height: number,
  shapes: readonly Shape[],
  theme: Theme,
  hueOf: (term: number) => number,
): void {
  const context = prepare(canvas, width, height);
  if (context === null) return;
  context.fillStyle = theme.panel;
  context.fillRect(0, 0, width, height);
  for (const shape of shapes) {
    paintShape(
      context,
      typeof shape.ink === 'number' ? { ...shape, ink: hueOf(shape.ink) } : shape,
      theme,
    );
  }
  context.globalAlpha = 1;
}

function prepare(canvas: HTMLCanvasElement, width: number, height: number): Context | null {
  const ratio = window.devicePixelRatio;
  const [w, h] = [Math.round(width * ratio), Math.round(height * ratio)];
  if (canvas.width !== w) canvas.width = w;
  if (canvas.height !== h) canvas.height = h;
  const context = canvas.getContext('2d', { alpha: false });
  context?.setTransform(ratio, 0, 0, ratio, 0, 0);
  return context;
}

/** The painter of each kind begins with the shape's ink for both its fill and its stroke. */
function paintShape(context: Context, shape: Shape, theme: Theme): void {
  const colour = resolveInk(shape.ink, theme);
  context.globalAlpha = shape.alpha;
  context.fillStyle = context.strokeStyle = colour;
  switch (shape.kind) {
    case 'line':
      paintLine(context, shape, colour);
      break;
    case 'head':
      paintHead(context, shape, theme);
      break;
    case 'mark':
      paintMark(context, shape, theme);
      break;
    case 'band':
      paintBand(context, shape, theme);
      break;
    case 'label':
      paintLabel(context, shape, theme);
  }
}

function paintLine(
  context: Context,
  { x1, y1, x2, y2, width, dash, fades }: LineShape,
  colour: string,
): void {
  context.lineWidth = width;
  if (fades === true) {
    const gradient = context.createLinearGradient(x1, y1, x2, y2);
    gradient.addColorStop(0, colour);
    gradient.addColorStop(1, `${colour}00`);
    context.strokeStyle = gradient;
  }
  if (dash !== undefined) context.setLineDash([...dash]);
  context.beginPath();
  context.moveTo(x1, y1);
  context.lineTo(x2, y2);
  context.stroke();
  if (dash !== undefined) context.setLineDash([]);
}

const HATCH = 6;

function paintBand(
  context: Context,
  { x, y, width, height, hatched }: BandShape,
  theme: Theme,
): void {
  if (!hatched) {
    context.fillRect(x, y, width, height);
    return;
  }
  const top = Math.max(y, -HATCH);
  const bottom = Math.min(y + height, context.canvas.height);
  context.save();
  context.beginPath();
  context.rect(x, top, width, bottom - top);
  context.clip();
  context.fillStyle = theme.raised;
  context.fill();
  context.beginPath();
  // Anchor the hatching to the band, so that it does not shift during scrolling.
  const phase = (((top - y) % HATCH) + HATCH) % HATCH;
  for (let line = top - width - phase; line < bottom + width; line += HATCH) {
    context.moveTo(x, line + width);
    context.lineTo(x + width, line);
  }
  context.lineWidth = 1;
  context.stroke();
  context.restore();
}

function paintLabel(
  context: Context,
  { x, y, align, angle, text, ink, strong, background }: LabelShape,
  theme: Theme,
): void {
  context.font = `${strong ? '600 ' : ''}${LABEL_SIZE}px ${MONOSPACED}`;
  context.textAlign = align;
  context.textBaseline = 'middle';
  context.save();
  context.translate(x, y);
  if (angle !== 0) context.rotate(angle);
  const shown = visibleText(text);
  // A background plate keeps the text legible where it crosses lines.
  const { width } = context.measureText(shown);
  context.beginPath();
  context.roundRect(
    { left: 0, center: -width / 2, right: -width }[align] - 2,
    -6,
    width + 4,
    11,
    3,
  );
  context.fillStyle = resolveInk(background, theme);
  context.fill();
  context.fillStyle = resolveInk(ink, theme);
  context.fillText(shown, 0, 0);
  context.restore();
}

const HEAD_LENGTH = 8;
const HEAD_WIDTH = 3.4;

function paintHead(context: Context, { x, y, dx, dy, hollow }: HeadShape, theme: Theme): void {
  const length = Math.hypot(dx, dy) || 1;
  const [ux, uy] = [dx / length, dy / length];
  context.beginPath();
  context.moveTo(x, y);
  context.lineTo(x - ux * HEAD_LENGTH - uy * HEAD_WIDTH, y - uy * HEAD_LENGTH + ux * HEAD_WIDTH);
  context.lineTo(x - ux * HEAD_LENGTH + uy * HEAD_WIDTH, y - uy * HEAD_LENGTH - ux * HEAD_WIDTH);
  context.closePath();
  if (hollow) context.fillStyle = theme.panel;
  context.fill();
  if (!hollow) return;
  context.lineWidth = 1.2;
  context.stroke();
}

function paintMark(context: Context, { x, y, form, size }: MarkShape, theme: Theme): void {
  context.beginPath();
  if (form === 'cross') {
    context.moveTo(x - size, y - size);
    context.lineTo(x + size, y + size);
    context.moveTo(x - size, y + size);
    context.lineTo(x + size, y - size);
    context.lineWidth = 2;
    context.stroke();
    return;
  }
  if (form === 'circle' || form === 'ring') context.arc(x, y, size, 0, 2 * Math.PI);
  else if (form === 'square') context.rect(x - size, y - size, 2 * size, 2 * size);
  else if (form === 'diamond')
    polygon(context, [
      [x, y - size],
      [x + size, y],
      [x, y + size],
      [x - size, y],
    ]);
  else
    polygon(context, [
      [x, y - size],
      [x + size, y + size],
      [x - size, y + size],
    ]);
  if (form === 'ring') {
    context.lineWidth = 2;
    if (size < 8) {
      context.fillStyle = theme.panel;
      context.fill();
    }
    context.stroke();
    return;
  }
  context.fill();
  context.lineWidth = 1;
  context.strokeStyle = theme.panel;
  context.stroke();
}

function polygon(context: Context, points: readonly (readonly [number, number])[]): void {
  points.forEach(([x, y], i) => (i === 0 ? context.moveTo(x, y) : context.lineTo(x, y)));
  context.closePath();
}
