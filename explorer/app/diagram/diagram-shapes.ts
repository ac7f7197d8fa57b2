/** Builds the space-time diagram of a viewport, back to front, and hit-tests it. */
import { eventShapes } from './event-shapes.ts';
import { backdropShapes, laneShapes, rulerShapes } from './lane-shapes.ts';
import { messageShapes, isLateCount } from './message-shapes.ts';
import { relationTo } from './relation.ts';
import { laneX, type Emphasis, type Scene, type Viewport } from './scene.ts';
import { LabelSpace, type LineShape, type Shape } from './shapes.ts';

export function diagramShapes(scene: Scene, window: Viewport, emphasis: Emphasis): Shape[] {
  const relate = relationTo(scene.run, emphasis.event, emphasis.causes);
  const space = new LabelSpace();
  const events = eventShapes(scene, window, emphasis, relate, space);
  const shapes = [
    ...backdropShapes(scene, window, emphasis),
    ...rulerShapes(scene, window, emphasis),
    ...laneShapes(scene, window, emphasis),
    ...messageShapes(scene, window, emphasis, relate, space),
    ...events,
  ];
  // The counts are fixed in the viewport, so they go above the events that scroll past.
  return [...shapes.filter((shape) => !isLateCount(shape)), ...shapes.filter(isLateCount)];
}

export type Hit =
  | { readonly kind: 'event'; readonly event: number }
  | { readonly kind: 'message'; readonly message: number };

/** Hit radii, in pixels. */
const NEAR_EVENT = 11;
const NEAR_LINE = 5;

/**
 * Returns what is at (`x`, `y`) in the viewport: an event's mark, a message, or else the event of
 * that row. Returns null below the last row.
 */
export function hitAt(
  scene: Scene,
  window: Viewport,
  shapes: readonly Shape[],
  x: number,
  y: number,
): Hit | null {
  const { rows, run } = scene;
  const row = Math.floor((y + window.top) / rows.pitch);
  if (row >= rows.count) return null;
  const here = rows.at(row);
  const event = 'event' in here ? here.event : -1;
  if (event >= 0) {
    const { node } = run.event(event);
    if (Math.abs(x - laneX(run.servers, window.width, node)) < NEAR_EVENT)
      return { kind: 'event', event };
  }
  let best = NEAR_LINE;
  let message = -1;
  for (const shape of shapes) {
    if (shape.kind !== 'line' || shape.message === undefined) continue;
    const distance = distanceTo(shape, x, y);
    if (distance <= best) {
      best = distance;
      ({ message } = shape);
    }
  }
  if (message >= 0) return { kind: 'message', message };
  return event >= 0 ? { kind: 'event', event } : null;
}

function distanceTo({ x1, y1, x2, y2 }: LineShape, x: number, y: number): number {
  const dx = x2 - x1;
  const dy = y2 - y1;
  const square = dx * dx + dy * dy;
  const share =
    square === 0 ? 0 : Math.max(0, Math.min(1, ((x - x1) * dx + (y - y1) * dy) / square));
  return Math.hypot(x - x1 - share * dx, y - y1 - share * dy);
}
