/**
 * Exports the client history in Jepsen's terms (`invoke`, `ok`, `fail`, `info`), one JSON text per
 * line. Keys and values match its EDN histories, and times are in nanoseconds.
 */
import type { Operation as Answered } from '../../contract/index.ts';
import { NONE } from '../../contract/peer.ts';
import { jsonText } from '../../lib/errors.ts';
import { isMap, isSet } from '../../lib/values/values.ts';
import type { RegisterInput } from '../../linearizability/model/register.ts';
import {
  windowOf,
  type AnyRecording,
  type ExportFormat,
  type ExportOptions,
} from './format/options.ts';
import { plainOf } from './format/plain.ts';
import { operationsOf, type Operation, type OperationEnd } from './operations.ts';

export const history: ExportFormat = {
  name: 'history',
  description: "the clients' operations as a Jepsen history, in JSON Lines",
  extension: 'jsonl',
  print: printHistory,
};

interface Entry {
  readonly at: number;
  readonly operation: Operation;
  readonly type: 'invoke' | Operation['end'];
}

/**
 * Exports the operations that begin in the window, after the earlier writes that they may observe.
 * An operation that ends after the window has an unknown outcome. The window of a linearizable
 * history is therefore linearizable. Throws RaftSimError E_USAGE if the window is invalid.
 */
export function printHistory(recording: AnyRecording, options: ExportOptions = {}): string {
  const { from, end } = windowOf(recording, options);
  const { events, result } = recording;
  const calls = new Calls(recording);
  const begun = operationsOf(recording)
    .filter((operation) => operation.from < end)
    .map((each): Operation =>
      each.to < end || each.end === 'fail' ? each : { ...each, end: 'info', to: end, server: NONE },
    );
  const inside = begun.filter((operation) => operation.from >= from);
  const earlier = inside.length === 0 ? [] : begun.filter((operation) => operation.from < from);
  const entries = [...observableWrites(earlier, calls, from), ...inside]
    .flatMap((operation): Entry[] => [
      { at: operation.from, operation, type: 'invoke' },
      { at: operation.to, operation, type: operation.end },
    ])
    // The sort is stable, so an operation that is rejected at once still ends after it begins.
    .sort((a, b) => a.at - b.at);
  const successors = new Map<number, number>();
  let newest = entries.reduce((most, { operation }) => Math.max(most, operation.process), 0);
  const lines = entries.map(({ at, operation, type: step }, index) => {
    const { text, server, index: place } = operation;
    const process = successors.get(operation.process) ?? operation.process;
    const { type, ...call } = calls.describe(operation, step);
    // As in Jepsen, a process with an indeterminate operation is replaced by a new process.
    if (type === 'info' && step === 'ok') successors.set(operation.process, ++newest);
    return jsonText({
      index,
      type,
      process,
      ...(JSON.parse(JSON.stringify(call, withMarkers)) as object),
      command: text,
      time: (events[at]?.timeUs ?? result.simulatedUs) * 1_000,
      event: at,
      ...(step !== 'invoke' && server !== NONE ? { node: `n${server}` } : {}),
      ...(type === 'ok' && operation.call === undefined ? { log: place } : {}),
    });
  });
  return lines.map((line) => `${line}\n`).join('');
}

/** Encodes what JSON would lose, such as `{"#set":[1]}`. */
function withMarkers(_key: string, part: unknown): unknown {
  const isLost = typeof part === 'number' ? !Number.isFinite(part) : typeof part === 'bigint';
  return isLost || isMap(part) || isSet(part) ? plainOf(part) : part;
}

/** Returns those of `earlier` that may affect the value of a key from event `from` on. */
function observableWrites(earlier: readonly Operation[], calls: Calls, from: number): Operation[] {
  const byKey = new Map<unknown, (Call & { readonly operation: Operation })[]>();
  for (const operation of earlier) {
    const call = calls.describe(operation, operation.end);
    if (call.key === undefined || call.f === 'read' || call.type === 'fail') continue;
    byKey.getOrInsert(call.key, []).push({ ...call, operation });
  }
  const kept = [...byKey.values()].flatMap((writes) => {
    const swaps = writes.filter(({ f, type }) => f === 'cas' && type === 'ok');
    // A write hides what ended before it began, unless a concurrent CAS depends on that.
    const last = writes.findLast(
      ({ f, type, operation }) =>
        f === 'write' &&
        type === 'ok' &&
        operation.to < from &&
        swaps.every(
          (swap) => swap.operation.to < operation.from || swap.operation.from > operation.to,
        ),
    );
    const start = last?.operation.from ?? 0;
    return writes.filter(({ type, operation }) => type === 'info' || operation.to >= start);
  });
  return kept.map(({ operation }) => operation).sort((a, b) => a.number - b.number);
}

/**
 * A call or its completion. `f`, `key` and `value` are the register fields that Jepsen's checkers
 * and `check-history` read.
 */
export interface Call {
  readonly type: 'invoke' | OperationEnd;
  readonly f: string;
  readonly key?: unknown;
  readonly value: unknown;
}

/**
 * Describes the beginning or end of an operation. If the peer has no service, the value is the
 * command or read itself.
 */
export class Calls {
  private readonly recording: AnyRecording;
  /** Keyed by the name of the command or read. */
  private readonly answered: ReadonlyMap<string, Answered>;

  constructor(recording: AnyRecording) {
    this.recording = recording;
    const ledger = recording.canResume ? recording.worldAt(recording.length).ledger : null;
    const operations = ledger?.history?.operations ?? [];
    this.answered = new Map(operations.map((each) => [each.process, each]));
  }

  describe(operation: Operation, step: Call['type']): Call {
    const { does, text, call } = operation;
    if (call !== undefined) return callOf(call.input, step, step === 'ok' ? call.output : null);
    const answered = this.answered.get(text);
    if (answered === undefined) return { type: step, f: does, value: text };
    const output = does === 'read' ? this.readBy(operation) : answered.output;
    // The server no longer knows the result, so the outcome is indeterminate.
    const type = step === 'ok' && output === undefined ? 'info' : step;
    return callOf(answered.input, type, type === 'ok' ? output : null);
  }

  /** Takes the reply from the event, because a retry of the same read may see a later state. */
  private readBy({ text, to }: Operation): unknown {
    for (const aside of this.recording.events[to]?.asides ?? []) {
      if (aside.kind === 'read' && aside.id === text) return aside.reply;
    }
    return undefined;
  }
}

function callOf(input: unknown, type: Call['type'], output: unknown): Call {
  if (!isRegisterInput(input)) return { type, f: 'call', value: output ?? input };
  const { f, key } = input;
  // A history has no deletions. A key without a value reads as nil.
  if ((f as string) === 'delete') return { type, f: 'write', key, value: null };
  switch (input.f) {
    case 'read':
      return { type, f, key, value: output };
    case 'cas':
      return { type: output === false ? 'fail' : type, f, key, value: [input.from, input.to] };
    default:
      return { type, f, key, value: input.value };
  }
}

function isRegisterInput(input: unknown): input is RegisterInput {
  return typeof input === 'object' && input !== null && 'f' in input && 'key' in input;
}
