/** Decides where a history keeps its keys. */
import { briefValue, nameOf } from '../model/values.ts';
import type { Call, Calls } from './calls.ts';
import type { Source } from './source.ts';

export const KEY_LAYOUTS = ['none', 'field', 'pairs'] as const;

/**
 * `none`: there is one register. `field`: events have a `key` field. `pairs`: each value is a pair
 * of a key and the value proper, as with `jepsen.independent`.
 */
export type KeyLayout = (typeof KEY_LAYOUTS)[number];

const PAIRS_HINT =
  'Pass --keys pairs if each value is [key value], or --keys none if one register holds pairs.';

/** Returns the only layout that fits. Throws RaftSimError E_SCHEMA if the file is ambiguous. */
export function inferKeys(source: Source, calls: Calls): KeyLayout {
  const all = calls.all.filter(({ outcome }) => outcome !== 'fail');
  const ambiguous = ({ began }: Call, found: string, expected: string, hint: string): Error =>
    source.error('E_SCHEMA', calls.offsets[began]!, found, expected, hint);

  const withKey = all.find(({ key }) => (key ?? null) !== null);
  if (withKey !== undefined) {
    const without = all.find(({ key }) => key === undefined);
    if (without === undefined) return 'field';
    throw ambiguous(
      without,
      'an operation without a key',
      `a key, as at ${calls.placeOf(withKey)}`,
      'Pass --keys field if such operations use a register of their own, or --keys none to ignore all keys.',
    );
  }

  // A read has no value to pass, so a pair that ends in nil can only name a key.
  const keyedRead = calls.all.find(
    ({ f, value }) => f === 'read' && isPair(value) && value[1] === null,
  );
  const plain = all.find((call) => !mayHaveKey(call));
  if (plain !== undefined) {
    if (keyedRead === undefined) return 'none';
    const expected = `a pair of key and value, as at ${calls.placeOf(keyedRead)}`;
    throw ambiguous(plain, `the value ${briefValue(plain.value)}`, expected, PAIRS_HINT);
  }
  if (keyedRead !== undefined) return 'pairs';
  // Either reading fits a read that repeats its result, and a CAS from one pair to another.
  const unclear = all.find(
    ({ f, value }) => f === 'read' || (f === 'cas' && isPair((value as unknown[])[0])),
  );
  if (unclear === undefined) return all.length > 0 ? 'pairs' : 'none';
  const found = `${briefValue(unclear.value)}, which may or may not start with a key`;
  throw ambiguous(unclear, found, 'the option --keys', PAIRS_HINT);
}

function mayHaveKey({ f, value }: Call): boolean {
  return isPair(value) && !isStep(value[0]) && (f !== 'cas' || isPair(value[1]));
}

export function isPair(value: unknown): value is readonly [unknown, unknown] {
  return Array.isArray(value) && value.length === 2;
}

/** Whether a value is a step of a transaction, such as `[:read :x nil]`. */
export function isStep(value: unknown): value is readonly [unknown, unknown, unknown] {
  return (
    Array.isArray(value) &&
    value.length === 3 &&
    /^(?:r|w|read|write|append)$/.test(nameOf(value[0]) ?? '')
  );
}
