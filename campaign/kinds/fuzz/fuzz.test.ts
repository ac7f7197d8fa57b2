import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import type { Peer } from '../../../contract/peer.ts';
import { raft } from '../../../raft/index.ts';
import { scenarioNamed } from '../../../scenarios/index.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { RaftSimError } from '../../../lib/errors.ts';
import { parseScheduleFile } from '../../../sim/schedule/file/schedule-file.ts';
import { chunkAt, chunkedKind, type Chunk } from '../../engine/chunk.ts';
import type { RunId } from '../../engine/kind.ts';
import { isRepeated, MAX_SEED, peersOf, toSeed } from '../../engine/seeds.ts';
import { backwards, inThisThread } from '../../engine/testing.ts';
import { RERUNS } from '../../failures/reruns.ts';
import { findGaps } from '../../coverage/gaps.ts';
import {
  runFuzz,
  type FuzzOutcome,
  type FuzzRequest,
  type FuzzResult,
  type FuzzWorkers,
} from './fuzz.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { fuzzRuns, runCount, createFuzzRunner, type FuzzSpec } from './runs.ts';
import { ciTest } from '../../../test/tiered-test.ts';

/** A scenario whose runs take three simulated seconds. */
function short(name: string, peer?: Peer): Scenario {
  const scenario = scenarioNamed(name)!;
  return {
    ...scenario,
    peer: peer ?? scenario.peer,
    draw(seed, peers): ReturnType<Scenario['draw']> {
      const { config, faults } = scenario.draw(seed, peers);
      const kept = faults.filter(({ atUs, forUs }) => atUs + forUs < 2_000_000);
      return { config: { ...config, durationUs: 3_000_000, healAtUs: 2_000_000 }, faults: kept };
    },
  };
}

function spec(first: bigint, last: bigint): FuzzSpec {
  return { scenario: 'chaos', peersMin: 3, peersMax: 5, firstSeed: first, lastSeed: last };
}

/** Runs chunks in this thread and finishes the newest pending one first. */
function localWorkers(
  scenario: Scenario,
  request: FuzzSpec,
  failing: (chunk: Chunk<RunId>) => void = () => undefined,
): FuzzWorkers {
  const kind = chunkedKind({
    ...fuzzRuns,
    createRunner: () => createFuzzRunner(scenario, request),
  });
  const { run } = inThisThread(kind, request);
  return backwards((chunk) => {
    failing(chunk);
    return run(chunk);
  });
}

interface Request extends Partial<FuzzRequest> {
  readonly scenario: Scenario;
  readonly spec: FuzzSpec;
}

async function campaign(
  request: Request,
  workers?: FuzzWorkers,
  interrupt = new AbortController().signal,
): Promise<FuzzOutcome> {
  let clock = 0;
  return runFuzz(
    {
      jobs: 2,
      timeMs: null,
      maxFailures: 1,
      failuresDirectory: temporaryFolder(),
      ...request,
    },
    {
      nowMs: () => (clock += 1),
      interrupt,
      onProgress: () => undefined,
    },
    workers ?? localWorkers(request.scenario, request.spec),
  );
}

describe('the seeds of a campaign', () => {
  const chunksOf = (request: FuzzSpec): bigint[][] => {
    const chunks: bigint[][] = [];
    for (let index = 0; ; index++) {
      const number = (at: bigint): RunId => ({ seed: request.firstSeed + at });
      const chunk = chunkAt(index, runCount(request), number);
      if (chunk === undefined) return chunks;
      chunks.push(chunk.runs.map(({ seed }) => seed));
    }
  };

  test('are divided into chunks without gap or overlap', () => {
    const chunks = chunksOf(spec(3n, 21n));
    expect(chunks.flat()).toEqual(Array.from({ length: 19 }, (_, i) => 3n + BigInt(i)));
    expect(chunks.map(({ length }) => length)).toEqual([4, 4, 4, 4, 3]);
  });

  test('extend to the largest valid seed', () => {
    expect(chunksOf(spec(MAX_SEED, MAX_SEED))).toEqual([[18446744073709551615n]]);
  });

  test('each have a cluster size, covering the whole range', () => {
    const sizes = new Set<number>();
    for (let seed = 1n; seed < 100n; seed++) {
      const size = peersOf(spec(1n, 100n), toSeed(seed));
      expect(peersOf(spec(50n, 70n), toSeed(seed))).toBe(size);
      sizes.add(size);
    }
    expect(sizes).toEqual(new Set([3, 4, 5]));
  });

  test('are repeated at a rate of one in twenty, always including the first', () => {
    const request = spec(1n, 4000n);
    let repeated = 0;
    for (let seed = 1n; seed <= 4000n; seed++) if (isRepeated(request, seed)) repeated++;
    expect(repeated).toBeGreaterThan(150);
    expect(repeated).toBeLessThan(250);
    expect(isRepeated(request, 1n)).toBe(true);
  });
});

