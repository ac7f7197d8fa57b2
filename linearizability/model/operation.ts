/** Formats operations and their values. */
import type { Model, Operation } from '../../contract/model.ts';

export type { Model, Operation } from '../../contract/model.ts';

/** Serialises plain data canonically: equal values give equal text, whatever their key order. */
export function textOf(value: unknown): string {
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  return JSON.stringify(value, (_key, part: unknown) =>
    typeof part === 'object' && part !== null && !Array.isArray(part)
      ? Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1)))
      : part,
  );
}

/** Whether two plain values are equal, whatever their key order. */
export function isSame(a: unknown, b: unknown): boolean {
  return a === b || (typeof a === 'object' && typeof b === 'object' && textOf(a) === textOf(b));
}

export function describeOperation(model: Model, { input, output }: Operation): string {
  if (model.describe !== undefined) return model.describe(input, output);
  return `${textOf(input)} -> ${output === undefined ? 'unknown' : textOf(output)}`;
}
