/**
 * The transitions of one register, reduced to what its history can tell apart.
 *
 * A value matters only if it is *observed*: a read returns it or a CAS compares with it. With
 * appends, so do the prefixes of observed strings. All other values behave alike and share a state,
 * so the n! orders of appends that nobody reads lead to one state instead of n!.
 */
import { textOf, type Operation } from '../model/operation.ts';
import type { RegisterInput } from '../model/register.ts';
import { IMPOSSIBLE, type Transitions } from './transitions.ts';

const Kind = {
  Read: 0,
  Write: 1,
  Append: 2,
  /** A CAS that succeeded, was refused, or has no known output. */
  Swap: 3,
  Refusal: 4,
  Attempt: 5,
  /** A read without an output. */
  Nothing: 6,
  /** An operation with an output that no state explains. */
  Invalid: 7,
} as const;

/** Any value that is not observed, and does not become so by appending. */
const UNOBSERVED = 0;
/** With appends: any unobserved value that is not a string. An append treats it as empty. */
const UNOBSERVED_EMPTY = 1;

const STATE_BYTES = 80;

export class RegisterTransitions implements Transitions {
  readonly initial: number;
  bytes = 0;
  readonly isHopeless: boolean;
  private readonly kinds: Uint8Array;
  /** The state that a read returns or a CAS compares with. */
  private readonly required: Int32Array;
  /** The state that a write or a CAS sets; IMPOSSIBLE for other operations. */
  private readonly written: Int32Array;
  /** The text of each append. */
  private readonly suffixes: readonly string[];
  private readonly hasAppends: boolean;
  private readonly hasRefusals: boolean;
  /** The states of observed values, except for strings if there are appends. */
  private readonly primitives = new Map<unknown, number>();
  private readonly collections = new Map<string, number>();
  /** With appends: the observed strings, sorted, so that those with one prefix are adjacent. */
  private readonly strings: readonly string[];
  /**
   * The state of a string is the prefix, of `lengths[state]` characters, of the strings from
   * `lows[state]` up to `highs[state]`. The length of other states is -1.
   */
  private readonly lows = [0, 0];
  private readonly highs = [0, 0];
  private readonly lengths = [-1, -1];
  private readonly prefixes = new Map<number, number>();
  /** The state of the empty string. */
  private readonly empty: number;

  constructor(initial: unknown, history: readonly Operation[]) {
    const operations = history as readonly Operation<RegisterInput>[];
    const kinds = new Uint8Array(operations.length);
    operations.forEach((operation, i) => (kinds[i] = kindOf(operation)));
    this.kinds = kinds;
    this.hasAppends = kinds.includes(Kind.Append);
    this.hasRefusals = kinds.includes(Kind.Refusal);
    const strings: string[] = [];
    for (const { input, output } of operations) {
      if (input.f !== 'read' && input.f !== 'cas') continue;
      const value = input.f === 'read' ? output : input.from;
      if (this.hasAppends && typeof value === 'string') strings.push(value);
      else this.observe(value);
    }
    this.strings = strings.sort();
    this.empty = this.prefixState(0, strings.length, 0);
    this.initial = this.stateOf(initial);
    this.required = new Int32Array(operations.length);
    this.written = new Int32Array(operations.length).fill(IMPOSSIBLE);
    this.suffixes = operations.map(({ input, output }, i) => {
      if (input.f === 'read') this.required[i] = this.stateOf(output);
      else if (input.f === 'write') this.written[i] = this.stateOf(input.value);
      else if (input.f === 'cas') {
        this.required[i] = this.stateOf(input.from);
        if (output !== false) this.written[i] = this.stateOf(input.to);
      }
      return input.f === 'append' ? suffixOf(input.value) : '';
    });
    const reachable = new Set(this.written).add(this.initial);
    this.isHopeless =
      !this.hasAppends &&
      this.required.some((state, i) => this.observes(i) && !reachable.has(state));
  }

  after(state: number, operation: number): number {
    const isHeld = state === this.required[operation];
    switch (this.kinds[operation]) {
      case Kind.Read:
        return isHeld ? state : IMPOSSIBLE;
      case Kind.Write:
        return this.written[operation]!;
      case Kind.Append:
        return this.extend(state, this.suffixes[operation]!);
      case Kind.Swap:
        return isHeld ? this.written[operation]! : IMPOSSIBLE;
      case Kind.Refusal:
        return isHeld ? IMPOSSIBLE : state;
      case Kind.Attempt:
        return isHeld ? this.written[operation]! : state;
      case Kind.Nothing:
        return state;
      default:
        return IMPOSSIBLE;
    }
  }

