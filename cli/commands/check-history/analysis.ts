/** Checks a history file, shrinks its violation, and notes the assumptions that the verdict rests on. */
import { shellWord } from '../../../lib/node/shell.ts';
import {
  check,
  partsOf,
  type Limits,
  type Part,
  type Verdict,
} from '../../../linearizability/check.ts';
import { multiRegister, type Transaction } from '../../../linearizability/model/multi-register.ts';
import { isSame, type Model, type Operation } from '../../../linearizability/model/operation.ts';
import {
  describeRegisterCall,
  register,
  type RegisterInput,
} from '../../../linearizability/model/register.ts';
import { briefValue, formatValue } from '../../../linearizability/model/values.ts';
import type { HistoryFile } from '../../../linearizability/read/history-file.ts';
import { isPair } from '../../../linearizability/read/keys.ts';
import {
  firstOutOfTime,
  orderByTime,
  type Order,
  type Ordered,
} from '../../../linearizability/read/order.ts';
import { findReason, type Reason } from '../../../linearizability/reason.ts';
import { smallest, upTo } from '../../../linearizability/smallest.ts';
import { plural } from '../../output/format.ts';

export interface Settings {
  /** The first value of every register; undefined if the user named none, which means nil. */
  readonly initial: unknown;
  readonly order: Order | undefined;
  /** Whether the user said where the keys are. */
  readonly hasKeyLayout: boolean;
  readonly limits: Limits;
}

export interface Analysis {
  readonly file: HistoryFile;
  readonly initial: unknown;
  readonly verdict: Verdict;
  /** Null unless the history is not linearizable. */
  readonly finding: Finding | null;
  /** Sentences about what was skipped or assumed. */
  readonly notes: readonly string[];
}

/** A linearizability violation, shrunk to the operations that show it. */
export interface Finding extends Ordered {
  /** Describes operations without their key. */
  readonly model: Model;
  /** Undefined if there are no keys. */
  readonly key: unknown;
  readonly reason: Reason;
}

/** Throws RaftSimError E_SCHEMA if the order of the events is in doubt and decides the verdict. */
export function analyse(file: HistoryFile, settings: Settings): Analysis {
  const { source, calls } = file;
  const { order, limits, initial = null } = settings;
  const model = modelOf(file, initial);
  const byTime = (): Ordered => orderByTime<unknown>(source, calls, file.operations);
  const { operations, offsets } =
    order === 'time' ? byTime() : { operations: file.operations, offsets: calls.offsets };
  const verdict = check(model, operations, limits);
  const notes = notesOn(file);

  // Threads that log concurrently swap a few lines, which is harmless. Joined logs are not.
  const swapped = order === undefined ? firstOutOfTime(calls) : -1;
  if (swapped >= 0 && verdict.verdict !== 'unknown') {
    const other = check(model, byTime().operations, limits).verdict;
    const at = calls.offsets[swapped]!;
    const hint = 'Pass --order time or --order file to say which order is the real one.';
    if (other === 'unknown') notes.push(`The time goes backwards at ${source.place(at)}. ${hint}`);
    else if (other !== verdict.verdict) {
      const found = `a time that goes backwards, in a history that is linearizable only in the order of ${other === 'linearizable' ? 'its times' : 'the file'}`;
      throw source.error('E_SCHEMA', at, found, 'events in the order of their times', hint);
    }
  }
  if (verdict.verdict !== 'not-linearizable')
    return { file, initial, verdict, finding: null, notes };

  const { part } = verdict;
  const shrunk = smallest(model, part);
  const reason: Reason =
    file.model === 'register'
      ? findReason(shrunk as readonly Operation<RegisterInput>[], initial)
      : { code: 'no-order' };
  if (settings.initial === undefined) notes.push(...suggestInitial(file, part, shrunk, limits));
  if (!settings.hasKeyLayout) notes.push(...suggestKeys(file));
  notes.push(...noteMissingValues(file));
  const finding = { model, key: keyOf(part), operations: shrunk, offsets, reason };
  return { file, initial, verdict, finding, notes };
}

