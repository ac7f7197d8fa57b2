/** Every mark of the diagram and the strip with its meaning. The samples are drawn by the code that draws the diagram. */
import { bandShape, labelShape, type Ink, type Shape } from '../canvas/shapes.ts';
import type { Stretch } from '../model/lanes.ts';
import { markOf } from './event-shapes.ts';
import { stretchShape } from './lane-shapes.ts';
import { stubShapes, wayShapes, type Drawn } from './message-shapes.ts';
import { pinShapes } from './ruler-shapes.ts';

/** The size of a sample in pixels. */
export const SAMPLE = { width: 56, height: 22 };
const [x, y] = [SAMPLE.width / 2, SAMPLE.height / 2];
const BLUE = 5;
const REQUEST: Drawn = { number: 0, kind: 'RequestVote', outcome: 'delivered', overtaken: false };
const STYLE = { ink: BLUE, alpha: 1, width: 1.4, rank: 1 } as const;

const way = (x1: number, x2: number) => ({ x1, y1: y, x2, y2: y });
const lane = (role: Stretch['role'], term = BLUE, at = x): Shape[] => [
  stretchShape({ role, term }, { x: at, y1: 1, y2: 21 }),
];
const event = (name: string): Shape[] => [
  { kind: 'mark', x, y, ...markOf({ name }), ink: BLUE, alpha: 1 },
];
const ring = (ink: Ink): Shape[] => [{ kind: 'mark', x, y, form: 'ring', size: 9, ink, alpha: 1 }];
const arrow = (message: Partial<Drawn>, ink: Ink = BLUE, repeated = false): Shape[] =>
  wayShapes({ ...REQUEST, ...message }, way(4, 50), { ...STYLE, ink }, repeated);
const bar = (ink: Ink, width: number, height: number, alpha: number): Shape =>
  bandShape(ink, { x: x - width / 2, y: 21 - height, width, height }, { alpha });

export const LEGEND: Readonly<Record<string, readonly (readonly [Shape[], string])[]>> = {
  Servers: [
    [lane('leader'), 'leader (★)'],
    [lane('candidate'), 'candidate (◌)'],
    [lane('follower'), 'follower (·)'],
    [lane('down'), 'down (✕)'],
    [
      [1, BLUE, 3].flatMap((hue, i) => lane('leader', hue, 16 + 12 * i)),
      'terms; grey or olive if nobody won',
    ],
    [[bar('fault', 26, 20, 0.2), ...lane('follower')], 'a fault of this server'],
    [[bar('fault', 3, 20, 0.85)], 'in the margin: a fault of the network'],
  ],
  Events: [
    [event('deliver'), 'a message arrives'],
    [event('timer'), 'a timer runs out'],
    [event('persisted'), 'a disk, a service or a fault acts'],
    [event('propose'), 'a client or an operator asks'],
    [event('crash'), 'a crash, or a broken connection'],
    [event('restart'), 'a restart, or the end of all faults'],
    [ring('accent'), 'the selected event'],
    [ring('violation'), 'part of the violation; ✖ where it was detected'],
    [[...pinShapes('A', 18, y), ...pinShapes('B', 38, y)], 'the facts in conflict'],
    [pinShapes('!', x, y), 'the cause, if it is neither'],
  ],
  Messages: [
    [arrow({}), 'a request'],
    [arrow({ kind: 'RequestVoteReply' }), 'a reply; + says yes, − says no'],
    [arrow({ outcome: 'lost' }), 'lost, cut off or held back; at a lane: discarded'],
    [arrow({ outcome: 'in-flight' }), 'still on its way as the run ends'],
    [arrow({}, BLUE, true), 'arrives once more'],
    [arrow({ overtaken: true }, 'stale'), 'overtaken by a later one'],
    [
      stubShapes(REQUEST, [way(2, 18), way(32, 54)], STYLE),
      'late, so folded; select it to see it whole',
    ],
    [
      [labelShape('↓3', x, y, { align: 'center', ink: 'panel', ground: 'muted', strong: true })],
      'late messages yet to reach this server',
    ],
    [arrow({}, 'past'), 'with causes shown: led to the selection'],
    [arrow({}, 'future'), 'with causes shown: came of it'],
  ],
  'The strip of the whole run': [
    [
      [bar('fault', 5, 18, 0.55), bar('muted', 5, 7, 1)],
      'messages sent, and the share that was lost',
    ],
    [[bar('accent', 5, 18, 1)], 'events that the filter finds'],
    [[bar('accent', 30, 20, 0.2)], 'the part that the diagram shows'],
  ],
};
