/** Prints a single thing for the showing commands: a field, a message, the origin of a value, a causal past. */
import type { PeerId, PeerMessage } from '../../contract/peer.ts';
import type { Path } from '../../record/paths.ts';
import { fatesOf } from '../../record/message-fate.ts';
import { placeAt, serverAt } from '../../record/server.ts';
import { isLog, textOf } from '../../sim/node/values.ts';
import { sentenceOf } from '../../record/format/events.ts';
import { originOf } from '../why.ts';
import { fieldIn, fitted, messageIn, refuse, type Stepping } from './command.ts';
import { eventLine } from './event-line.ts';
import { COLUMNS } from '../../lib/wrap.ts';
import { describeCause, printSides } from '../../record/cause/card.ts';
import { conflictOf } from '../../record/cause/conflict.ts';

/** The number of log entries listed. */
const LISTED = 30;
/** The number of causes printed in a chain. */
const CHAIN = 12;
/** The number of events printed of a past or a future. */
const REACH = 16;

export function printField<S, M extends PeerMessage>(
  { session, io }: Stepping<S, M>,
  args: readonly string[],
): void {
  const { recording, position } = session;
  const { node, path } = fieldIn('print', args[0], recording.size);
  const value = placeAt(recording, node, position, path);
  if (value === undefined) {
    const fields = Object.keys(serverAt(recording, node, position)).join(', ');
    refuse('print', `'${args[0]}'`, `a field: ${fields} or one below`);
  }
  if (isLog(value)) {
    io.out(`n${node}.${path.join('.')}: ${textOf(value)}`);
    const first = Math.max(value.snapshotIndex + 1, value.lastIndex - LISTED + 1);
    for (let index = first; index <= value.lastIndex; index++) {
      io.out(`  ${String(index).padStart(6)}  ${textOf(value.entryAt(index))}`);
    }
    return;
  }
  if (typeof value !== 'object' || value === null) {
    io.out(`n${node}.${path.join('.')}: ${textOf(value, Infinity)}`);
    return;
  }
  for (const [key, child] of Object.entries(value)) {
    io.out(`n${node}.${[...path, key].join('.')}: ${textOf(child)}`);
  }
}

export function printMessage<S, M extends PeerMessage>(
  { session, io }: Stepping<S, M>,
  args: readonly string[],
): void {
  const { recording } = session;
  const number = messageIn('message', session, args[0]);
  const { from, to, says, sentIn, arrivals, message, kind, nth } = recording.messages[number]!;
  const { outcome, repeats, overtaken } = fatesOf(recording)[number]!;
  const more = [
    ...(repeats > 0 ? [`arrives ${repeats + 1} times`] : []),
    ...(overtaken ? ['overtaken by a later one'] : []),
  ];
  io.out(`m${number} n${from} -> n${to} ${says} (${kind} number ${nth} of this link)`);
  io.out(`  ${[outcome, ...more].join(', ')}`);
  io.out(`  sent ${sentIn < 0 ? 'at start-up' : `in #${sentIn}`}`);
  io.out(
    `  arrives ${arrivals.length === 0 ? 'never' : `in ${arrivals.map((at) => `#${at}`).join(', ')}`}`,
  );
  // The only place at a terminal where a long message can be read to its end.
  for (const [key, value] of Object.entries(message))
    io.out(`  ${key}: ${textOf(value, Infinity)}`);
}

export function printWhy<S, M extends PeerMessage>(
  { session, io }: Stepping<S, M>,
  args: readonly string[],
): void {
  const { recording } = session;
  const { node, path } = fieldIn('why', args[0], recording.size);
  if (path.length === 0)
    refuse('why', `'${args[0]}'`, 'a field of a server, such as n2.commitIndex');
  const { event, before, after, cause } = session.why(node, path);
  const name = `n${node}.${path.join('.')}`;
  if (event < 0) {
    if (after === null)
      refuse('why', `'${args[0]}'`, 'a field that the server has, or had, as print shows');
    io.out(`${name} has been ${after ?? 'nothing'} since the beginning`);
    printNext(session, io, node, path);
    return;
  }
  io.out(
    `${name}: ${before ?? 'nothing'} -> ${after ?? 'nothing'} in ${sentenceOf(recording, event)}`,
  );
  let next = cause;
  for (let i = 0; next >= 0 && i < CHAIN; i++) {
    io.out(`  because of ${sentenceOf(recording, next)}`);
    next = session.causality.causeOf(next);
  }
  if (next >= 0) io.out('  and so on');
  printNext(session, io, node, path);
}

/** Just before a violation one asks for what it will have done. */
function printNext<S, M extends PeerMessage>(
  { recording, position }: Stepping<S, M>['session'],
  io: Stepping<S, M>['io'],
  node: PeerId,
  path: Path,
): void {
  if (position >= recording.length) return;
  const { event, after } = originOf(recording, node, path, position + 1);
  if (event !== position) return;
  io.out(`  #${event}, which comes next, makes it ${after ?? 'nothing'}: 'next' executes it`);
}

export function printReach<S, M extends PeerMessage>(
  { session, io }: Stepping<S, M>,
  event: number,
  reach: readonly number[],
  direction: 'past' | 'future',
): void {
  const { recording } = session;
  const what = direction === 'past' ? 'could have led to' : 'could come from';
  const share = Math.round((100 * reach.length) / recording.length);
  io.out(`${reach.length} of ${recording.length} events (${share} %) ${what} #${event}`);
  const shown = direction === 'past' ? reach.slice(-REACH) : reach.slice(0, REACH);
  for (const number of shown)
    io.out(fitted(`   ${eventLine(recording, number, io.width)}`, io.width));
}

/** The two facts that cannot both be, and the step that led to them. */
export function printConflict<S, M extends PeerMessage>({ session, io }: Stepping<S, M>): void {
  const conflict = conflictOf(session.recording);
  if (conflict === null || session.recording.violation?.kind === 'liveness') return;
  for (const line of printSides(conflict, Math.min(io.width, COLUMNS) - 2)) io.out(`  ${line}`);
  const cause = describeCause(conflict);
  if (cause !== null) io.out(`  Cause: ${cause}`);
}
