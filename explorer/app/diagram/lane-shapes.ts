/**
 * Draws the background of the diagram: the lanes and the margin.
 *
 * A lane is thick for a leader, dashed for a candidate, thin for a follower and hatched while the
 * server is down. The margin shows times, idle gaps and network faults.
 */
import { formatMicros } from '../../../record/format/format.ts';
import type { Span } from '../model/lanes.ts';
import { ROW, MIN_TEXT_PITCH } from '../model/rows.ts';
import { durationText } from '../model/text.ts';
import {
  eventsWithin,
  laneX,
  LINE,
  labelledEvents,
  gutterWidth,
  hasRuler,
  type Emphasis,
  type Scene,
  type Viewport,
} from './scene.ts';
import { bandShape, labelShape, type Ink, type Shape } from './shapes.ts';

/** The opacity of lanes while causality is highlighted. They must remain recognisable. */
const LANE_DIM = 0.4;

/** Returns the background colour of an event's row. */
export function rowBackground({ run, pins }: Scene, emphasis: Emphasis, event: number): Ink {
  if (pins.has(event) || run.violation?.at === event) return 'violationWash';
  return event === emphasis.event ? 'selected' : 'panel';
}

/** Highlights the rows of the selected event and of the violation. Draw these first. */
export function backdropShapes(scene: Scene, window: Viewport, emphasis: Emphasis): Shape[] {
  const { rows, run, pins } = scene;
  const height = rows.pitch < MIN_TEXT_PITCH ? LINE : rows.pitch;
  return [emphasis.event, run.violation?.at ?? -1, ...pins.keys()]
    .filter((event) => event >= 0 && event < run.length && rows.has(event))
    .map((event) => {
      const y = rows.yOf(event) - height / 2 - window.top;
      return bandShape(rowBackground(scene, emphasis, event), {
        x: 0,
        y,
        width: window.width,
        height,
      });
    });
}

export function laneShapes(scene: Scene, window: Viewport, emphasis: Emphasis): Shape[] {
  const servers = Array.from({ length: scene.run.servers }, (_, i) => i + 1);
  return servers.flatMap((server) => [
    ...faultBands(scene, window, server),
    ...(emphasis.server === server ? [selectionBand(scene, window, server)] : []),
    ...laneSpans(scene, window, server, emphasis),
  ]);
}

/** Shades the intervals in which a fault affected this server. */
function faultBands({ run, rows }: Scene, window: Viewport, server: number): Shape[] {
  const [first, last] = eventsWithin(rows, window);
  const x = laneX(run.servers, window.width, server) - 13;
  return run.stretches.flatMap(({ kind, node, from, to }) => {
    if (kind !== 'fault' || node !== server || to < first || from > last || to === from) return [];
    const y = rows.yOf(from) - window.top;
    const end = to >= run.length ? window.height : rows.yOf(to) - window.top;
    return [bandShape('fault', { x, y, width: 26, height: end - y }, { alpha: 0.13 })];
  });
}

function selectionBand({ run }: Scene, { width, height }: Viewport, server: number): Shape {
  const x = laneX(run.servers, width, server) - 15;
  return bandShape('accent', { x, y: 0, width: 30, height }, { alpha: 0.1 });
}

function laneSpans(scene: Scene, window: Viewport, server: number, emphasis: Emphasis): Shape[] {
  const { run, rows, lanes } = scene;
  const [first, last] = eventsWithin(rows, window);
  const x = laneX(run.servers, window.width, server);
  const alpha = emphasis.causes && emphasis.event >= 0 ? LANE_DIM : 1;
  // Spans are bounded by positions, and a position is drawn at the event before it.
  const yAt = (position: number): number => rows.yOf(position - 1) - window.top;
  return lanes.within(server, first, last + 1).map((stretch) => {
    const { from, to, role, term } = stretch;
    const y1 = Math.max(-ROW, yAt(from));
    const y2 = Math.min(
      window.height + ROW,
      to >= run.length && stretch === lanes.of(server).at(-1)
        ? rows.count * rows.pitch - window.top
        : yAt(to),
    );
    return spanShape({ role, term }, { x, y1, y2 }, alpha);
  });
}

