/** Reads what a journal of any kind and any release has recorded, for a report that repeats no run. */
import { z } from 'zod';
import { resultOr } from '../../lib/errors.ts';
import { isEarlierVersion } from '../../lib/node/package-version.ts';
import { readTextFile } from '../../project/files/read-text.ts';
import { fieldOf, parseWith } from '../../sim/schedule/file/errors.ts';
import { bool, text } from '../../sim/schedule/file/fields.ts';
import { longList } from '../../sim/schedule/file/list.ts';
import { carried, count, hex, limits, name, seed, shard } from './fields.ts';
import { parseJournalJson, parseKind } from './file.ts';
import { migrateJournal } from './compatibility.ts';

const JOURNAL = 'the journal of a campaign';
const counts = z.record(name, count);

const head = {
  engine: z.object({ name: text(100), version: text(100), semantics: count }),
  peer: z.object({ name }),
  ended: bool,
};

/** Any name is accepted for a scenario, fault or invariant, because it may no longer exist. */
const seedsSchema = z.object({
  ...head,
  carried: carried.default([]),
  request: z.object({
    scenario: name,
    peersMin: count,
    peersMax: count,
    firstSeed: seed,
    lastSeed: seed,
    shard: shard.optional(),
    baseline: z.unknown().optional(),
  }),
  done: z
    .object({
      lastSeed: seed.nullable(),
      announcedSeed: seed.optional(),
      digest: hex(64),
      elapsedMs: count,
      furtherFailures: count,
      limits,
      totals: z.object({
        runs: count,
        violations: count,
        limits: count,
        repeats: count,
        events: count,
        simulatedUs: count,
        committed: count,
        answered: count,
        judged: count,
        recovered: count,
        legitimatelyStuck: count,
        tally: z.object({
          faults: z.record(name, z.object({ attempted: count, applied: count })),
          situations: counts,
          cells: longList(z.tuple([name, count])),
        }),
        evaluations: counts,
      }),
      failures: longList(z.object({ seed, property: name, kind: name, hash: hex(16) })),
    })
    .nullable(),
});

const failing = z.looseObject({ failed: count.optional() });

/** Crash points have one count of failed runs, and the lab has one for each test. */
const otherSchema = z.object({
  ...head,
  request: z.unknown(),
  done: failing.extend({
    found: longList(z.unknown()).optional(),
    tests: longList(failing).optional(),
    sums: z.looseObject({ tests: longList(failing).optional() }).optional(),
  }),
});

/** A result of `fuzz` or `coverage`. `done` is null if a class has failed without faults. */
export type StoredSeeds = z.infer<typeof seedsSchema> & { readonly path: string };

export type StoredResult =
  | (StoredSeeds & { readonly kind: 'fuzz' | 'coverage' })
  | (z.infer<typeof otherSchema> & { readonly path: string; readonly kind: 'other' });

/** Throws RaftSimError if the file cannot be read, or is no journal. */
export function readStoredResult(path: string): StoredResult {
  const input = readTextFile(path, JOURNAL);
  const kind = parseKind(input, path);
  const parsed = migrateJournal(parseJournalJson(input, path));
  return kind === 'fuzz' || kind === 'coverage'
    ? { ...parseWith(seedsSchema, parsed, path), path, kind }
    : { ...parseWith(otherSchema, parsed, path), path, kind: 'other' };
}

/** Counts the runs of a result that have failed in a way that was not known. */
export function countFailed(result: StoredResult): number {
  if (result.kind === 'other') {
    const { done } = result;
    const tests = done.sums?.tests ?? done.tests ?? [done];
    const counted = tests.reduce((sum, { failed = 0 }) => sum + failed, 0);
    return Math.max(counted, done.found?.length ?? 0);
  }
  const { done } = result;
  if (done === null) return 1;
  const announced = done.announcedSeed === undefined ? 0 : 1;
  const repeated = result.carried.filter(({ property }) => property !== null).length;
  return done.failures.length + done.furtherFailures + announced + repeated;
}

/** Whether a result rules out a pass. A baseline may tolerate failures. */
export function hasFailed(result: StoredResult): boolean {
  const mayTolerate = result.kind !== 'other' && result.request.baseline !== undefined;
  return !mayTolerate && countFailed(result) > 0;
}

/**
 * Whether an earlier release has written the journal. This is false if it cannot be read: the caller then
 * opens it as a current journal, which reports the cause.
 */
export function isEarlierJournal(path: string): boolean {
  return resultOr(false, () => {
    const parsed = parseJournalJson(readTextFile(path, JOURNAL), path);
    const version = fieldOf(fieldOf(parsed, 'engine'), 'version');
    return typeof version === 'string' && isEarlierVersion(version);
  });
}
