/**
 * Exports a recorded run as a Mermaid sequence diagram, for example for a GitHub comment. Messages
 * are drawn where they arrive, lost ones where they were sent, and changes to servers as notes. For
 * a shrunk run, counterexample/mermaid.ts gives a better diagram.
 */
import { NONE } from '../../contract/peer.ts';
import { allServers, diagram, renderLast, note, type StepLines } from '../format/mermaid-frame.ts';
import { mermaidText } from '../format/mermaid-text.ts';
import { changesOf, type Change } from '../changes.ts';
import { describeEventWithReason, describeOutcome } from '../format/events.ts';
import {
  windowOf,
  type AnyRecording,
  type ExportFormat,
  type ExportOptions,
} from './format/options.ts';
import { tokenOf } from '../../sim/random/seed-token.ts';

/** Mermaid takes seconds to draw more messages. */
const MAX_MESSAGES = 1_000;

export const mermaid: ExportFormat = {
  name: 'mermaid',
  description: 'a sequence diagram for Markdown, of the end of the run if it is long',
  extension: 'mmd',
  print: printMermaidRun,
};

/**
 * Returns a `sequenceDiagram` without a code fence. If it is too long for Mermaid, its first events
 * are replaced by a note. Throws RaftSimError E_USAGE if the window is invalid.
 */
export function printMermaidRun(recording: AnyRecording, options: ExportOptions = {}): string {
  const { from, end } = windowOf(recording, options);
  const { size, schedule, violation, length } = recording;
  const over = allServers(size);
  const { lines, omitted } = renderLast(end - from, MAX_MESSAGES, (at) =>
    eventLines(recording, from + at, over),
  );
  const first = from + omitted;
  const title = `seed ${tokenOf(schedule)}: events ${first} to ${end - 1} of ${length}`;
  const left =
    omitted > 0 ? [note(over, `Events ${from} to ${first - 1} are omitted: too many to draw`)] : [];
  const place = violation === null || violation.peer === NONE ? over : `n${violation.peer}`;
  const ending =
    violation === null || end < length
      ? []
      : [note(place, `${violation.property} is broken: ${violation.message}`)];
  return diagram(size, [note(over, title), ...left, ...lines], ending);
}

/** The changes that the diagram shows. */
const SHOWN_CHANGES: ReadonlySet<Change['code']> = new Set<Change['code']>([
  'crashed',
  'started',
  'leads',
  'stands',
  'stands-again',
  'steps-down',
  'cuts-log',
  'commits',
]);

function eventLines(recording: AnyRecording, number: number, over: string): StepLines {
  const event = recording.events[number]!;
  const { name, node, from } = event;
  const what = describeEventWithReason(event);
  const place = node === NONE ? over : `n${node}`;
  const changes = changesOf(recording, number)
    .filter(({ code }) => SHOWN_CHANGES.has(code))
    .flatMap((change) => describeOutcome(change, event));
  const lines: string[] = [];
  let arrows = 0;
  if (name === 'deliver') {
    arrows++;
    lines.push(`  n${from}->>n${node}: ${mermaidText(`#${number} ${what}`)}`);
    if (changes.length > 0) lines.push(note(place, changes.join('; ')));
  } else if (getsNote(recording, number) || changes.length > 0) {
    lines.push(note(place, [`#${number} ${what}`, ...changes].join('; ')));
  }
  for (const sent of event.sent) {
    if (sent.arrivals.length > 0 || (sent.fate !== 'lost' && sent.fate !== 'cut')) continue;
    arrows++;
    lines.push(`  n${sent.from}-xn${sent.to}: ${mermaidText(`${sent.says} (${sent.fate})`)}`);
  }
  return { lines, arrows };
}

/**
 * Whether an event gets a note. Timers that only trigger messages, and routine disk and service
 * events, do not.
 */
function getsNote({ events, peer }: AnyRecording, number: number): boolean {
  const { name, what, notes } = events[number]!;
  if (name === 'timer') return peer.timer(what) === 'election';
  if (name === 'persisted' || name === 'applied') return false;
  return name !== 'client' && (name !== 'note' || notes.length > 0);
}
