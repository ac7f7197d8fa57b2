/** Schedules in fast-check: reports, replays, examples. */
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { doubleVote } from '../../scenarios/bugs/votes.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { checkProperty } from '../../test/check-property.ts';
import { emptySchedule } from './schedules/empty.ts';
import { expectSafe } from './expect-safe.ts';
import { summariseSchedule, type SafetyViolation } from './failure.ts';
import { recordSchedule, schedulesFrom } from './recorded.ts';
import { schedules } from './schedules/schedules.ts';
import { simulate } from './simulate.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';

/** Small schedules, because these tests run many of them. */
const SHORT = schedules({ heal: false, durationUs: { max: 2_000_000 }, clients: { max: 1 } });

const failures = temporaryFolder();

/** The property, and all schedules it was called with. */
function votes(): { readonly asked: Schedule[]; readonly property: fc.Property<[Schedule]> } {
  const asked: Schedule[] = [];
  const property = fc.property(SHORT, (schedule) => {
    asked.push(schedule);
    expectSafe(simulate(doubleVote, schedule, { failures }));
  });
  return { asked, property };
}

let failed: fc.RunDetails<[Schedule]>;
let shrunk: Schedule;

beforeAll(async () => {
  failed = await checkProperty(votes().property, { seed: 3, numRuns: 1_000 });
  [shrunk] = failed.counterexample!;
});

/** The error of `fc.assert` with only the given reporter. */
async function errorWith(options: fc.DefaultReporterOptions): Promise<Error> {
  const plugins = [fc.defaultReporter(options)];
  try {
    await fc.assert(votes().property, { seed: 3, numRuns: 1_000, noGlobalPlugins: true, plugins });
  } catch (error) {
    return error as Error;
  }
  throw new Error('nothing was thrown');
}

describe('a failure', () => {
  test('is reported with the counterexample of the simplest schedule that fails', async () => {
    expect(failed.numShrinks).toBeGreaterThan(0);
    const error = failed.errorInstance as SafetyViolation;
    expect(error.schedule).toEqual(shrunk);
    const { message: report } = await errorWith({ includeErrorInReport: true });
    expect(report).toContain(error.message);
    expect(report).toContain(`Counterexample: [${summariseSchedule(shrunk)}]`);
    expect(report).toContain(`path: "${failed.counterexamplePath}"`);
  });

  test('without includeErrorInReport is the cause of the error, which Jest and Vitest print', async () => {
    const { cause } = await errorWith({ includeErrorInReport: false });
    expect(String(cause)).toContain((failed.errorInstance as Error).message);
  });

  test('comes first when it is run again with its seed and path', async () => {
    const { asked, property } = votes();
    const { counterexamplePath: path } = failed;
    const again = await checkProperty(property, { seed: 3, path: path!, endOnFailure: true });
    expect(asked).toEqual([shrunk]);
    expect(again.counterexample).toEqual([shrunk]);
  });
});

describe('recorded schedules as examples', () => {
  const directory = temporaryFolder();
  let examples: [Schedule][];

  beforeAll(() => {
    recordSchedule(join(directory, '1-calm.json'), doubleVote, emptySchedule());
    recordSchedule(join(directory, '2-votes.json'), doubleVote, shrunk);
    examples = schedulesFrom(directory).map((schedule) => [schedule]);
  });

  test('run before anything is generated', async () => {
    const { asked, property } = votes();
    const result = await checkProperty(property, { examples, seed: 1 });
    expect(asked.slice(0, 2)).toEqual(
      [emptySchedule(), { ...shrunk, strict: true }].map((each) => ({
        ...each,
        scenario: 'canary',
      })),
    );
    expect(result).toMatchObject({ failed: true, numRuns: 2 });
  });

  test('replay by seed and path, and shrink', async () => {
    const first = await checkProperty(votes().property, { examples, seed: 1 });
    expect(first.counterexamplePath).toMatch(/^1(:|$)/);
    const { asked, property } = votes();
    await checkProperty(property, {
      examples,
      seed: 1,
      path: first.counterexamplePath!,
      endOnFailure: true,
    });
    expect(asked).toEqual(first.counterexample);
  });

  test('replay what was generated after them', async () => {
    const [calm] = examples;
    const first = await checkProperty(votes().property, {
      examples: [calm!],
      seed: 3,
      numRuns: 1_000,
    });
    const { asked, property } = votes();
    await checkProperty(property, {
      examples: [calm!],
      seed: 3,
      path: first.counterexamplePath!,
      endOnFailure: true,
    });
    expect(asked).toEqual(first.counterexample);
    expect(asked).toHaveLength(1);
  });
});
