/** Schemas for primitive fields. Each error message completes the sentence "expected ...". */
import { z } from 'zod';
import { DISK_ERRORS } from '../../../contract/index.ts';
import { MAX_TIME_US } from '../config.ts';

export const MAX_PEERS = 15;

/** An integer from `min` to `max`, inclusive. */
export function int(min: number, max: number): z.ZodType<number> {
  return z.custom<number>(
    (value) =>
      Number.isSafeInteger(value) &&
      !Object.is(value, -0) &&
      Number(value) >= min &&
      Number(value) <= max,
    { error: `an integer from ${min} to ${max}` },
  );
}

/** One of the given strings. */
export function oneOf<const T extends string>(values: readonly T[]): z.ZodType<T> {
  return z.custom<T>((value) => (values as readonly unknown[]).includes(value), {
    error: `one of ${values.map((value) => `"${value}"`).join(', ')}`,
  });
}

/** A string of at most `max` characters. */
export function text(max: number): z.ZodType<string> {
  return z.custom<string>((value) => typeof value === 'string' && value.length <= max, {
    error: `a text of at most ${max} characters`,
  });
}

export const bool = z.custom<boolean>((value) => typeof value === 'boolean', {
  error: 'true or false',
});
export const us = int(0, MAX_TIME_US);
export const ppm = int(0, 1_000_000);
export const node = int(1, MAX_PEERS);
/** A clock may run from a tenth of the true rate to eleven times as fast. */
export const ratePpm = int(-900_000, 10_000_000);
export const hash = z.custom<string>(
  (value) => typeof value === 'string' && /^[0-9a-f]{16}$/.test(value),
  {
    error: '16 hexadecimal digits',
  },
);
export const diskError = oneOf(DISK_ERRORS);
