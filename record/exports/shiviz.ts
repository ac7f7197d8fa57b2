/**
 * Exports a log for ShiViz (Beschastnikh et al., CACM 2016), which draws the happens-before
 * relation. The hosts are the servers, `world` for faults, and `net` for dropped messages, which
 * ShiViz could not show otherwise. ShiViz draws causality rather than messages, so a message gets
 * no line if its sending is already in the receiver's past.
 */
import { NONE } from '../../contract/peer.ts';
import { printable } from '../../lib/errors.ts';
import { clocksOf, type CausalStep } from '../causality.ts';
import { wordsOf } from '../format/events.ts';
import type { RunMessage } from '../recorder/run-event.ts';
import {
  windowOf,
  type AnyRecording,
  type ExportFormat,
  type ExportOptions,
} from './format/options.ts';

/** ShiViz takes seconds for this many lines, and becomes slow with more. */
const MAX_EVENTS = 5_000;
const MAX_TEXT = 300;

/** The first line of the file: the pattern with which ShiViz parses the others. */
const SHIVIZ_PARSER = '(?<host>\\S+) (?<clock>\\{[^}]*\\}) (?<seq>\\d+) (?<time>\\d+) (?<event>.*)';

/** One line of the log, before it has a clock. */
interface Entry extends CausalStep {
  readonly number: number;
  readonly timeUs: number;
  readonly words: string;
}

export const shiviz: ExportFormat = {
  name: 'shiviz',
  description: 'a log with vector clocks for ShiViz, which draws happens-before',
  extension: 'log',
  mostEvents: MAX_EVENTS,
  print: printShiviz,
};

/**
 * The clocks count only events in the window. Throws RaftSimError E_USAGE if the window is invalid.
 */
export function printShiviz(recording: AnyRecording, options: ExportOptions = {}): string {
  const { size } = recording;
  const net = size + 1;
  const entries = entriesOf(recording, options, net);
  const hostOf = (place: number): string =>
    place === NONE ? 'world' : place === net ? 'net' : `n${place}`;
  const clocks = clocksOf(entries, net);
  const lines = entries.map(({ node, number, timeUs, words }, i) => {
    const counts: string[] = [];
    clocks.of(i).forEach((count, place) => {
      if (count > 0) counts.push(`"${hostOf(place)}":${count}`);
    });
    return `${hostOf(node)} {${counts.join(',')}} ${number} ${timeUs} ${words}`;
  });
  // The second line is the delimiter between runs, and is empty for a single run.
  return [SHIVIZ_PARSER, '', ...lines, ''].join('\n');
}

function entriesOf(recording: AnyRecording, options: ExportOptions, net: number): Entry[] {
  const { events, messages } = recording;
  const { from, end } = windowOf(recording, options, MAX_EVENTS);
  const entries: Entry[] = [];
  /** Maps each event to its index in `entries`. */
  const places = new Map<number, number>();
  for (let number = from; number < end; number++) {
    const { node, message, timeUs, sent: left } = events[number]!;
    const { what, outcome } = wordsOf(recording, number);
    const sender = message < 0 ? '' : ` from n${events[number]!.from}`;
    const place = entries.length;
    places.set(number, place);
    entries.push({
      node,
      cause: message < 0 ? -1 : (places.get(messages[message]!.sentIn) ?? -1),
      number,
      timeUs,
      words: printable([`${what}${sender}`, ...outcome].join('; '), MAX_TEXT),
    });
    for (const sent of left) {
      if (!isDropped(sent)) continue;
      const { from: by, to, says, fate } = sent;
      const words = printable(`drops n${by} -> n${to} ${says} (${fate})`, MAX_TEXT);
      entries.push({ node: net, cause: place, number, timeUs, words });
    }
  }
  return entries;
}

/** Whether the network dropped a message, as opposed to the run ending while it was in flight. */
function isDropped({ fate, arrivals }: RunMessage): boolean {
  return arrivals.length === 0 && (fate === 'lost' || fate === 'cut' || fate === 'held-back');
}
