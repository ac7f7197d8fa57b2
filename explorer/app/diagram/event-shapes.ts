/** The events on the lanes: a mark for each, and a few words beside those that matter. */
import type { EventData } from '../../data/run-data.ts';
import { labelBeside, wordsBeside } from './event-labels.ts';
import type { Space } from '../canvas/label-space.ts';
import { DIM, inkOfRelation, type Relation } from './relation.ts';
import { marginOf } from './ruler-shapes.ts';
import { laneX, type Emphasis, type Scene, type Window } from './scene.ts';
import type { Mark, Shape } from '../canvas/shapes.ts';
import { MARKS_FROM } from '../model/zoom.ts';
import { groundOf } from './lane-shapes.ts';
import { eventsIn, wordedIn } from './shown-events.ts';

export function eventShapes(
  scene: Scene,
  window: Window,
  emphasis: Emphasis,
  relate: (event: number) => Relation,
  space: Space,
): Shape[] {
  const { run, rows, lanes } = scene;
  const worded = new Set(wordedIn(scene, window, emphasis.event));
  const shapes: Shape[] = [];
  for (const number of rows.pitch < MARKS_FROM ? worded : eventsIn(scene, window)) {
    const event = run.event(number);
    const y = rows.yOf(number) - window.top;
    const relation = relate(number);
    const broken = run.violation?.at === number || scene.pins.has(number);
    const own = broken ? 'violation' : inkOfRelation(relation);
    const alpha = relation === 'apart' ? DIM : 1;
    for (const node of placesOf(event)) {
      // In the margin, its pin is its mark.
      if (node === 0 && scene.pins.has(number)) continue;
      const x = node === 0 ? marginOf(window) + 4 : laneX(run.servers, window.width, node);
      if (number === emphasis.event || broken) {
        const ink = number === emphasis.event ? 'accent' : 'violation';
        shapes.push({ kind: 'mark', x, y, form: 'ring', size: 9, ink, alpha: 1 });
      }
      const term = node === 0 ? 'muted' : lanes.at(node, number + 1).term;
      const { form, size } = markOf(event);
      const scale = worded.has(number) ? 1 : 0.6;
      shapes.push({ kind: 'mark', x, y, form, size: size * scale, ink: own ?? term, alpha });
      const words = worded.has(number) ? wordsBeside(event, node) : null;
      if (words !== null) {
        const style = {
          ink: own ?? (words.strong ? 'text' : 'muted'),
          ground: groundOf(scene, emphasis, number),
          alpha,
        } as const;
        shapes.push(...labelBeside(words, x, y, style, run.servers, window, space));
      }
    }
  }
  return shapes;
}

/** Where an event is drawn: at its server, or at all that it changed, or in the margin. */
function placesOf({ node, touches }: EventData): readonly number[] {
  if (touches.length === 0) return [node];
  return node === 0 || touches.includes(node) ? touches : [node, ...touches];
}

/** The mark of a kind of event. */
export function markOf({ name }: Pick<EventData, 'name'>): {
  readonly form: Mark;
  readonly size: number;
} {
  switch (name) {
    case 'deliver':
      return { form: 'circle', size: 3.2 };
    case 'timer':
      return { form: 'ring', size: 4.5 };
    case 'crash':
    case 'disconnect':
      return { form: 'cross', size: 5.5 };
    case 'restart':
    case 'heal':
      return { form: 'triangle', size: 5.5 };
    case 'propose':
    case 'ask':
    case 'client':
      return { form: 'diamond', size: 4.5 };
    default:
      return { form: 'square', size: 2.6 };
  }
}
