/** The states that an object can be in, by number, and what each operation makes of them. */
import { textOf, type Model, type Operation } from '../model/operation.ts';

/** The operation could not have been answered so. */
export const IMPOSSIBLE = -1;

/** The number of the initial state. */
export const INITIAL = 0;

/** What a transition takes, and a state beside its text, roughly. */
const TRANSITION_BYTES = 50;
const STATE_BYTES = 150;

export class States {
  /** An estimate of the memory that all this takes. */
  bytes = 0;
  private readonly model: Model;
  private readonly operations: readonly Operation[];
  private readonly numbers = new Map<string, number>();
  private readonly states: unknown[] = [];
  /** By state and operation. */
  private readonly known = new Map<number, number>();

  constructor(model: Model, operations: readonly Operation[]) {
    this.model = model;
    this.operations = operations;
    this.numberOf(model.initial);
  }

  /** The state after an operation, if the answer is right. */
  after(state: number, operation: number): number {
    const key = state * this.operations.length + operation;
    let next = this.known.get(key);
    if (next === undefined) {
      next = this.compute(state, operation);
      this.known.set(key, next);
      this.bytes += TRANSITION_BYTES;
    }
    return next;
  }

  private compute(state: number, operation: number): number {
    const { input, output } = this.operations[operation]!;
    const [next, answer] = this.model.apply(this.states[state], input);
    const isRight = output === undefined || answer === output || textOf(answer) === textOf(output);
    return isRight ? this.numberOf(next) : IMPOSSIBLE;
  }

  private numberOf(state: unknown): number {
    const text = textOf(state);
    let number = this.numbers.get(text);
    if (number === undefined) {
      number = this.states.push(state) - 1;
      this.numbers.set(text, number);
      this.bytes += STATE_BYTES + 2 * text.length;
    }
    return number;
  }
}
