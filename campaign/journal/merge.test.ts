/** Merged shards equal the campaign of one machine, in any order and even if killed and resumed. */
import { copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { errorOf } from '../../test/error-of.ts';
import { edit } from '../../test/journals.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { sized } from '../../test/tier.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { inThisThread } from '../engine/testing.ts';
import { runFuzz, type FuzzOutcome, type FuzzState } from '../kinds/fuzz/fuzz.ts';
import { fuzzJobs } from '../kinds/fuzz/runs.ts';
import type { Shard } from '../engine/shard.ts';
import { fuzzKind, type CampaignRequest } from '../kinds/fuzz/definition.ts';
import { parseJournal } from './file.ts';
import { FuzzJournal } from '../kinds/fuzz/journal.ts';
import { findResults, mergeResults, type Merged } from './merge.ts';
import { resultName } from './writer.ts';
import { ciTest } from '../../test/tiered-test.ts';

const scenario = scenarioNamed('canary@uniform')!;

function asked(shard?: Shard): CampaignRequest {
  return {
    spec: {
      scenario: scenario.name,
      peersMin: 3,
      peersMax: 5,
      firstSeed: 11n,
      lastSeed: 70n,
      shard,
    },
    timeMs: null,
    maxFailures: 1_000_000,
    strict: false,
  };
}

/**
 * Runs a shard and writes its result to `directory`. With `stopAfter`, the shard is killed after
 * that many chunks.
 */
async function run(
  request: CampaignRequest,
  directory: string,
  stopAfter = Infinity,
  from?: FuzzState,
): Promise<FuzzOutcome> {
  const { spec, timeMs, maxFailures } = request;
  const options = { directory, scenario, request, corpus: '0'.repeat(16), isResult: true };
  const journalName = resultName(fuzzKind, scenario.peer, request);
  const resumed = from === undefined ? null : { journalName, state: from };
  const journal = new FuzzJournal({ ...options, resumed, nowMs: () => 0, onError: fail });
  const stop = new AbortController();
  let chunks = 0;
  let latest = from;
  const note = (state: FuzzState): void => {
    latest = state;
    journal.note(state, true);
    if (++chunks >= stopAfter) stop.abort();
  };
  const outcome = await runFuzz(
    {
      spec,
      scenario,
      jobs: 1,
      timeMs,
      maxFailures,
      failuresDirectory: directory,
      from,
      journal: { note },
    },
    { nowMs: () => 0, interrupt: stop.signal, onProgress: () => undefined },
    inThisThread(fuzzJobs, spec),
  );
  if (outcome.endedBy === 'interrupt') return run(request, directory, Infinity, latest);
  journal.end();
  return outcome;
}

function fail(error: Error): never {
  throw error;
}

/** The fields that must match, without those that depend on file locations. */
function essence({ lastSeed, totals, hash, found, furtherFailures, limits }: FuzzOutcome): object {
  const failures = found.map(({ seed, property, signature }) => [seed, property, signature]);
  return { lastSeed, totals, hash, failures, furtherFailures, limits };
}

const merge = (paths: readonly string[]): Merged<CampaignRequest, FuzzState> =>
  mergeResults(fuzzKind, paths);

function mergedEssence({ state }: Merged<CampaignRequest, FuzzState>): object {
  const hash = state.digest.slice(0, 16);
  return essence({ ...state, hash } as unknown as FuzzOutcome);
}

let whole: object;
beforeAll(async () => {
  whole = essence(await run(asked(), temporaryFolder()));
});

ciTest(
  'any split merges to the unsharded result, in any order and after kill and resume',
  async () => {
    const parts = fc.integer({ min: 1, max: 32 });
    const kills = fc.array(fc.option(fc.integer({ min: 1, max: 3 })), {
      minLength: 32,
      maxLength: 32,
    });
    const places = fc.iterator(fc.nat(), { minLength: Infinity });
    await fc.assert(
      fc.property(parts, kills, places, async (count, killed, order) => {
        const directory = temporaryFolder();
        for (let index = 1; index <= count; index++) {
          await run(asked({ index, count }), directory, killed[index - 1] ?? Infinity);
        }
        const files = findResults([directory]).map((path) => ({
          path,
          place: order.next().value!,
        }));
        const shuffled = files.toSorted((a, b) => a.place - b.place).map(({ path }) => path);
        const merged = merge(shuffled);
        expect(merged.missing).toEqual([]);
        expect(mergedEssence(merged)).toEqual(whole);
        rmSync(directory, { recursive: true });
      }),
      { numRuns: sized(1) },
    );
  },
);

describe('results that do not form one campaign', () => {
  let directory: string;
  let files: readonly string[];
  beforeAll(async () => {
    directory = temporaryFolder();
    for (const index of [1, 2, 3])
      await run(asked({ index, count: 3 }), join(directory, String(index)));
    files = findResults([directory]);
  });

  /** The error message for a copy of the results after `change`. */
  function refusal(change: (copies: readonly string[], folder: string) => void): string {
    const folder = temporaryFolder();
    const copies = files.map((file, i) => {
      const copy = join(folder, `${i}.journal`);
      copyFileSync(file, copy);
      return copy;
    });
    change(copies, folder);
    return errorOf(() => merge(findResults([folder]))).message;
  }

  test.each([
    [
      'another version',
      ['engine', 'version'],
      '9.9.9',
      /1\.journal: at engine\.version: found .*9\.9\.9.*, as in .*0\.journal/,
    ],
    ['another peer', ['peer', 'code'], 'a'.repeat(16), /1\.journal: at peer\.code/],
    [
      'other seeds',
      ['request', 'lastSeed'],
      '71',
      /at request\.lastSeed: found "71", expected "70", as in/,
    ],
    [
      'another number of parts',
      ['request', 'shard', 'count'],
      4,
      /1\.journal: at (?:done|request)/,
    ],
    ['other regressions', ['basis', 'corpus'], 'b'.repeat(16), /1\.journal: at basis\.corpus/],
    ['another kind', ['kind'], 'lab', /at kind: found "lab", expected "fuzz", as in .*0\.journal/],
  ] as const)('%s', (_, path, value, words) => {
    expect(refusal(([, second]) => edit(second!, path, value))).toMatch(words);
  });

  test('rejects a duplicate shard', () => {
    const words = refusal(([first], folder) => copyFileSync(first!, join(folder, 'copy.journal')));
    expect(words).toMatch(
      /copy\.journal: at request\.shard\.index: found [123], expected a different shard than that of .*0\.journal/,
    );
  });

  test('names a missing shard and a killed one', () => {
    const folder = temporaryFolder();
    mkdirSync(join(folder, 'one'));
    copyFileSync(files[0]!, join(folder, 'one', 'a.journal'));
    copyFileSync(files[2]!, join(folder, 'c.journal'));
    edit(join(folder, 'c.journal'), ['ended'], false);
    const { missing, shards, state } = merge(findResults([folder]));
    expect([missing, shards, state.lastSeed]).toEqual([[2, 3], 3, null]);
  });

  test('a shard with a nondeterministic run has no result', () => {
    const [file] = files;
    const { state, request } = parseJournal(readFileSync(file!, 'utf8'), file!, fuzzKind);
    const folder = temporaryFolder();
    const options = { directory: folder, scenario, request, corpus: '0'.repeat(16), resumed: null };
    const journal = new FuzzJournal({ ...options, isResult: true, nowMs: () => 0, onError: fail });
    journal.note(state, false);
    journal.conclude('divergence');
    expect(merge(findResults([folder])).missing).toEqual([1, 2, 3]);
  });

  test('rejects a folder without results', () => {
    expect(errorOf(() => findResults([temporaryFolder()])).message).toContain('found no journal');
    expect(readdirSync(directory)).toHaveLength(3);
  });
});
