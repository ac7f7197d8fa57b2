/** The words on messages. */
import type { MessageData } from '../../data/run-data.ts';
import type { Space } from '../canvas/label-space.ts';
import { clipped, type Way } from './message-ways.ts';
import type { Window } from './scene.ts';
import { CHARACTER, labelShape, type LabelShape } from '../canvas/shapes.ts';

const REASONS = {
  lost: 'lost',
  cut: 'cut',
  'held-back': 'held back',
  'in-flight': 'in flight',
  discarded: 'unheard',
} as const;

/** Where a label may stand on its line, from the best place to the worst. */
const PLACES = [0.5, 0.38, 0.62, 0.28, 0.72];

/** From a line to the middle of the words above it. */
const ABOVE = 8;
/** Words along a steeper line than this (height by width) would be hard to read. */
const STEEPEST = 1.2;

/** As many words as fit, above the line; or beside its end what became of a message that never arrived. */
export function labelOf(
  message: MessageData,
  way: Way,
  selected: boolean,
  window: Window,
  space: Space,
): LabelShape[] {
  const visible = clipped(way, window.height);
  if (visible === null) return [];
  const { outcome } = message;
  return outcome === 'delivered' || outcome === 'discarded'
    ? labelAlong(message, visible, selected, space)
    : labelAtEnd(message, way, REASONS[outcome], selected, window, space);
}

function labelAlong(
  message: MessageData,
  { x1, y1, x2, y2 }: Way,
  selected: boolean,
  space: Space,
): LabelShape[] {
  if (!selected && Math.abs(y2 - y1) > STEEPEST * Math.abs(x2 - x1)) return [];
  const length = Math.hypot(x2 - x1, y2 - y1);
  const most = Math.floor((length * 0.86 - 12) / CHARACTER);
  const slope = Math.atan2(y2 - y1, x2 - x1);
  // Never upside down.
  const angle = Math.abs(slope) > Math.PI / 2 ? slope + Math.PI : slope;
  const at = (share: number): [x: number, y: number] => [
    x1 + (x2 - x1) * share + ABOVE * Math.sin(angle),
    y1 + (y2 - y1) * share - ABOVE * Math.cos(angle),
  ];
  const fitting = wordingsOf(message).filter((each) => each.length <= most);
  // The selection would rather say less than nothing.
  for (const text of selected ? fitting : fitting.slice(0, 1)) {
    const half = (text.length * CHARACTER) / 2 / length;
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

const APART = 7;

function labelAtEnd(
  message: MessageData,
  { x1, x2, y2 }: Way,
  reason: string,
  selected: boolean,
  { width }: Window,
  space: Space,
): LabelShape[] {
  // Its fading says so, and in a run of decisions most messages end like that.
  if (message.outcome === 'in-flight' && !selected) return [];
  const options = selected ? [`${shortKind(message)} ${reason}`, reason] : [reason];
  for (const text of options) {
    const long = text.length * CHARACTER;
    const start = x2 >= x1 ? x2 + APART : x2 - APART - long;
    if (start < 0 || start + long > width || !space.take(start, y2, start + long, y2)) continue;
    return [labelShape(text, start, y2, { ink: 'dropped' })];
  }
  return [];
}

/** From the longest to the shortest: `AppendEntries t3 prev 5/2`, `AE t3 prev 5/2`, `AppendEntries t3`, `AE t3`. */
export function wordingsOf(message: MessageData): string[] {
  const { kind, says, term, outcome, overtaken } = message;
  const short = shortKind(message);
  const remark = [
    ...(outcome === 'discarded' ? [` (${REASONS.discarded})`] : []),
    ...(overtaken ? [' (overtaken)'] : []),
  ].join('');
  const sign = { '1': ' +', '0': '', '-1': ' −' }[message.answer];
  return [
    `${says}${remark}`,
    `${says.replace(kind, short)}${remark}`,
    says.replace(kind, short),
    `${kind} t${term}${sign}`,
    `${short} t${term}${sign}`,
  ];
}

/** The capitals of a kind: `AE` for `AppendEntries`. */
function shortKind({ kind }: MessageData): string {
  if (kind === 'Heartbeat') return 'HB';
  const capitals = kind.replaceAll(/[^A-Z]/g, '');
  return capitals.length > 1 ? capitals : kind.slice(0, 6);
}
