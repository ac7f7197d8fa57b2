/** Text formatting shared across the page. Event descriptions come from record/format. */
import type { SourceLocation } from '../../../contract/peer.ts';
import { describeInput, withOutcome } from '../../../record/format/events.ts';
import { formatMicros } from '../../../record/format/format.ts';
import type { EventData, ServerData, MessageData, RunData } from '../../data/run-data.ts';

/** `148 ms`, `2.31 s`. */
export function durationText(us: number): string {
  if (us < 1_000) return `${us} µs`;
  return us < 1_000_000 ? `${Math.round(us / 1_000)} ms` : `${(us / 1_000_000).toFixed(2)} s`;
}

/** `1,494`. */
export function countText(count: number): string {
  return String(count).replaceAll(/\B(?=(\d{3})+$)/g, ',');
}

/** `n2`, or the name that a Go test gives the server. */
export function serverName({ test }: RunData, node: number): string {
  return test?.names[node - 1] ?? `n${node}`;
}

/** `n2 ← n1`. */
export function whoText({ who }: EventData): string {
  return who.replace(' <- ', ' ← ');
}

/** Names a position by its last event: `after #811`, or `at the start`. */
export function positionText(at: number): string {
  return at === 0 ? 'at the start' : `after #${at - 1}`;
}

/** A symbol for each role, so that roles do not depend on colour alone. */
export const ROLE_SIGNS: Readonly<Record<ServerData['role'], string>> = {
  leader: '★',
  candidate: '◌',
  follower: '·',
  down: '✕',
};

/** `#812 12.153200s`, or only the number if the event is not timed. */
export function whenText({ number, timeUs, isTimed }: EventData): string {
  return isTimed ? `#${number} ${formatMicros(timeUs)}` : `#${number}`;
}

/** `#812 12.153200s n2 receives RequestVote t5 last 3/4 from n1: enters term 5`. */
export function sentenceText(event: EventData): string {
  return `${whenText(event)} ${eventText(event)}`;
}

/** The same without the number and the time. */
export function eventText(event: EventData): string {
  return withOutcome(`${whoText(event)} ${event.what}`, event.outcome);
}

/**
 * The few words of an event's row: its input, and the change that matters most, or ''. For example,
 * `receives AppendEntries from n1` and `commits 5`. A reply that changes nothing shows its own fields.
 */
export function rowText(run: RunData, event: EventData): readonly [what: string, result: string] {
  const { what, subject, labels, note, node } = event;
  const result = labels.find((label) => label.node === node)?.text ?? '';
  const message = run.messages[event.message];
  if (message === undefined || run.test !== undefined)
    return [what, what.includes(result) ? '' : result];
  const name = /^[A-Z]\w*/.exec(subject)?.[0] ?? message.kind;
  if (note !== null) return [describeInput(event, name, note), ''];
  return [describeInput(event, result === '' && message.isReply ? subject : name), result];
}

/** `raft.ts:120`. */
export function locationText({ file, line }: SourceLocation): string {
  return `${file}:${line}`;
}

/** Describes the delivery outcome of a message. */
export function deliveryText(run: RunData, message: MessageData): string {
  const { arrivals, outcome, overtaken } = message;
  const words: string[] = [];
  switch (outcome) {
    case 'lost':
      words.push('lost by the network');
      break;
    case 'cut':
      words.push('cut off by a partition');
      break;
    case 'held-back':
      words.push('held back by the adversary until the end');
      break;
    case 'in-flight':
      words.push('still in flight when the run ended');
      break;
    case 'discarded':
      words.push(`arrived but was discarded in ${eventsText(arrivals)}`);
      break;
    case 'delivered':
      words.push(arrivals.length === 0 ? 'arrived' : `arrived in ${eventsText(arrivals)}`);
  }
  const note = arrivals.map((number) => run.event(number).note).find((each) => each !== null);
  if (note !== undefined) words.push(note);
  if (overtaken) words.push('overtaken by a later one');
  if (arrivals.length > 1) words.push('duplicated');
  return words.join(', ');
}

function eventsText(numbers: readonly number[]): string {
  return numbers.map((number) => `#${number}`).join(' and ');
}

/** Returns `value`, or `?` if the adapter hides the field, which then has only a placeholder. */
export function unlessHidden(
  { hidden }: { readonly hidden?: readonly string[] | undefined },
  field: string,
  value: string | number,
): string | number {
  return hidden?.includes(field) === true ? '?' : value;
}
