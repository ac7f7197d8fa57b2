/** The messages of a window, each with its fate. */
import type { MessageData } from '../../data/run-data.ts';
import type { Space } from '../canvas/label-space.ts';
import { labelOf } from './message-labels.ts';
import { waysOf, type Way } from './message-ways.ts';
import { DIM, inkOfRelation, relationOfMessage, type Relation } from './relation.ts';
import { eventsWithin, type Emphasis, type Scene, type Window } from './scene.ts';
import type { Ink, LineShape, Shape } from '../canvas/shapes.ts';
import { isReply } from '../../../record/replies.ts';
import { MARKS_FROM, WORDS_FROM } from '../model/zoom.ts';
import { isLate, lateCounts, stubsOf } from './late-messages.ts';
import { eventsIn } from './shown-events.ts';

/** With more messages than this on the screen, only those of the selection have labels. */
export const MOST_LABELLED = 300;

const REPEATED = [6, 3];
const OVERTAKEN = [2, 3];

export function messageShapes(
  scene: Scene,
  window: Window,
  emphasis: Emphasis,
  relate: (event: number) => Relation,
  space: Space,
): Shape[] {
  const numbers = messagesIn(scene, window, emphasis);
  const drawn = numbers.map((number) => {
    const message = scene.run.messages[number]!;
    const style = styleOf(message, emphasis, relate);
    return { message, style, ways: waysOf(scene, window, message) };
  });
  // What is selected goes on top, and takes its place for a label before others.
  drawn.sort((a, b) => a.style.rank - b.style.rank || a.message.number - b.message.number);
  const isFolded = (way: Way, { rank }: Style): boolean => rank < 2 && isLate(way, window);
  const shapes = drawn.flatMap(({ message, style, ways }) =>
    ways.flatMap((way, i) =>
      isFolded(way, style)
        ? stubShapes(message, stubsOf(way, window), style)
        : wayShapes(message, way, style, i > 0),
    ),
  );
  const awaited = drawn.flatMap(({ message, style, ways }) =>
    ways.filter((way) => isFolded(way, style) && way.y2 > window.height).map(() => message.to),
  );
  const labels = lateCounts(scene, window, awaited, space);
  const whole = drawn.filter(({ ways, style }) => !isFolded(ways[0]!, style));
  const isCrowded = whole.length > MOST_LABELLED || scene.rows.pitch < WORDS_FROM;
  for (const { message, style, ways } of whole.toReversed()) {
    if (style.rank < 2 && (isCrowded || style.alpha < 1)) continue;
    labels.push(...labelOf(message, ways[0]!, style.rank === 2, window, space));
  }
  return [...shapes, ...labels.toReversed()];
}

/** All that cross the window; under a filter those of the events found; far out those of the selection. */
function messagesIn(scene: Scene, window: Window, { event, message }: Emphasis): number[] {
  const { rows, flights, run } = scene;
  const isFar = rows.pitch < MARKS_FROM;
  if (!isFar && rows.only === null) return flights.within(...eventsWithin(rows, window));
  const numbers = new Set([message]);
  for (const number of isFar ? [event] : eventsIn(scene, window)) {
    if (number < 0) continue;
    const { message: arrived, firstSent, endSent } = run.event(number);
    numbers.add(arrived);
    for (let sent = firstSent; sent < endSent; sent++) numbers.add(sent);
  }
  return [...numbers].filter((number) => number >= 0);
}

/** A small ring marks where a folded message goes out of sight, and where it comes back. */
export function stubShapes(
  message: Drawn,
  [leaves, arrives]: readonly [Way | null, Way | null],
  style: Style,
): Shape[] {
  const { ink, alpha, width } = style;
  const ring = { kind: 'mark', form: 'ring', size: 2, ink, alpha } as const;
  const shapes: Shape[] = [];
  if (leaves !== null) {
    shapes.push(
      { kind: 'line', ...leaves, ink, alpha, width, message: message.number },
      { ...ring, x: leaves.x2, y: leaves.y2 },
    );
  }
  if (arrives !== null) {
    shapes.push(...wayShapes(message, arrives, style, false), {
      ...ring,
      x: arrives.x1,
      y: arrives.y1,
    });
  }
  return shapes;
}

/** What decides how a message looks. */
export type Drawn = Pick<MessageData, 'outcome' | 'kind' | 'number' | 'overtaken'>;

interface Style {
  readonly ink: Ink;
  readonly alpha: number;
  readonly width: number;
  /** 2: of the selected event; 1: usual; 0: dimmed. */
  readonly rank: 0 | 1 | 2;
}

function styleOf(
  message: MessageData,
  emphasis: Emphasis,
  relate: (event: number) => Relation,
): Style {
  const relation = relationOfMessage(message, relate);
  const { event } = emphasis;
  const followed = message.number === emphasis.message;
  const selected =
    followed || (event >= 0 && (message.sentIn === event || message.arrivals.includes(event)));
  const apart = relation === 'apart' && !followed;
  return {
    ink: inkOfRelation(relation) ?? (message.overtaken ? 'stale' : message.term),
    alpha: apart ? DIM : 1,
    width: followed ? 2.8 : selected ? 2 : 1.1,
    rank: selected ? 2 : apart ? 0 : 1,
  };
}

/** The line of a message, and the end that tells its fate. `repeated`: it has arrived before. */
export function wayShapes(message: Drawn, way: Way, style: Style, repeated: boolean): Shape[] {
  const { outcome, kind, number, overtaken } = message;
  const { ink, alpha, width, rank } = style;
  const stopped = outcome === 'lost' || outcome === 'cut' || outcome === 'held-back';
  const line: LineShape = {
    kind: 'line',
    ...way,
    ink: stopped && rank < 2 ? 'dropped' : ink,
    width: repeated ? width * 0.6 : width,
    alpha,
    message: number,
    ...(repeated ? { dash: REPEATED } : overtaken ? { dash: OVERTAKEN } : {}),
    ...(outcome === 'in-flight' ? { fades: true } : {}),
  };
  const { x1, y1, x2: x, y2: y } = way;
  if (outcome === 'in-flight') return [line];
  if (outcome !== 'delivered') {
    return [line, { kind: 'mark', x, y, form: 'cross', size: 4, ink: 'dropped', alpha }];
  }
  const hollow = isReply(kind);
  return [line, { kind: 'head', x, y, dx: x - x1, dy: y - y1, ink, hollow, alpha }];
}
