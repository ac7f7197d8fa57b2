/** Schemas of the fields that journals have in addition to those of schedule files. */
import { z } from 'zod';
import { parseSeed } from '../../sim/random/choose.ts';
import { bool, int, text, oneOf } from '../../sim/schedule/file/fields.ts';
import { MAX_FILE_SIZE, MAX_STRING } from '../../sim/schedule/file/checked-json.ts';
import { list, longList } from '../../sim/schedule/file/list.ts';
import { isOrdered, type SeedSet } from '../engine/seed-set.ts';
import type { FieldCheck } from './campaign-kind.ts';
import { MAX_SHARDS } from '../engine/shard.ts';
import { LACK_NAMES } from '../../sim/check/invariants/catalogue.ts';

/**
 * The shape of a schema satisfies this type for the value that it stores. A field that the schema lacks is then a
 * type error, even an optional one. Otherwise it would be written, and refused when the file is read.
 */
export type FieldsOf<T> = Record<keyof T, z.ZodType>;

export const count = int(0, Number.MAX_SAFE_INTEGER);

/** The name of a peer, scenario, strategy or check, which the user may have chosen. */
export const name = text(MAX_STRING);

/** Stored as a decimal string. */
export const seed = z
  .custom<string>((value) => typeof value === 'string' && parseSeed(value) !== undefined, {
    error: 'a decimal number from 0 to 18446744073709551615, in quotes',
  })
  .transform((value) => BigInt(value));

export function hex(digits: number): z.ZodType<string> {
  const isHex = (value: unknown): boolean =>
    typeof value === 'string' && value.length === digits && /^[0-9a-f]+$/.test(value);
  return z.custom<string>(isHex, { error: `${digits} hexadecimal digits` });
}

/** A non-negative finite number. */
export const amount = z.custom<number>(
  (value) => typeof value === 'number' && Number.isFinite(value) && value >= 0,
  { error: 'a number from 0 on' },
);

/** An object with exactly these fields. */
export function each<K extends string, T extends z.ZodType>(
  names: readonly K[],
  schema: T,
): z.ZodObject<Record<K, T>, z.core.$strict> {
  return z.strictObject(Object.fromEntries(names.map((key) => [key, schema])) as Record<K, T>);
}

/** The fields of a `SeedSet`. `skipped` since version 4. */
export const seedSet = {
  firstSeed: seed,
  lastSeed: seed,
  skipped: list(z.strictObject({ first: seed, last: seed })).optional(),
};

/** Checks that the seeds of a request are in order. */
export function checkSeedSet(set: SeedSet, check: FieldCheck): void {
  const { firstSeed, lastSeed, skipped } = set;
  check(firstSeed <= lastSeed, 'request.lastSeed', lastSeed, `${firstSeed} or more`);
  check(
    isOrdered(set),
    'request.skipped',
    skipped,
    'ascending ranges between the first and last seed',
  );
}

export const shard = z.strictObject({ index: int(1, MAX_SHARDS), count: int(1, MAX_SHARDS) });

/** Runs that were cut short. */
export const limits = longList(
  z.strictObject({
    seed,
    test: name.optional(),
    message: text(MAX_FILE_SIZE),
    isLost: bool.optional(),
  }),
);

/** The failures of earlier campaigns that `--since` has repeated. */
export const carried = z.array(
  z.strictObject({
    seed: z.string().regex(/^[^\p{C}]{1,200}:\d{1,20}$/u),
    property: name.nullable(),
    hash: hex(16).optional(),
  }),
);

/** Journals before version 6 do not have it. */
export const reachedCode = z
  .strictObject({
    runs: count,
    blocks: z.record(hex(16), longList(int(0, 2 ** 32 - 1))),
  })
  .default({ runs: 0, blocks: {} });

/** The fields of `CheckCounts`. Any name is accepted, because a project may add invariants. */
export const checkCounts = {
  evaluations: z.record(name, count),
  lacks: list(oneOf(LACK_NAMES)),
};