function modelOf(file: HistoryFile, initial: unknown): Model {
  if (file.model === 'multi-register') return multiRegister(initial, briefValue);
  return { ...register, initial, describe: describeWithoutKey };
}

function describeWithoutKey(input: RegisterInput, output: unknown): string {
  return describeRegisterCall({ ...input, key: undefined }, output, briefValue);
}

function keyOf({ operations }: Part): unknown {
  return (operations[0]!.input as RegisterInput | Transaction).key;
}

/** Returns the keys of the first `count` of the partitions called `names`. */
export function keysNamed(file: HistoryFile, names: readonly string[], count: number): unknown[] {
  const wanted = new Set(names.slice(0, count));
  const parts = partsOf(modelOf(file, null), file.operations);
  return parts.filter(({ name }) => name !== '' && wanted.has(name)).map(keyOf);
}

function notesOn({ calls, otherLines, operations }: HistoryFile): string[] {
  const notes: string[] = [];
  if (otherLines > 0) notes.push(`Skipped ${plural(otherLines, 'log line')} with other messages.`);
  if (calls.ignored > 0) {
    notes.push(`Skipped ${plural(calls.ignored, 'event')} of a nemesis or another non-client.`);
  }
  if (operations.every(({ output }) => output === undefined)) {
    notes.push('No operation succeeded, so this history says nothing about the system.');
  }
  return notes;
}

/** Suggests a first value that explains the partition up to the end of its counterexample. */
function suggestInitial(
  file: HistoryFile,
  part: Part,
  shrunk: readonly Operation[],
  limits: Limits,
): string[] {
  const end = shrunk.reduce(
    (last, { ended }) => (ended === Infinity ? last : Math.max(last, ended)),
    0,
  );
  const prefix = upTo(part.operations, end);
  const seen = [
    ...shrunk.slice(-3).flatMap(valuesSeenBy),
    ...prefix.flatMap(valuesSeenBy).slice(0, 3),
  ];
  const budget = { ...limits, steps: Math.min(limits.steps, 1_000_000) };
  const initial = seen.find(
    (value, i) =>
      value !== null &&
      seen.findIndex((other) => isSame(other, value)) === i &&
      formatValue(value).length <= 40 &&
      check(modelOf(file, value), prefix, budget).verdict === 'linearizable',
  );
  if (initial === undefined) return [];
  const text = formatValue(initial);
  return [
    `An initial value of ${text} would explain this. If it is right, pass --initial ${shellWord(text)}.`,
  ];
}

function valuesSeenBy({ input, output }: Operation): readonly unknown[] {
  const call = input as RegisterInput | Transaction;
  if (output === undefined) return [];
  if (call.f === 'txn') return output as readonly unknown[];
  return call.f === 'read' ? [output] : call.f === 'cas' ? [call.from] : [];
}

/** Reads that pass no key look like reads of one register, even if their answers start with one. */
function suggestKeys(file: HistoryFile): string[] {
  if (file.model !== 'register' || file.keys !== 'none') return [];
  const arePairs = file.operations.every(({ input, output }) => {
    if (input.f === 'read') return output === undefined || isPair(output);
    return isPair(input.f === 'cas' ? input.to : input.value);
  });
  return arePairs ? ['Every value is a pair. If it is a key and a value, pass --keys pairs.'] : [];
}

function noteMissingValues({ source, calls }: HistoryFile): string[] {
  const read = calls.all.find(
    ({ f, outcome, result }) => f === 'read' && outcome === 'ok' && result === undefined,
  );
  if (read === undefined) return [];
  const place = source.place(calls.offsets[read.ended]!);
  return [`A read that ends without the field value, as at ${place}, has read nil.`];
}