/** Draws one span of a lane. */
export function spanShape(
  { role, term }: Pick<Span, 'role' | 'term'>,
  { x, y1, y2 }: { readonly x: number; readonly y1: number; readonly y2: number },
  alpha = 1,
): Shape {
  if (role === 'down') {
    const box = { x: x - 6, y: y1, width: 12, height: y2 - y1 };
    return bandShape('fault', box, { hatched: true, alpha: 0.9 });
  }
  const line = { kind: 'line', x1: x, y1, x2: x, y2, ink: term, alpha } as const;
  if (role === 'leader') return { ...line, width: 7 };
  return role === 'candidate' ? { ...line, width: 2.5, dash: [4, 4] } : { ...line, width: 1.5 };
}

/** Returns the x of the margin, which holds network faults and events at no server. */
export function marginX({ width }: Viewport): number {
  return gutterWidth(width) - 16;
}

const TIME_X = 54;
const TIME_LENGTH = 7;
const FAULT_STEP = 5;
/** Concurrent faults beyond this number are listed in the State panel, but not drawn. */
const MAX_FAULT_SLOTS = 3;

export function rulerShapes(scene: Scene, window: Viewport, emphasis: Emphasis): Shape[] {
  return [
    ...(hasRuler(window.width) ? times(scene, window, emphasis) : []),
    ...(scene.rows.pitch < MIN_TEXT_PITCH ? [] : idleGaps(scene, window)),
    ...faults(scene, window),
    ...conflictBadges(scene, window),
  ];
}

/** Draws the time of each timed event, truncated to fit. Repeated labels are omitted. */
function times(scene: Scene, window: Viewport, emphasis: Emphasis): Shape[] {
  const { run, rows } = scene;
  const shapes: Shape[] = [];
  let previous = '';
  for (const number of labelledEvents(scene, window, emphasis.event)) {
    const text = formatMicros(run.times[number]!).slice(0, TIME_LENGTH).replace(/\.$/, '');
    if (text === previous || number < run.timedFrom) continue;
    previous = text;
    const background = rowBackground(scene, emphasis, number);
    shapes.push(
      labelShape(text, TIME_X, rows.yOf(number) - window.top, {
        align: 'right',
        background,
      }),
    );
  }
  return shapes;
}

function conflictBadges(scene: Scene, window: Viewport): Shape[] {
  return [...scene.pins].flatMap(([event, sign]) =>
    scene.rows.has(event)
      ? pinShapes(sign, marginX(window) + 6, scene.rows.yOf(event) - window.top)
      : [],
  );
}

/** Draws the badge of an event of the conflict on a red disc. */
export function pinShapes(sign: string, x: number, y: number): Shape[] {
  return [
    { kind: 'mark', x, y, form: 'circle', size: 8.5, ink: 'violation', alpha: 1 },
    labelShape(sign, x, y + 0.5, {
      align: 'center',
      ink: 'panel',
      background: 'violation',
      strong: true,
    }),
  ];
}

function idleGaps({ rows }: Scene, window: Viewport): Shape[] {
  const [first, last] = eventsWithin(rows, window);
  return rows.folds.flatMap(({ before, gapUs }) => {
    if (before < first || before > last + 1) return [];
    const y = rows.yOf(before) - rows.pitch - window.top;
    const box = { x: 0, y: y - MIN_TEXT_PITCH / 2, width: window.width, height: MIN_TEXT_PITCH };
    const text = `… ${durationText(gapUs)} without an event …`;
    return [
      bandShape('raised', box),
      labelShape(text, window.width / 2 + 30, y, { align: 'center', background: 'raised' }),
    ];
  });
}

function faults(scene: Scene, window: Viewport): Shape[] {
  const { run, rows } = scene;
  const [first, last] = eventsWithin(rows, window);
  return scene.faults.flatMap(({ stretch: { from, to }, slot }) => {
    if (to < first || from > last || slot >= MAX_FAULT_SLOTS) return [];
    const y = rows.yOf(from) - window.top;
    const end = (to >= run.length ? rows.height : rows.yOf(to)) - window.top;
    const box = { x: marginX(window) + slot * FAULT_STEP, y, width: 3, height: end - y };
    return [bandShape('fault', box, { alpha: 0.85 })];
  });
}
