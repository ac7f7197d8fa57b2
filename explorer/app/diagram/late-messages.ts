/**
 * A message that takes longer than the window is high would be a nearly vertical line, and many of them bury the lanes. It is
 * folded: a stub where it leaves, a stub where it arrives, and in between a count at the foot of the receiver's lane.
 */
import type { Space } from '../canvas/label-space.ts';
import { CHARACTER, labelShape, type Shape } from '../canvas/shapes.ts';
import type { Way } from './message-ways.ts';
import { laneSpacing, laneX, type Scene, type Window } from './scene.ts';

const WIDE = 22;
const HIGH = 16;

/** Whether a way is to be folded. */
export function isLate({ y1, y2 }: Way, { height }: Window): boolean {
  return y2 - y1 > height;
}

/** The beginning and the end of a way; null: that is outside the window. */
export function stubsOf({ x1, y1, x2, y2 }: Way, { height }: Window): [Way | null, Way | null] {
  const wide = WIDE * Math.sign(x2 - x1);
  return [
    y1 < 0 ? null : { x1, y1, x2: x1 + wide, y2: y1 + HIGH },
    y2 > height ? null : { x1: x2 - wide, y1: y2 - HIGH, x2, y2 },
  ];
}

/** The counts at the foot of the lanes. `receivers`: of each folded message that arrives below the window. */
export function lateCounts(
  { run }: Scene,
  { width, height }: Window,
  receivers: readonly number[],
  space: Space,
): Shape[] {
  const isRoomy = laneSpacing(run.servers, width) > 10 * CHARACTER;
  return [...new Set(receivers)].map((server) => {
    const text = `↓${receivers.filter((each) => each === server).length}${isRoomy ? ' late' : ''}`;
    const [x, y] = [laneX(run.servers, width, server), height - 8];
    const half = (text.length * CHARACTER) / 2;
    space.take(x - half, y, x + half, y);
    return labelShape(text, x, y, { align: 'center', ink: 'panel', ground: 'muted', strong: true });
  });
}

/** Whether a shape is one of {@link lateCounts}. */
export function isLateCount(shape: Shape): boolean {
  return shape.kind === 'label' && shape.ground === 'muted';
}