  groupName(operation: number): string | null {
    const kind = this.kinds[operation];
    if (kind === Kind.Append) return `+${this.suffixes[operation]}`;
    const written = this.written[operation]!;
    if (written === IMPOSSIBLE || !this.isObservable(written)) return null;
    return kind === Kind.Write ? `=${written}` : `${this.required[operation]}>${written}`;
  }

  overwrites(operation: number): boolean {
    return this.kinds[operation] === Kind.Write;
  }

  isObservable(state: number): boolean {
    // A refused CAS is explained by any value but one.
    return state !== UNOBSERVED || this.hasRefusals;
  }

  observes(operation: number): boolean {
    const kind = this.kinds[operation];
    return kind === Kind.Read || kind === Kind.Swap;
  }

  leadsTo(state: number, observer: number): boolean {
    const target = this.required[observer]!;
    if (state === target) return true;
    const { lows, highs, lengths } = this;
    if (state === UNOBSERVED || lengths[target]! < 0) return false;
    if (lengths[state]! < 0) return true;
    const low = lows[target]!;
    return lengths[state]! < lengths[target]! && lows[state]! <= low && low < highs[state]!;
  }

  isSource(operation: number, observer: number): boolean {
    const written = this.written[operation]!;
    return written !== IMPOSSIBLE && operation !== observer && this.leadsTo(written, observer);
  }

  private observe(value: unknown): void {
    if (typeof value === 'object' && value !== null) {
      const text = textOf(value);
      if (!this.collections.has(text)) this.collections.set(text, this.newState(0, 0, -1));
    } else if (!this.primitives.has(value)) this.primitives.set(value, this.newState(0, 0, -1));
  }

  private stateOf(value: unknown): number {
    if (this.hasAppends && typeof value === 'string') return this.extend(this.empty, value);
    const state =
      typeof value === 'object' && value !== null
        ? this.collections.get(textOf(value))
        : this.primitives.get(value);
    return state ?? (this.hasAppends ? UNOBSERVED_EMPTY : UNOBSERVED);
  }

  /** Returns the state after appending `suffix`. */
  private extend(state: number, suffix: string): number {
    if (state === UNOBSERVED) return state;
    const prefix = this.lengths[state]! < 0 ? this.empty : state;
    const start = this.lengths[prefix]!;
    const high = this.highs[prefix]!;
    const low = this.bisect(this.lows[prefix]!, high, start, suffix, false);
    const end = this.bisect(low, high, start, suffix, true);
    return this.prefixState(low, end, start + suffix.length);
  }

  /** The first string whose text at `start` is not before `text`, or with `isAfter`, is after it. */
  private bisect(from: number, to: number, start: number, text: string, isAfter: boolean): number {
    let low = from;
    let high = to;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const found = this.strings[middle]!.slice(start, start + text.length);
      if (isAfter ? found <= text : found < text) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  private prefixState(low: number, high: number, length: number): number {
    if (low === high) return UNOBSERVED;
    const key = length * this.strings.length + low;
    let state = this.prefixes.get(key);
    if (state === undefined) {
      state = this.newState(low, high, length);
      this.prefixes.set(key, state);
      this.bytes += STATE_BYTES;
    }
    return state;
  }

  private newState(low: number, high: number, length: number): number {
    this.lows.push(low);
    this.highs.push(high);
    return this.lengths.push(length) - 1;
  }
}

/** `register` also accepts a number from a JavaScript caller. */
function suffixOf(value: string | number): string {
  return String(value);
}

function kindOf({ input, output }: Operation<RegisterInput>): number {
  if (input.f === 'read') return output === undefined ? Kind.Nothing : Kind.Read;
  if (input.f === 'cas') {
    if (output === undefined) return Kind.Attempt;
    return output === true ? Kind.Swap : output === false ? Kind.Refusal : Kind.Invalid;
  }
  if (output !== undefined && output !== null) return Kind.Invalid;
  return input.f === 'write' ? Kind.Write : Kind.Append;
}
