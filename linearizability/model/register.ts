/** Models of registers and of a key/value store. */
import { isSame, textOf, type Model } from './operation.ts';
import { checkByZones } from './zones.ts';
import { answerText, readingsOf } from '../../lib/values/hidden-content.ts';
import { isObject } from '../../lib/values/values.ts';

/** An operation on a register. Omit `key` if there is only one register. */
export type RegisterInput = { readonly key?: unknown } & (
  | { readonly f: 'read' }
  | { readonly f: 'write'; readonly value: unknown }
  /** Appends text to the current value. */
  | { readonly f: 'append'; readonly value: string }
  /** Writes `to` if the register holds `from`. The output says whether it did. */
  | { readonly f: 'cas'; readonly from: unknown; readonly to: unknown }
);

/** One register per key, each initially null. `{ ...register, initial: 0 }` starts them at 0. */
export const register: Model<unknown, RegisterInput> = {
  name: 'register',
  initial: null,
  apply(state, input) {
    switch (input.f) {
      case 'read':
        return [state, state];
      case 'write':
        return [input.value, null];
      case 'append':
        return [`${textIn(state)}${input.value}`, null];
      case 'cas': {
        const isHeld = isSame(state, input.from);
        return [isHeld ? input.to : state, isHeld];
      }
    }
  },
  part: ({ key }) =>
    key === undefined ? '' : isObject(key) ? textOf(key) + readingsOf(key).join() : textOf(key),
  changes: ({ f }, output) => f !== 'read' && !(f === 'cas' && output === false),
  values(input, output) {
    switch (input.f) {
      case 'read':
        return output === undefined ? [] : [output];
      case 'write':
        return [input.value];
      case 'append':
        return [input.value];
      case 'cas':
        // A failed CAS implies that the register held some other value, which could be any.
        return output === false ? null : [input.from, input.to];
    }
  },
  contains: (value, part) =>
    typeof value === 'string' && typeof part === 'string' && value.includes(part),
  judge(this: Model | undefined, operations) {
    // A derived model with its own `apply`, such as `store`, has states that are not values.
    return checkByZones(operations, this !== undefined && isRegister(this) ? this.initial : null);
  },
  describe: (input, output) => describeRegisterCall(input, output, valueText),
};

/** Whether a model behaves as `register` does, from any initial value. */
export function isRegister(model: Model): boolean {
  return model.apply === register.apply && model.nextStates === undefined;
}

/** Formats an operation, such as `write "x" 3`. `text` formats its key and values. */
export function describeRegisterCall(
  input: RegisterInput,
  output: unknown,
  text: (value: unknown) => string,
): string {
  const place = input.key === undefined ? '' : ` ${text(input.key)}`;
  // A faulty server may give any answer to anything.
  const shown = output === undefined ? ', never answered' : ` -> ${text(output)}`;
  const answer = output === null ? '' : shown;
  switch (input.f) {
    case 'read':
      return `read${place}${shown}`;
    case 'write':
      return `write${place} ${text(input.value)}${answer}`;
    case 'append':
      return `append${place} ${text(input.value)}${answer}`;
    case 'cas': {
      const outcome = output === true ? '' : output === false ? ' -> refused' : shown;
      return `cas${place} ${text(input.from)} to ${text(input.to)}${outcome}`;
    }
  }
}

function textIn(state: unknown): string {
  return typeof state === 'string' ? state : '';
}

function valueText(value: unknown): string {
  return value === null ? 'nothing' : answerText(value);
}

export type Store = Readonly<Record<string, unknown>>;

/** A key/value store: all registers in one state. Every key is initially null. */
export const store: Model<Store, RegisterInput> = {
  ...register,
  name: 'key/value store',
  initial: {},
  apply(values, input) {
    const key = String(input.key);
    const before = values[key] ?? null;
    const [after, output] = register.apply(before, input);
    if (after === before) return [values, output];
    if (!Object.hasOwn(values, key)) return [{ ...values, [key]: after }, output];
    // Assignment is much faster than an object literal with a computed key.
    const next = { ...values };
    next[key] = after;
    return [next, output];
  },
};
