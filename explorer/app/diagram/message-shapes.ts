/** Draws the messages of a viewport: their lines, delivery outcomes and labels. */
import type { MessageData } from '../../data/run-data.ts';
import { MIN_MARK_PITCH, MIN_TEXT_PITCH, ROW } from '../model/rows.ts';
import { serverName } from '../model/text.ts';
import { DIM, inkOfRelation, relationOfMessage, type Relation } from './relation.ts';
import {
  eventsWithin,
  eventsIn,
  laneX,
  laneSpacing,
  type Emphasis,
  type Scene,
  type Viewport,
} from './scene.ts';
import {
  CHAR_WIDTH,
  labelShape,
  type LabelSpace,
  type Ink,
  type LineShape,
  type Shape,
  type LabelShape,
  type Segment,
} from './shapes.ts';

/** With more messages than this in the viewport, only the selected ones are labelled. */
const MAX_LABELLED = 300;

const REPEATED = [6, 3];
const OVERTAKEN = [2, 3];

export function messageShapes(
  scene: Scene,
  window: Viewport,
  emphasis: Emphasis,
  relate: (event: number) => Relation,
  space: LabelSpace,
): Shape[] {
  const numbers = messagesIn(scene, window, emphasis);
  const drawn = numbers.map((number) => {
    const message = scene.run.messages[number]!;
    const style = messageStyle(message, emphasis, relate);
    return { message, style, ways: messageSegments(scene, window, message) };
  });
  // Selected messages are drawn on top and get the first choice of label space.
  drawn.sort((a, b) => a.style.rank - b.style.rank || a.message.number - b.message.number);
  const isFolded = (segment: Segment, { rank }: Style): boolean =>
    rank < 2 && isLate(segment, window);
  const shapes = drawn.flatMap(({ message, style, ways: segments }) =>
    segments.flatMap((segment, i) =>
      isFolded(segment, style)
        ? stubShapes(message, foldSegment(segment, window), style)
        : segmentShapes(message, segment, style, i > 0),
    ),
  );
  const awaited = drawn.flatMap(({ message, style, ways: segments }) =>
    segments
      .filter((segment) => isFolded(segment, style) && segment.y2 > window.height)
      .map(() => message.to),
  );
  const labels = lateCounts(scene, window, awaited, space);
  const whole = drawn.filter(({ ways: segments, style }) => !isFolded(segments[0]!, style));
  const isCrowded = whole.length > MAX_LABELLED || scene.rows.pitch < MIN_TEXT_PITCH;
  const labelled = drawn.filter(
    ({ style }) => style.rank === 2 || (!isCrowded && style.alpha === 1),
  );
  // Senders come first: without that label, nothing shows where such a message comes from.
  for (const { message, style, ways: segments } of labelled.toReversed()) {
    for (const segment of segments.filter(({ y1, y2 }) => y1 < 0 && y2 > 0)) {
      const visible = isFolded(segment, style)
        ? foldSegment(segment, window)[1]
        : clipped(segment, window.height);
      if (visible !== null)
        labels.push(
          ...senderLabel(serverName(scene.run, message.from), visible, style.rank === 2, space),
        );
    }
  }
  for (const { message, style, ways: segments } of labelled.toReversed()) {
    if (isFolded(segments[0]!, style)) continue;
    labels.push(...messageLabel(message, segments[0]!, style.rank === 2, window, space));
  }
  return [...shapes, ...labels.toReversed()];
}

/**
 * Returns the messages that cross the viewport. With a filter, only those of matching events are
 * returned; when zoomed far out, only those of the selection.
 */
function messagesIn(scene: Scene, window: Viewport, { event, message }: Emphasis): number[] {
  const { rows, flights, run } = scene;
  const isFar = rows.pitch < MIN_MARK_PITCH;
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

/** Draws a folded message. Small rings mark where it disappears and reappears. */
export function stubShapes(
  message: DrawnMessage,
  [leaves, arrives]: readonly [Segment | null, Segment | null],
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
    shapes.push(...segmentShapes(message, arrives, style, false), {
      ...ring,
      x: arrives.x1,
      y: arrives.y1,
    });
  }
  return shapes;
}

