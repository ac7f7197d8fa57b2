/**
 * Formats an event as one line of fixed columns: number, time, one column per server (role and term
 * after the event, shown only for the servers involved), then the event's sentence. Modelled
 * on the trace of TigerBeetle's VOPR.
 */
import { formatMicros, formatRoleMark } from '../../record/format/format.ts';
import {
  describeEvent,
  describeSent,
  isTimed,
  wordsOf,
  describeChanges,
} from '../../record/format/events.ts';
import type { Recording } from '../../record/recording.ts';
import { unseenIn } from '../../record/format/unseen.ts';

const COLUMN = 6;

/** The role and term of a server at `position`. */
export function roleMark(recording: Recording, node: number, position: number): string {
  return formatRoleMark(recording.viewAt(node, position));
}

/** Below this width, only the event's own server gets a column, to leave space for the text. */
const WIDE = 110;

/** The heading of {@link eventLine}. */
export function headLine({ size }: Recording, width = Infinity): string {
  const servers = Array.from({ length: size }, (_, i) => `n${i + 1}`.padEnd(COLUMN)).join('');
  return `${'event'.padStart(8)}  ${'time'.padStart(12)}  ${width < WIDE ? 'role' : servers}`;
}

/** Event `number` in one line, for a window of `width` characters. */
export function eventLine(recording: Recording, number: number, width = Infinity): string {
  const event = recording.events[number]!;
  const sent = unseenIn(recording).sent.get(number);
  const outcome = sent
    ? [...describeChanges(recording, number), ...describeSent(event.node, sent)]
    : wordsOf(recording, number).outcome;
  const servers: string[] = [];
  for (let id = 1; id <= recording.size; id++) {
    if (width < WIDE && id !== event.node) continue;
    const concerned = id === event.node || event.touches.some(({ node }) => node === id);
    servers.push((concerned ? roleMark(recording, id, number + 1) : '.').padEnd(COLUMN));
  }
  const marks = servers.join('').padEnd(COLUMN);
  const time = isTimed(recording, number) ? formatMicros(event.timeUs) : '-';
  const head = `${`#${number}`.padStart(8)}  ${time.padStart(12)}  ${marks}`;
  return head + describeEvent(event, outcome);
}
