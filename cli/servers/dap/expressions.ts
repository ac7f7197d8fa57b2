/** What watches, hovers and log messages may name. */
import { factsOf, vocabularyOf } from '../../../debugger/event-facts.ts';
import { fieldIn, refuse } from '../../../debugger/stepper/command.ts';
import { valueAt } from '../../../record/paths.ts';
import { parsePredicate } from '../../../record/predicates/predicate.ts';
import type { Recording } from '../../../record/recording.ts';
import { serverAt } from '../../../record/server.ts';
import { childrenOf, DEPTH_LIMIT, isLog } from '../../../sim/node/values.ts';
import type { Frame } from './debuggee.ts';

/** A server or a field of it. */
export const FIELD = /^n[0-9]+(?:\.\w+)*$/;

/** The value of a variable of the code, a field of a server, a message or a predicate. Throws RaftSimError E_USAGE. */
export function valueOf(
  recording: Recording,
  { position, line }: Omit<Frame, 'node'>,
  text: string,
): unknown {
  const parts = text.split('.');
  if (/^[\w$.]+$/.test(text) && Object.hasOwn(line?.locals ?? {}, parts[0]!))
    return valueAt(line!.locals, parts);
  if (FIELD.test(text)) {
    const { node, path } = fieldIn('evaluate', text, recording.size);
    return valueAt(serverAt(recording, node, position), path);
  }
  if (/^m[0-9]+$/.test(text)) return recording.messages[Number(text.slice(1))]?.message;
  const predicate = parsePredicate(text, vocabularyOf(recording), 'evaluate');
  if (position === recording.length) refuse('evaluate', 'the end of the run', 'an event to test');
  return predicate.matches(factsOf(recording, position));
}

/** A value of any make as JSON can hold it, for the clipboard. */
export function plainOf(value: unknown, within: readonly unknown[] = []): unknown {
  if (typeof value !== 'object' || value === null)
    return typeof value === 'bigint' ? String(value) : (value ?? null);
  if (within.length === DEPTH_LIMIT || within.includes(value)) return '...';
  const plain = (child: unknown): unknown => plainOf(child, [...within, value]);
  if (Array.isArray(value)) return value.map(plain);
  if (!isLog(value))
    return Object.fromEntries(childrenOf(value).map(([name, child]) => [name, plain(child)]));
  const { snapshotIndex, snapshotTerm, lastIndex } = value;
  const entries = Array.from({ length: lastIndex - snapshotIndex }, (_, i) =>
    plain(value.entryAt(snapshotIndex + 1 + i)),
  );
  return { snapshotIndex, snapshotTerm, entries };
}
