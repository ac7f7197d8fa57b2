/** The model of several registers that transactions read and write atomically. */
import { textOf, type Model } from './operation.ts';

export type Step =
  | { readonly f: 'read'; readonly register: unknown }
  | { readonly f: 'write'; readonly register: unknown; readonly value: unknown };

/** Its output is the list of values that it read. Transactions of different keys share nothing. */
export interface Transaction {
  readonly f: 'txn';
  readonly key?: unknown;
  readonly steps: readonly Step[];
}

/** The registers that have been written, by the text of their names. */
type Registers = Readonly<Record<string, unknown>>;

/** Every register starts as `initial`. `text` formats names and values. */
export function multiRegister(
  initial: unknown,
  text: (value: unknown) => string,
): Model<Registers, Transaction, readonly unknown[]> {
  return {
    name: 'multi-register',
    initial: {},
    apply(before, { steps }) {
      let state = before;
      const output: unknown[] = [];
      for (const step of steps) {
        const name = textOf(step.register);
        if (step.f === 'write') state = { ...state, [name]: step.value };
        else output.push(Object.hasOwn(state, name) ? state[name] : initial);
      }
      return [state, output];
    },
    part: ({ key }) => (key === undefined ? '' : textOf(key)),
    changes: ({ steps }) => steps.some(({ f }) => f === 'write'),
    describe({ steps }, output) {
      let reads = 0;
      const described = steps.map((step) => {
        const call = `${step.f} ${text(step.register)}`;
        if (step.f === 'write') return `${call} ${text(step.value)}`;
        return output === undefined ? call : `${call} -> ${text(output[reads++])}`;
      });
      return described.join(', ') + (output === undefined ? ', never answered' : '');
    },
  };
}
