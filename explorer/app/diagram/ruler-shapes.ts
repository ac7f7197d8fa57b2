/** The margin of the diagram: times, silences, faults of the network. */
import { WORDS_FROM } from '../model/zoom.ts';
import { groundOf } from './lane-shapes.ts';
import { wordedIn } from './shown-events.ts';
import {
  eventsWithin,
  gutterOf,
  hasRuler,
  type Emphasis,
  type Scene,
  type Window,
} from './scene.ts';
import { bandShape, labelShape, type Shape } from '../canvas/shapes.ts';
import { formatMicros } from '../../../record/format/format.ts';
import { durationText } from '../model/words.ts';

/** Where the bars of the network's faults begin, and where what belongs to no server is marked. */
export function marginOf({ width }: Window): number {
  return gutterOf(width) - 16;
}

const TIME_X = 54;
const TIME_LENGTH = 7;
const FAULT_STEP = 5;
/** With more faults at a time than this, the rest can be read but not seen. */
const MOST_SLOTS = 3;

export function rulerShapes(scene: Scene, window: Window, emphasis: Emphasis): Shape[] {
  return [
    ...(hasRuler(window.width) ? times(scene, window, emphasis) : []),
    ...(scene.rows.pitch < WORDS_FROM ? [] : silences(scene, window)),
    ...faults(scene, window),
    ...pins(scene, window),
  ];
}

/** As exact as there is room for; events that are closer together than can be told share a time. Decisions have none. */
function times(scene: Scene, window: Window, emphasis: Emphasis): Shape[] {
  const { run, rows } = scene;
  const shapes: Shape[] = [];
  let told = '';
  for (const number of wordedIn(scene, window, emphasis.event)) {
    const text = formatMicros(run.times[number]!).slice(0, TIME_LENGTH).replace(/\.$/, '');
    if (text === told || number < run.timedFrom) continue;
    told = text;
    const ground = groundOf(scene, emphasis, number);
    shapes.push(
      labelShape(text, TIME_X, rows.yOf(number) - window.top, { align: 'right', ground }),
    );
  }
  return shapes;
}

function pins(scene: Scene, window: Window): Shape[] {
  return [...scene.pins].flatMap(([event, sign]) =>
    scene.rows.has(event)
      ? pinShapes(sign, marginOf(window) + 6, scene.rows.yOf(event) - window.top)
      : [],
  );
}

/** The sign of an event of the conflict, on a red disc. */
export function pinShapes(sign: string, x: number, y: number): Shape[] {
  return [
    { kind: 'mark', x, y, form: 'circle', size: 8.5, ink: 'violation', alpha: 1 },
    labelShape(sign, x, y + 0.5, {
      align: 'center',
      ink: 'panel',
      ground: 'violation',
      strong: true,
    }),
  ];
}

function silences({ rows }: Scene, window: Window): Shape[] {
  const [first, last] = eventsWithin(rows, window);
  return rows.folds.flatMap(({ before, gapUs }) => {
    if (before < first || before > last + 1) return [];
    const y = rows.yOf(before) - rows.pitch - window.top;
    const box = { x: 0, y: y - WORDS_FROM / 2, width: window.width, height: WORDS_FROM };
    const text = `… ${durationText(gapUs)} without an event …`;
    return [
      bandShape('raised', box),
      labelShape(text, window.width / 2 + 30, y, { align: 'center', ground: 'raised' }),
    ];
  });
}

function faults(scene: Scene, window: Window): Shape[] {
  const { run, rows } = scene;
  const [first, last] = eventsWithin(rows, window);
  return scene.faults.flatMap(({ stretch: { from, to }, slot }) => {
    if (to < first || from > last || slot >= MOST_SLOTS) return [];
    const y = rows.yOf(from) - window.top;
    const end = (to >= run.length ? rows.height : rows.yOf(to)) - window.top;
    const box = { x: marginOf(window) + slot * FAULT_STEP, y, width: 3, height: end - y };
    return [bandShape('fault', box, { alpha: 0.85 })];
  });
}
