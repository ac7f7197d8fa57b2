/** Turns the calls of a file into the operations of a model. Rejects models that are not supported. */
import type { Step, Transaction } from '../model/multi-register.ts';
import { isSame, textOf, type Operation } from '../model/operation.ts';
import type { RegisterInput } from '../model/register.ts';
import { briefValue, isWrapped, nameOf } from '../model/values.ts';
import type { Call, Calls } from './calls.ts';
import { isPair, isStep, type KeyLayout } from './keys.ts';
import type { Source } from './source.ts';

export type ModelOperations =
  | { readonly model: 'register'; readonly operations: readonly Operation<RegisterInput>[] }
  | { readonly model: 'multi-register'; readonly operations: readonly Operation<Transaction>[] };

/** The models of Jepsen's usual workloads, by the functions that give them away. */
const OTHER_MODELS: readonly (readonly [model: string, functions: readonly string[]])[] = [
  ['mutex', ['acquire', 'release', 'lock', 'unlock']],
  ['queue', ['enqueue', 'dequeue', 'drain', 'send', 'poll']],
  ['stack', ['push', 'pop']],
  ['set or counter', ['add', 'remove']],
  ['counter', ['inc', 'incr', 'increment', 'dec', 'decr', 'decrement']],
  ['bank', ['transfer']],
  ['unique-ids', ['generate']],
  ['log', ['propose']],
];

const OTHER_MODEL_HINT =
  "Only registers are supported. For another model, call check() from 'raft-sim/linearizability'.";

/** A call whose key has been separated from its values. */
type KeyedCall = Readonly<Call>;

/** Omits failed operations, which had no effect. Throws RaftSimError E_SCHEMA. */
export function operationsOf(source: Source, calls: Calls, keys: KeyLayout): ModelOperations {
  return new Interpreter(source, calls, keys).operations();
}

class Interpreter {
  private readonly source: Source;
  private readonly calls: Calls;
  private readonly keys: KeyLayout;

  constructor(source: Source, calls: Calls, keys: KeyLayout) {
    this.source = source;
    this.calls = calls;
    this.keys = keys;
  }

  operations(): ModelOperations {
    const calls = this.calls.all.filter(({ outcome }) => outcome !== 'fail');
    const isTransactional =
      calls.some(({ f }) => f === 'txn') ||
      (calls.some(({ f }) => f === 'read') && calls.every((call) => hasSteps(this.withKey(call))));
    if (isTransactional) {
      const operations = calls.map((call) => this.transaction(this.withKey(call)));
      return { model: 'multi-register', operations };
    }
    const operations = calls.map((call) => this.registerOperation(this.withKey(call)));
    this.checkAppends(operations);
    return { model: 'register', operations };
  }

  private withKey(call: Call): KeyedCall {
    if (this.keys === 'field') return call;
    if (this.keys === 'none') return call.key === undefined ? call : { ...call, key: undefined };
    const { f, value, result, outcome } = call;
    const isRead = f === 'read';
    // A read that names its key only in its answer constrains nothing without one.
    if (isRead && (value ?? null) === null && outcome !== 'ok') return call;
    const asked = isRead ? (value ?? result) : value;
    if (!isPair(asked)) throw this.reject(call.began, briefValue(asked), 'a pair of key and value');
    const [key] = asked;
    if (isPair(result) && isSame(result[0], key)) {
      return { ...call, key, value: asked[1], result: result[1] };
    }
    if (outcome === 'ok' && (isRead || !isAcknowledgement(result))) {
      const expected = `a pair with the key ${briefValue(key)}, as at ${this.calls.placeOf(call)}`;
      throw this.reject(call.ended, briefValue(result), expected);
    }
    return { ...call, key, value: asked[1], result: undefined };
  }

  private registerOperation(call: KeyedCall): Operation<RegisterInput> {
    const { f, key, value, result } = call;
    const input = this.registerInput(call);
    if (f !== 'read' && !isAcknowledgement(result) && !isSame(result, value)) {
      const expected = `${briefValue(value)}, as in the ${f} from ${this.calls.placeOf(call)}`;
      const hint = f === 'cas' ? 'A CAS that did not take effect ends with the type fail.' : '';
      throw this.reject(call.ended, `the value ${briefValue(result)}`, expected, hint);
    }
    const output = f === 'read' ? (result ?? null) : f === 'cas' ? true : null;
    return operation(call, key === undefined ? input : { key, ...input }, output);
  }

