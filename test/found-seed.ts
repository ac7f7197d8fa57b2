/**
 * The seeds and schedules that tests have chosen, each with the situation for which it was chosen. A seed gives
 * another run when its generator improves, so a test that lost its situation would otherwise pass in silence.
 *
 * The records are in test/seeds/, and `npm run seeds` searches again for those that have lost their situation.
 *
 * A situation is what the test needs, and never the result that it asserts. For a repaired false alarm, it is
 * either the legal behaviour that was accused, or the failure of an unrepaired twin.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { expect } from '@jest/globals';
import type { Schedule } from '../sim/schedule/schedule.ts';

type Maybe<T> = T | Promise<T>;

/** A promise if `T` is one. */
type Like<T, R> = T extends Promise<unknown> ? Promise<R> : R;

/** Tries the seeds from `first` to `last`. Returns what the first one with the situation has shown, or null. */
type Search<T> = (first: number, last: number) => T;

interface Found {
  readonly seed: number;
}

/**
 * Returns what `search` finds at the seed that is recorded as `name`. Throws Error if it finds nothing. With
 * `RECORD=1`, it then searches the seeds up to `within`, and throws only if none has the situation.
 */
export function foundBy<T extends Maybe<Found | null>>(
  name: string,
  within: number,
  search: Search<T>,
): Like<T, NonNullable<Awaited<T>>> {
  const path = recordsPath('.json');
  const read = (): Record<string, number> => readJson(path) ?? {};
  const seed = read()[name];
  const kept = seed === undefined ? null : search(seed, seed);
  return after(kept, (found) => {
    if (found !== null) return found;
    requireRecording(name);
    return after(search(1, within), (again) => {
      if (again === null) throw unreachable(name, within);
      write(path, JSON.stringify({ ...read(), [name]: again.seed }, null, 2));
      return again;
    });
  }) as Like<T, NonNullable<Awaited<T>>>;
}

/** Returns the result of `run` for a recorded seed, for which `shows` holds. Throws as {@link foundBy} does. */
export function foundRun<T>(
  name: string,
  within: number,
  run: (seed: number) => T,
  shows: (result: Awaited<T>) => boolean,
): T {
  type Shown = Maybe<(Found & { readonly result: Awaited<T> }) | null>;
  const search = (first: number, last: number): Shown => {
    for (let seed = first; seed <= last; seed++) {
      const result = run(seed);
      if (result instanceof Promise) {
        return result.then((own: Awaited<T>) =>
          shows(own) ? { seed, result: own } : search(seed + 1, last),
        );
      }
      if (shows(result as Awaited<T>)) return { seed, result: result as Awaited<T> };
    }
    return null;
  };
  return after(foundBy(name, within, search), ({ result }) => result) as T;
}

/** Returns a recorded seed for which `shows` holds. Throws as {@link foundBy} does. */
export function foundSeed<T extends Maybe<boolean>>(
  name: string,
  within: number,
  shows: (seed: number) => T,
): Like<T, number> {
  const run = (seed: number): Maybe<number | null> =>
    after(shows(seed), (is) => (is ? seed : null));
  return foundRun(name, within, run, (seed) => seed !== null) as Like<T, number>;
}

/**
 * Returns a recorded schedule for which `shows` holds. It outlives a change of the generator, so use it where a
 * search or a shrink is slow, and is not the subject. `draw` makes the schedule of a seed, or returns null to skip
 * that seed. Throws as {@link foundBy} does.
 */
export function foundSchedule(
  name: string,
  within: number,
  draw: (seed: number) => Schedule | null,
  shows: (schedule: Schedule) => boolean,
): Schedule {
  const path = recordsPath(`/${name.toLowerCase().replaceAll(/\W+/g, '-')}.json`);
  const kept = readJson(path) as Schedule | null;
  if (kept !== null && shows(kept)) return kept;
  requireRecording(name);
  for (let seed = 1; seed <= within; seed++) {
    const text = JSON.stringify(draw(seed));
    const schedule = JSON.parse(text) as Schedule | null;
    if (schedule === null || !shows(schedule)) continue;
    write(path, text);
    return schedule;
  }
  throw unreachable(name, within);
}

/** Calls `next` at once, unless `value` is a promise. */
function after<T, R>(value: T, next: (value: Awaited<T>) => R): Maybe<Awaited<R>> {
  return (value instanceof Promise ? value.then(next) : next(value as Awaited<T>)) as Awaited<R>;
}

/** Each test file has records of its own, so two workers never write the same file. Only this module's test moves them. */
function recordsPath(ending: string): string {
  const folder = process.env['SEEDS_FOLDER'] ?? join(import.meta.dirname, 'seeds');
  const file = relative(join(import.meta.dirname, '..'), expect.getState().testPath!);
  return join(folder, file.replace(/\.test\.ts$/, '') + ending);
}

function readJson(path: string): never | null {
  return existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as never) : null;
}

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${text}\n`);
}

function requireRecording(name: string): void {
  if (process.env['RECORD'] === '1') return;
  throw new Error(
    `No recorded run shows the situation '${name}'. Search for one with \`npm run seeds\`, or run this test with RECORD=1.`,
  );
}

function unreachable(name: string, within: number): Error {
  return new Error(
    `No seed up to ${within} shows the situation '${name}'. The generator has lost power, or the test a precondition.`,
  );
}
