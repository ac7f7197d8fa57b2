/** A key/value store: a register for each key, as one state. */
import type { Model } from './operation.ts';
import { register, type RegisterInput } from './register.ts';

export type Store = Readonly<Record<string, unknown>>;

/** Keys hold null at first. */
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
    // To assign is much faster than to define a computed key.
    const next = { ...values };
    next[key] = after;
    return [next, output];
  },
};
