/** Registers, one for each key: what most histories of key/value stores are about. */
import type { Model } from './operation.ts';
import { judgeByZones } from './zones.ts';

/** `key` left out: there is one register. */
export type RegisterInput = { readonly key?: unknown } & (
  | { readonly f: 'read' }
  | { readonly f: 'write'; readonly value: unknown }
  /** Puts text behind what is there. */
  | { readonly f: 'append'; readonly value: string }
  /** Writes `to` if the register holds `from`. Its answer says whether it did. */
  | { readonly f: 'cas'; readonly from: unknown; readonly to: unknown }
);

/** Registers that hold null at first. */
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
        const isHeld = same(state, input.from);
        return [isHeld ? input.to : state, isHeld];
      }
    }
  },
  part: ({ key }) => (key === undefined ? '' : JSON.stringify(key)),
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
        // One that was refused says that the register held anything else.
        return output === false ? null : [input.from, input.to];
    }
  },
  contains: (value, part) =>
    typeof value === 'string' && typeof part === 'string' && value.includes(part),
  judge: (operations) => judgeByZones(operations, null),
  describe(input, output) {
    const place = input.key === undefined ? '' : ` ${text(input.key)}`;
    // A faulty server may give any answer to anything.
    const told = output === undefined ? ', never answered' : ` -> ${text(output)}`;
    const answer = output === null ? '' : told;
    switch (input.f) {
      case 'read':
        return `read${place}${told}`;
      case 'write':
        return `write${place} ${text(input.value)}${answer}`;
      case 'append':
        return `append${place} ${text(input.value)}${answer}`;
      case 'cas': {
        const outcome = output === true ? '' : output === false ? ' -> refused' : told;
        return `cas${place} ${text(input.from)} to ${text(input.to)}${outcome}`;
      }
    }
  },
};

function textIn(state: unknown): string {
  return typeof state === 'string' ? state : '';
}

function same(a: unknown, b: unknown): boolean {
  return a === b || JSON.stringify(a) === JSON.stringify(b);
}

function text(value: unknown): string {
  return value === null ? 'nothing' : JSON.stringify(value);
}