  private registerInput({ f, value, began }: KeyedCall): RegisterInput {
    if (f === 'read') return { f };
    if (f !== 'write' && f !== 'append' && f !== 'cas') throw this.unsupported(began, f);
    if (value === undefined) throw this.reject(began, `${f} without a value`, 'the field value');
    if (f === 'write') return { f, value };
    if (f === 'cas') {
      if (isPair(value)) return { f, from: value[0], to: value[1] };
      throw this.reject(began, briefValue(value), 'the old value and the new one');
    }
    if (typeof value === 'string' || typeof value === 'number') return { f, value: String(value) };
    if (isWrapped(value) && '$number' in value) return { f, value: value.$number };
    throw this.otherModel(began, `an append of ${briefValue(value)}`, 'list-append');
  }

  /** An append extends a string, so its register must not hold anything else. */
  private checkAppends(operations: readonly Operation<RegisterInput>[]): void {
    const appends = new Map<string, number>();
    for (const { input, began } of operations) {
      if (input.f === 'append') appends.set(textOf(input.key), began);
    }
    if (appends.size === 0) return;
    for (const { input, output, began, ended } of operations) {
      const value = input.f === 'read' ? output : input.f === 'cas' ? input.to : input.value;
      if (typeof value === 'string' || (value ?? null) === null) continue;
      const append = appends.get(textOf(input.key));
      if (append === undefined) continue;
      const event = input.f === 'read' ? ended : began;
      const place = this.source.place(this.calls.offsets[append]!);
      const found = `${briefValue(value)} in a register with an append at ${place}`;
      throw Array.isArray(value)
        ? this.otherModel(event, found, 'list-append')
        : this.reject(event, found, 'a string');
    }
  }

  private transaction(call: KeyedCall): Operation<Transaction> {
    const { key, value, result, began, ended } = call;
    const asked = this.stepsOf(value, began);
    const steps = asked.map((step): Step =>
      step.f === 'read' ? { f: 'read', register: step.register } : step,
    );
    const input: Transaction = key === undefined ? { f: 'txn', steps } : { f: 'txn', key, steps };
    if (call.outcome !== 'ok') return operation(call, input, undefined);
    const isBlind = steps.every(({ f }) => f === 'write');
    const answered = isBlind && isAcknowledgement(result) ? asked : this.stepsOf(result, ended);
    const isAsAsked =
      answered.length === asked.length &&
      answered.every((step, i) =>
        isSame(step.f === 'read' ? { ...step, value: asked[i]!.value } : step, asked[i]),
      );
    if (!isAsAsked) {
      const expected = `the steps of the transaction from ${this.calls.placeOf(call)}`;
      throw this.reject(ended, briefValue(result), expected);
    }
    return operation(
      call,
      input,
      answered.filter(({ f }) => f === 'read').map((step) => step.value),
    );
  }

  private stepsOf(value: unknown, event: number): readonly (Step & { readonly value: unknown })[] {
    if (!Array.isArray(value) || !value.every(isStep)) {
      const expected = 'a transaction such as [[:read :x nil] [:write :y 2]]';
      throw this.reject(event, briefValue(value), expected, OTHER_MODEL_HINT);
    }
    return value.map(([f, register, content]) => {
      const name = nameOf(f)!;
      if (name === 'append')
        throw this.otherModel(event, 'a transaction that appends', 'list-append');
      return { f: name.startsWith('r') ? 'read' : 'write', register, value: content };
    });
  }

  private unsupported(event: number, f: string): Error {
    const [model] = OTHER_MODELS.find(([, functions]) => functions.includes(f)) ?? [];
    if (model !== undefined) return this.otherModel(event, briefValue(f), model);
    return this.reject(event, briefValue(f), 'read, write, append, cas or txn', OTHER_MODEL_HINT);
  }

  private otherModel(event: number, found: string, model: string): Error {
    const expected = 'an operation on a register';
    return this.reject(event, `${found} (the ${model} model)`, expected, OTHER_MODEL_HINT);
  }

  private reject(event: number, found: string, expected: string, hint = ''): Error {
    return this.source.error('E_SCHEMA', this.calls.offsets[event]!, found, expected, hint);
  }
}

function hasSteps({ value }: KeyedCall): boolean {
  return Array.isArray(value) && value.length > 0 && value.every(isStep);
}

/** Whether the value of a completion says no more than that the operation succeeded. */
function isAcknowledgement(result: unknown): boolean {
  return (result ?? true) === true || result === '' || nameOf(result)?.toLowerCase() === 'ok';
}

function operation<I>(call: KeyedCall, input: I, output: unknown): Operation<I> {
  const { process, began, ended, outcome } = call;
  return outcome === 'ok'
    ? { process, input, output, began, ended }
    : { process, input, output: undefined, began, ended: Infinity };
}