describe('a campaign', () => {
  ciTest(
    'gives the same result with any number of workers, in whatever order they answer',
    async () => {
      const request = { scenario: short('chaos'), spec: spec(1n, 22n) };
      const outcomes: FuzzOutcome[] = [];
      for (const jobs of [1, 2, 5]) outcomes.push(await campaign({ ...request, jobs }));
      const plain = outcomes.map((outcome) => ({ ...outcome, elapsedMs: 0 }));
      expect(plain[0]!.totals.runs).toBe(22);
      expect(plain[0]!.totals.repeats).toBeGreaterThan(0);
      expect(plain[1]).toEqual(plain[0]);
      expect(plain[2]).toEqual(plain[0]);
    },
  );

  ciTest.each([1, 100])(
    'gives the same result in batches, up to %d failures',
    async (maxFailures) => {
      // The first failure comes after the batches have grown.
      const faulty = short('bug-double-vote');
      const scenario: Scenario = {
        ...faulty,
        draw: (seed, peers) => (seed.low < 38 ? short('calm') : faulty).draw(seed, peers),
      };
      const request = { scenario, spec: spec(1n, 70n), jobs: 1, maxFailures };
      const failuresDirectory = temporaryFolder();
      const { batches, frozen } = chunkedKind({
        ...fuzzRuns,
        createRunner: () => createFuzzRunner(scenario, request.spec),
      });
      const sizes: number[] = [];
      const workers = localWorkers(scenario, request.spec);
      const batched: FuzzWorkers = {
        ...workers,
        runBatch(chunks) {
          if (chunks.some((chunk) => frozen!.isDue(request.spec, chunk)))
            return Promise.all(chunks.map((chunk) => workers.run(chunk)));
          sizes.push(chunks.length);
          return batches!.run(request.spec, chunks);
        },
      };
      const singly = await campaign({ ...request, failuresDirectory });
      const together = await campaign({ ...request, failuresDirectory }, batched);
      expect(Math.max(...sizes)).toBeGreaterThan(1);
      expect(singly.failures).not.toEqual([]);
      expect({ ...together, elapsedMs: 0 }).toEqual({ ...singly, elapsedMs: 0 });
    },
  );

  ciTest('stops after its first failure, and covers all earlier seeds', async () => {
    const scenario = short('bug-double-vote');
    const outcome = await campaign({ scenario, spec: spec(1n, 400n), jobs: 3 });
    expect(outcome.endedBy).toBe('failures');
    expect(outcome.failures).toHaveLength(1);
    expect(outcome.lastSeed).toBe(BigInt(outcome.totals.runs));
    expect(outcome.totals.runs).toBeLessThan(400);
  });

  test('writes its failure to a readable file', async () => {
    const directory = join(temporaryFolder(), 'new', 'directory');
    const outcome = await campaign({
      scenario: short('bug-double-vote'),
      spec: spec(1n, 400n),
      failuresDirectory: directory,
    });
    const [failure] = outcome.failures;
    expect(readdirSync(directory)).toEqual([`vote-once-${failure!.result.hash}.json`]);
    const file = parseScheduleFile(readFileSync(failure!.artefact!, 'utf8'), 'x');
    expect(file.expect).toMatchObject({
      verdict: 'violation',
      property: 'Vote Once',
      hash: failure!.result.hash,
    });
  });

  ciTest(
    'reports whether a local violation leads to an end-to-end one in the same run',
    async () => {
      const outcome = await campaign({
        scenario: short('bug-double-vote'),
        spec: spec(1n, 60n),
        maxFailures: 3,
      });
      const local = outcome.failures.filter(({ violation }) => violation.kind === 'local');
      expect(local.length).toBeGreaterThan(0);
      for (const failure of local) {
        const { violation } = RERUNS.endToEnd(short('bug-double-vote'), failure);
        expect(violation?.kind).not.toBe('local');
      }
    },
  );

  test('keeps a violation whose diagnosis is lost, and the seeds of counted runs', async () => {
    const request = { scenario: short('bug-double-vote'), spec: spec(1n, 16n), maxFailures: 9 };
    let diagnoses = 0;
    const workers = localWorkers(request.scenario, request.spec, ({ runs }) => {
      if (runs.length > 0) return;
      diagnoses++;
      throw new RaftSimError('E_USAGE', { source: 'a worker', found: 'a hang', expected: 'none' });
    });
    const { found, counted = [], totals, error } = await campaign({ ...request, jobs: 1 }, workers);
    expect([error, totals.runs, diagnoses > 0]).toEqual([null, 16, true]);
    const further = counted.flatMap(({ seeds }) => seeds);
    expect(further.length).toBeGreaterThan(0);
    expect(new Set([...found.map(({ seed }) => seed), ...further]).size).toBe(totals.violations);
    expect(found.map(({ identity }) => identity)).toContain(counted[0]!.identity);
  });

  ciTest('distinguishes repeated failure kinds from new ones', async () => {
    const outcome = await campaign({
      scenario: short('bug-double-vote'),
      spec: spec(1n, 60n),
      maxFailures: 100,
    });
    expect(outcome.endedBy).toBe('done');
    expect(outcome.furtherFailures).toBeGreaterThan(0);
    expect(outcome.failures.length + outcome.furtherFailures).toBe(outcome.totals.violations);
  });

  ciTest('starts no new work after its time limit', async () => {
    const outcome = await campaign({
      scenario: short('calm'),
      spec: spec(1n, 1_000_000n),
      timeMs: 30,
    });
    expect(outcome.endedBy).toBe('time');
    expect(outcome.totals.runs).toBeGreaterThan(0);
    expect(outcome.lastSeed).toBe(BigInt(outcome.totals.runs));
  });

  test('can be interrupted', async () => {
    const outcome = await campaign(
      { scenario: short('calm'), spec: spec(1n, 1_000n) },
      undefined,
      AbortSignal.abort(),
    );
    expect(outcome.endedBy).toBe('interrupt');
    expect(outcome.lastSeed).toBeNull();
  });

  test('detects a peer that keeps state between runs', async () => {
    let steps = 0;
    const leaky: typeof raft = {
      ...raft,
      step(config, state, input): ReturnType<typeof raft.step> {
        const result = raft.step(config, state, input);
        const slower = steps++ % 997;
        const effects = result.effects.map((effect) =>
          effect.type === 'setTimer'
            ? { ...effect, minUs: effect.minUs + slower, maxUs: effect.maxUs + slower }
            : effect,
        );
        return { state: result.state, effects };
      },
    };
    const outcome = await campaign({ scenario: short('chaos', leaky), spec: spec(1n, 40n) });
    expect(outcome.endedBy).toBe('divergence');
    expect(outcome.divergences.length).toBeGreaterThan(0);
  });

  test('counts a violation that shows only when everything is frozen', async () => {
    const impure: typeof raft = {
      ...raft,
      step(config, state, input): ReturnType<typeof raft.step> {
        Object.assign(input, { seen: true });
        return raft.step(config, state, input);
      },
    };
    const outcome = await campaign({ scenario: short('calm', impure), spec: spec(1n, 4n) });
    expect(outcome.failures.map(({ violation }) => violation.kind)).toEqual(['contract']);
    expect(outcome.totals.violations).toBe(1);
  });

  ciTest('detects a failure that does not reproduce', async () => {
    const scenario = short('bug-double-vote');
    const request = spec(1n, 40n);
    const workers = localWorkers(scenario, request);
    const lying: FuzzWorkers = {
      ...workers,
      async run(chunk): Promise<FuzzResult> {
        const result = await workers.run(chunk);
        const failures = result.failures.map((each) => ({
          ...each,
          result: { ...each.result, hash: '0'.repeat(16) },
        }));
        return { ...result, failures };
      },
    };
    const outcome = await campaign({ scenario, spec: request }, lying);
    expect(outcome.error?.code).toBe('E_NONDETERMINISM');
    expect(outcome.endedBy).toBe('error');
  });

  test('stops where a worker fails, keeping earlier results', async () => {
    const scenario = short('calm');
    const request = spec(1n, 40n);
    const workers = localWorkers(scenario, request, ({ runs }) => {
      if (runs[0]!.seed === 13n)
        throw new RaftSimError('E_WORKER_LIMIT', { source: 'x', found: 'y', expected: 'z' });
    });
    const outcome = await campaign({ scenario, spec: request, jobs: 4 }, workers);
    expect(outcome.error?.code).toBe('E_WORKER_LIMIT');
    expect(outcome.totals.runs).toBe(12);
  });

  test('does not lose a verdict because its file cannot be written', async () => {
    const scenario = short('bug-double-vote');
    const outcome = await campaign({
      scenario,
      spec: spec(1n, 400n),
      failuresDirectory: '/dev/null/x',
    });
    expect(outcome.failures[0]!.artefact).toBeNull();
    expect(outcome.failures[0]!.artefactError?.code).toBe('E_WRITE');
  });
});

describe('what a campaign has not tested', () => {
  test('is reported: faults, coverage points, invariants', async () => {
    const scenario = short('chaos');
    const { totals } = await campaign({ scenario, spec: spec(1n, 1n) });
    const gaps = findGaps(scenario, totals);
    expect(gaps.situations).toContain('figure-8-window');
    expect(gaps.faults.length).toBeGreaterThan(0);
    expect(gaps.plantedBugMissed).toBe(false);
  });

  ciTest('is limited to what the scenario enables', async () => {
    const scenario = scenarioNamed('calm')!;
    const { totals } = await campaign({ scenario, spec: spec(1n, 4n) });
    expect(findGaps(scenario, totals)).toEqual({
      faults: [],
      situations: [],
      cells: [],
      contradicted: [],
      invariants: [],
      features: [],
      undecided: 0,
      plantedBugMissed: false,
      blindRegressions: [],
    });
  });

  test('includes a planted bug that was not found', async () => {
    const scenario = short('bug-double-vote', raft);
    const { totals } = await campaign({ scenario, spec: spec(1n, 2n) });
    expect(findGaps(scenario, totals).plantedBugMissed).toBe(true);
  });
});
