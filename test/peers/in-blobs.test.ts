/** A peer with blob storage is crashed and checked like any other, as far as it is visible. */
import { describe, expect, test } from '@jest/globals';
import { exportNamed } from '../../record/exports/index.ts';
import { parseTrace } from '../../record/exports/trace/parse.ts';
import { Recording } from '../../record/recording.ts';
import { serverAt } from '../../record/server.ts';
import { describeConsequences } from '../../record/format/events.ts';
import { describeDisabled } from '../../record/format/checks.ts';
import { strategyNamed } from '../../search/strategies/index.ts';
import { runSchedule, type RunResult } from '../../sim/run.ts';
import { Cluster } from '../../api/cluster/cluster.ts';
import { sized } from '../tier.ts';
import { inBlobs } from './in-blobs.ts';
import { ciTest } from '../tiered-test.ts';

const SEEDS = sized(4);

const MID_WRITE = { name: 'crash-mid-write', chancePpm: 10_000, forUs: 300_000 } as const;

function runs(peer: typeof inBlobs, strategy: string, count = SEEDS): RunResult[] {
  return Array.from({ length: count }, (_, i) => {
    const seed = { high: 0, low: i + 1 };
    const { config, ...rest } = strategyNamed(strategy)!.draw(seed, 3 + (i % 3));
    const disk = { ...config.disk, onCrash: 'tear' } as const;
    const adversaries = config.adversaries.length > 0 ? [MID_WRITE] : [];
    const torn = { ...config, disk, adversaries };
    return runSchedule(peer, { scenario: 'blobs', seed, ...rest, config: torn });
  });
}

function broken(results: readonly RunResult[]): (string | undefined)[] {
  return results.flatMap(({ violation }) => violation?.code ?? []);
}

ciTest('raises no alarm, liveness included', () => {
  const results = [...runs(inBlobs, 'timed'), ...runs(inBlobs, 'macros')];
  expect(broken(results)).toEqual([]);
  const torn = results.reduce((sum, { tally }) => sum + tally.faults['write-torn'].applied, 0);
  expect(torn).toBeGreaterThan(0);
});

test('a forgotten vote is detected', () => {
  const forgetful: typeof inBlobs = {
    ...inBlobs,
    init(config, durable) {
      const files = Object.entries(durable.blobs ?? {}).filter(([key]) => key !== 'vote');
      return inBlobs.init(config, { ...durable, blobs: Object.fromEntries(files) });
    },
  };
  expect(broken(runs(forgetful, 'timed'))).toContain('forgot-term');
});

describe('the report lists the invariants that are disabled for it', () => {
  test('with the reasons', () => {
    const [{ unwatched, evaluations }] = runs(inBlobs, 'timed', 1) as [RunResult];
    const inBlobsOnly = unwatched.filter(({ why }) => why === 'log-in-blobs');
    expect(inBlobsOnly.map(({ name }) => name)).toEqual(
      expect.arrayContaining(['Log Matching', 'Commit Durability', 'Effect Ordering']),
    );
    expect(describeDisabled(unwatched)).toBe(
      `${inBlobsOnly.length} checks (the log is in the peer’s own format)`,
    );
    // The report omits opt-in checks, but the result lists them.
    expect(unwatched.map(({ name }) => name)).toEqual(
      expect.arrayContaining(['Next Beyond Match', 'Economy After Heal']),
    );
    expect(evaluations['Leader Completeness']).toBeGreaterThan(0);
    expect(evaluations['State Machine Safety']).toBeGreaterThan(0);
  });

  test('a peer must declare where it keeps its log', () => {
    const { storage: _, ...undeclared } = inBlobs;
    expect(() => runs(undeclared, 'timed', 1)).toThrow(
      expect.objectContaining({ code: 'E_USAGE', path: 'storage' }),
    );
  });
});

test('a crash during a journal write leaves a prefix of the write', () => {
  const cluster = new Cluster(inBlobs);
  cluster.timeout(1);
  cluster.settle();
  for (const command of ['a', 'b', 'c']) cluster.propose(1, command);
  // The leader sends the proposals at the end of the instant, so n2 receives them together.
  cluster.timeout(1, 'flush');
  const [message] = cluster.messages().filter(({ to }) => to === 2);
  cluster.deliver(message!);
  // The truncation record, and two of three entries.
  cluster.crash(2, { writes: 0, torn: { parts: 0, entries: 3 } });
  cluster.restart(2);
  const { log } = cluster.view(2);
  const commands = [2, 3, 4].map((index) => log.entryAt(index)?.command);
  expect(commands).toEqual(['a', 'b', undefined]);

  const recording = new Recording(inBlobs, cluster.schedule(), { strict: false });
  const told = recording.events.flatMap(({ number }) => describeConsequences(recording, number));
  expect(told).toContain('appends 4 to blob journal 0 (w6)');
  const { disk } = serverAt(recording, 2, recording.length);
  expect(disk?.blobs).toMatchObject({ 'journal 0': 5 });
  const trace = parseTrace(exportNamed('trace')!.print(recording, {}), 'the trace');
  const effects = trace.events.flatMap((event) => event.effects);
  expect(effects).toContainEqual(['saveBlob', 6, 'journal 0', 4, 1]);
});