/** The fields that determine how a message is drawn. */
export type DrawnMessage = Pick<MessageData, 'outcome' | 'isReply' | 'number' | 'overtaken'>;

interface Style {
  readonly ink: Ink;
  readonly alpha: number;
  readonly width: number;
  /** 2 is selected, 1 is normal and 0 is dimmed. */
  readonly rank: 0 | 1 | 2;
}

function messageStyle(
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

/**
 * Draws the line of a message and an end that shows its outcome. `repeated` is true for the later
 * arrivals of a duplicated message.
 */
export function segmentShapes(
  message: DrawnMessage,
  segment: Segment,
  style: Style,
  repeated: boolean,
): Shape[] {
  const { outcome, isReply, number, overtaken } = message;
  const { ink, alpha, width, rank } = style;
  const stopped = outcome === 'lost' || outcome === 'cut' || outcome === 'held-back';
  const line: LineShape = {
    kind: 'line',
    ...segment,
    ink: stopped && rank < 2 ? 'dropped' : ink,
    width: repeated ? width * 0.6 : width,
    alpha,
    message: number,
    ...(repeated ? { dash: REPEATED } : overtaken ? { dash: OVERTAKEN } : {}),
    ...(outcome === 'in-flight' ? { fades: true } : {}),
  };
  const { x1, y1, x2: x, y2: y } = segment;
  if (outcome === 'in-flight') return [line];
  if (outcome !== 'delivered') {
    return [line, { kind: 'mark', x, y, form: 'cross', size: 4, ink: 'dropped', alpha }];
  }
  return [line, { kind: 'head', x, y, dx: x - x1, dy: y - y1, ink, hollow: isReply, alpha }];
}

/** The gap between an arrowhead and the centre of a lane, in pixels. */
const ARROW_GAP = 5;

/** Returns one segment per arrival, or one that ends part-way if the message never arrives. */
function messageSegments(
  { run, rows }: Scene,
  { top, width }: Viewport,
  message: MessageData,
): Segment[] {
  const { from, to, sentIn, arrivals, outcome } = message;
  const x1 = laneX(run.servers, width, from);
  const y1 = rows.yOf(sentIn) - top;
  const end = laneX(run.servers, width, to);
  const side = Math.sign(end - x1);
  if (arrivals.length > 0) {
    const x2 = end - side * ARROW_GAP;
    return arrivals.map((arrival) => ({ x1, y1, x2, y2: rows.yOf(arrival) - top }));
  }
  const [share, fall] = outcome === 'in-flight' ? [0.7, 1.6] : [0.5, 0.7];
  return [{ x1, y1, x2: x1 + (end - x1) * share, y2: y1 + ROW * fall }];
}

/** Clips a segment to the heights 0 to `height`. Returns null if nothing remains. */
function clipped({ x1, y1, x2, y2 }: Segment, height: number): Segment | null {
  if (Math.max(y1, y2) < 0 || Math.min(y1, y2) > height) return null;
  const xAt = (y: number): number => (y1 === y2 ? x1 : x1 + ((x2 - x1) * (y - y1)) / (y2 - y1));
  const start = Math.max(0, Math.min(height, y1));
  const end = Math.max(0, Math.min(height, y2));
  return { x1: y1 === start ? x1 : xAt(start), y1: start, x2: y2 === end ? x2 : xAt(end), y2: end };
}

const STUB_WIDTH = 22;
const STUB_HEIGHT = 16;

/**
 * Whether a segment is taller than the viewport, and must be folded.
 *
 * Such a message would be a nearly vertical line, and many of them hide the lanes. It is drawn as a
 * stub at each end instead, and counted at the foot of the receiver's lane in between.
 */
function isLate({ y1, y2 }: Segment, { height }: Viewport): boolean {
  return y2 - y1 > height;
}

/** Returns the stubs at both ends of a segment. A stub outside the viewport is null. */
function foldSegment(
  { x1, y1, x2, y2 }: Segment,
  { height }: Viewport,
): [Segment | null, Segment | null] {
  const wide = STUB_WIDTH * Math.sign(x2 - x1);
  return [
    y1 < 0 ? null : { x1, y1, x2: x1 + wide, y2: y1 + STUB_HEIGHT },
    y2 > height ? null : { x1: x2 - wide, y1: y2 - STUB_HEIGHT, x2, y2 },
  ];
}

/**
 * Draws the counts at the foot of the lanes. `receivers` has an item for each folded message that
 * arrives below the viewport.
 */
function lateCounts(
  { run }: Scene,
  { width, height }: Viewport,
  receivers: readonly number[],
  space: LabelSpace,
): Shape[] {
  const isRoomy = laneSpacing(run.servers, width) > 10 * CHAR_WIDTH;
  return [...new Set(receivers)].map((server) => {
    const text = `↓${receivers.filter((each) => each === server).length}${isRoomy ? ' late' : ''}`;
    const [x, y] = [laneX(run.servers, width, server), height - 8];
    const half = (text.length * CHAR_WIDTH) / 2;
    space.take(x - half, y, x + half, y);
    return labelShape(text, x, y, {
      align: 'center',
      ink: 'panel',
      background: 'muted',
      strong: true,
    });
  });
}

/** Whether a shape is one of {@link lateCounts}. */
export function isLateCount(shape: Shape): boolean {
  return shape.kind === 'label' && shape.background === 'muted';
}

const REASONS = {
  lost: 'lost',
  cut: 'cut',
  'held-back': 'held back',
  'in-flight': 'in flight',
  discarded: 'discarded',
} as const;

/** Candidate positions of a label along its line, best first. */
const PLACES = [0.5, 0.38, 0.62, 0.28, 0.72];

/** The distance from a line to the centre of its label, in pixels. */
const ABOVE = 8;
/** Text along a line with a greater slope than this is hard to read. */
const STEEPEST = 1.2;

/**
 * Labels a message along its line with the longest text that fits. A message that never arrived is
 * labelled at its end, with the reason.
 */
function messageLabel(
  message: MessageData,
  segment: Segment,
  selected: boolean,
  window: Viewport,
  space: LabelSpace,
): LabelShape[] {
  const visible = clipped(segment, window.height);
  if (visible === null) return [];
  const { outcome } = message;
  return outcome === 'delivered' || outcome === 'discarded'
    ? labelAlong(message, visible, selected, space)
    : labelAtEnd(message, segment, REASONS[outcome], selected, window, space);
}

/** Candidate distances of a sender label below the top of its line, in pixels. */
const SENDER_OFFSETS = [0, 16, 32, 48];

/** Names the sender of a message that was sent above the viewport, where its line appears. */
function senderLabel(
  sender: string,
  { x1, y1, x2, y2 }: Segment,
  selected: boolean,
  space: LabelSpace,
): LabelShape[] {
  const text = `from ${sender}`;
  const half = (text.length * CHAR_WIDTH) / 2;
  const top = Math.max(y1, ABOVE);
  const pointAt = (y: number): [x: number, y: number] => {
    const x = x1 + (x2 - x1) * Math.min(1, (y - y1) / (y2 - y1));
    // Stay clear of the arrowhead.
    const side = Math.sign(x2 - x1);
    return [x - side * Math.max(0, half + 12 - Math.abs(x2 - x)), y];
  };
  const candidates = SENDER_OFFSETS.filter((offset) => offset === 0 || top + offset < y2).map(
    (offset) => pointAt(top + offset),
  );
  const free = candidates.find(([x, y]) => space.take(x - half, y, x + half, y));
  const point = free ?? (selected ? candidates[0] : undefined);
  if (point === undefined) return [];
  const ink = selected ? 'text' : 'muted';
  return [labelShape(text, ...point, { align: 'center', ink, strong: selected })];
}

function labelAlong(
  message: MessageData,
  { x1, y1, x2, y2 }: Segment,
  selected: boolean,
  space: LabelSpace,
): LabelShape[] {
  if (!selected && Math.abs(y2 - y1) > STEEPEST * Math.abs(x2 - x1)) return [];
  const length = Math.hypot(x2 - x1, y2 - y1);
  const maxLength = Math.floor((length * 0.86 - 12) / CHAR_WIDTH);
  const slope = Math.atan2(y2 - y1, x2 - x1);
  // Keep the text upright.
  const angle = Math.abs(slope) > Math.PI / 2 ? slope + Math.PI : slope;
  const at = (share: number): [x: number, y: number] => [
    x1 + (x2 - x1) * share + ABOVE * Math.sin(angle),
    y1 + (y2 - y1) * share - ABOVE * Math.cos(angle),
  ];
  const fitting = candidateLabels(message).filter((each) => each.length <= maxLength);
  // A selected message falls back to shorter texts rather than go unlabelled.
  for (const text of selected ? fitting : fitting.slice(0, 1)) {
    const half = (text.length * CHAR_WIDTH) / 2 / length;
    const place = PLACES.find(
      (share) =>
        share - half >= 0.02 &&
        share + half <= 0.98 &&
        space.take(...at(share - half), ...at(share + half)),
    );
    if (place === undefined) continue;
    return [
      labelShape(text, ...at(place), {
        align: 'center',
        angle,
        ink: selected ? 'text' : 'muted',
        strong: selected,
      }),
    ];
  }
  return [];
}

const LABEL_GAP = 7;

function labelAtEnd(
  message: MessageData,
  { x1, x2, y2 }: Segment,
  reason: string,
  selected: boolean,
  { width }: Viewport,
  space: LabelSpace,
): LabelShape[] {
  // The fading line already shows this, and most messages of an untimed run end in flight.
  if (message.outcome === 'in-flight' && !selected) return [];
  const options = selected ? [`${shortKind(message)} ${reason}`, reason] : [reason];
  for (const text of options) {
    const long = text.length * CHAR_WIDTH;
    const start = x2 >= x1 ? x2 + LABEL_GAP : x2 - LABEL_GAP - long;
    if (start < 0 || start + long > width || !space.take(start, y2, start + long, y2)) continue;
    return [labelShape(text, start, y2, { ink: 'dropped' })];
  }
  return [];
}

/**
 * Returns the candidate labels, longest first: `AppendEntries t3 prev 5/2`, `AE t3 prev 5/2`,
 * `AppendEntries t3`, `AE t3`.
 */
function candidateLabels(message: MessageData): string[] {
  const { kind, says, term, outcome, overtaken } = message;
  const short = shortKind(message);
  const remark = [
    ...(outcome === 'discarded' ? [` (${REASONS.discarded})`] : []),
    ...(overtaken ? [' (overtaken)'] : []),
  ].join('');
  const inTerm = term === 0 ? '' : ` t${term}`;
  return [
    `${says}${remark}`,
    `${says.replace(kind, short)}${remark}`,
    says.replace(kind, short),
    `${kind}${inTerm}`,
    `${short}${inTerm}`,
    short,
  ];
}

/** Abbreviates a message kind to its capitals: `AE` for `AppendEntries`. Part of a word could name another kind. */
function shortKind({ kind }: MessageData): string {
  if (kind === 'Heartbeat') return 'HB';
  const capitals = kind.replaceAll(/[^A-Z]/g, '');
  return capitals.length > 1 ? capitals : kind;
}
