/** The legend of the diagram and the overview. Samples use the diagram's own drawing code. */
import type { Span } from '../model/lanes.ts';
import { eventMark } from './event-shapes.ts';
import { spanShape, pinShapes } from './lane-shapes.ts';
import { stubShapes, segmentShapes, type DrawnMessage } from './message-shapes.ts';
import { bandShape, labelShape, type Ink, type Shape } from './shapes.ts';

/** The size of a sample in pixels. */
export const SAMPLE = { width: 56, height: 22 };
const [x, y] = [SAMPLE.width / 2, SAMPLE.height / 2];
const BLUE = 5;
const REQUEST: DrawnMessage = {
  number: 0,
  isReply: false,
  outcome: 'delivered',
  overtaken: false,
};
const STYLE = { ink: BLUE, alpha: 1, width: 1.4, rank: 1 } as const;

const segment = (x1: number, x2: number) => ({ x1, y1: y, x2, y2: y });
const lane = (role: Span['role'], term = BLUE, at = x): Shape[] => [
  spanShape({ role, term }, { x: at, y1: 1, y2: 21 }),
];
const event = (name: string): Shape[] => [
  { kind: 'mark', x, y, ...eventMark({ name }), ink: BLUE, alpha: 1 },
];
const ring = (ink: Ink): Shape[] => [{ kind: 'mark', x, y, form: 'ring', size: 9, ink, alpha: 1 }];
const arrow = (message: Partial<DrawnMessage>, ink: Ink = BLUE, repeated = false): Shape[] =>
  segmentShapes({ ...REQUEST, ...message }, segment(4, 50), { ...STYLE, ink }, repeated);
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
      'terms; grey or olive if there was no leader',
    ],
    [[bar('fault', 26, 20, 0.2), ...lane('follower')], 'a fault at this server'],
    [[bar('fault', 3, 20, 0.85)], 'in the margin: a network fault'],
  ],
  Events: [
    [event('deliver'), 'a message arrives'],
    [event('timer'), 'a timer fires'],
    [event('persisted'), 'a disk, service or fault event'],
    [event('propose'), 'a client or operator request'],
    [event('crash'), 'a crash, or a broken connection'],
    [event('restart'), 'a restart, or the end of all faults'],
    [ring('accent'), 'the selected event'],
    [ring('violation'), 'part of the violation; ✖ where it was detected'],
    [[...pinShapes('A', 18, y), ...pinShapes('B', 38, y)], 'the conflicting facts'],
    [pinShapes('!', x, y), 'the cause or first suspect, if it is neither'],
  ],
  Messages: [
    [arrow({}), 'a request'],
    [arrow({ isReply: true }), 'a reply'],
    [arrow({ outcome: 'lost' }), 'lost, cut off or held back; at a lane: discarded'],
    [arrow({ outcome: 'in-flight' }), 'still in flight when the run ends'],
    [arrow({}, BLUE, true), 'a duplicate'],
    [arrow({ overtaken: true }, 'stale'), 'overtaken by a later one'],
    [
      stubShapes(REQUEST, [segment(2, 18), segment(32, 54)], STYLE),
      'late and folded; select it to unfold it',
    ],
    [
      [
        labelShape('↓3', x, y, {
          align: 'center',
          ink: 'panel',
          background: 'muted',
          strong: true,
        }),
      ],
      'late messages yet to reach this server',
    ],
    [[labelShape('from n1', x, y, { align: 'center' })], 'sent by n1, above the visible rows'],
    [arrow({}, 'past'), 'causal past of the selected event'],
    [arrow({}, 'future'), 'causal future of the selected event'],
  ],
  Overview: [
    [
      [bar('fault', 5, 18, 0.55), bar('muted', 5, 7, 1)],
      'messages sent, and the share that was lost',
    ],
    [[bar('accent', 5, 18, 1)], 'events that match the filter'],
    [[bar('accent', 30, 20, 0.2)], 'the part that the diagram shows'],
  ],
};
