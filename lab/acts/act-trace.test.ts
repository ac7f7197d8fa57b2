import { describe, expect, test } from '@jest/globals';
import { parseSeed } from '../../sim/random/choose.ts';
import type { LabRaft, MakeRaft } from '../api/api.ts';
import { makeFigure2Raft, type Figure2Raft } from '../examples/figure-2-raft.ts';
import { runLabClass, type LabRun } from '../run.ts';
import { labTestNamed } from '../suite/index.ts';
import { describeOpenCall, ActTrace } from './act-trace.ts';
import { brief } from './brief.ts';

interface Told {
  readonly run: LabRun;
  readonly lines: readonly string[];
  readonly positions: readonly number[];
}

async function told(name: string, make: MakeRaft): Promise<Told> {
  const lines: string[] = [];
  const positions: number[] = [];
  const trace = new ActTrace((position, line) => {
    positions.push(position);
    lines.push(line);
  });
  const run = await runLabClass(labTestNamed(name)!, {
    make,
    seed: parseSeed('1')!,
    observer: trace,
    onAct: trace.onAct,
    onReady: (world) => trace.attach(world),
  });
  return { run, lines, positions };
}

/** Polls every 10 ms, and persists its state each time. */
const polling: MakeRaft = (peers, me, persister, applyCh, env) => {
  env.go(async () => {
    for (;;) {
      persister.saveRaftState(new TextEncoder().encode('{"seen": 1}'));
      await env.sleep(10);
    }
  });
  return makeFigure2Raft(peers, me, persister, applyCh, env);
};

describe('a trace of lab-style servers', () => {
  test('shows their actions, but not their polling', async () => {
    const { run, lines, positions } = await told('TestBasicAgree2B', polling);
    expect(run.report.passed).toBe(true);
    const text = lines.join('\n');
    expect(text).toMatch(/ n\d +becomes leader of term 1/);
    expect(text).toMatch(/ n\d +start\(100\) returns index 1 in term 1/);
    expect(text).toMatch(/ n\d <- n\d +appendEntries \{term: 1, .*command: 100/);
    expect(text).toMatch(/ n\d +applies 3: 300/);
    expect(lines.filter((line) => line.includes('connects'))).toHaveLength(1);
    expect(lines.filter((line) => line.includes('stores 11 bytes: {seen: 1}'))).toHaveLength(3);
    expect(lines.length).toBeLessThan(run.events / 2);
    expect(positions).toEqual(positions.toSorted((a, b) => a - b));
  });

  test('does not affect the run', async () => {
    const { run } = await told('TestReElection2A', makeFigure2Raft);
    const seed = parseSeed('1')!;
    const alone = await runLabClass(labTestNamed('TestReElection2A')!, {
      make: makeFigure2Raft,
      seed,
    });
    expect(run).toEqual(alone);
  });
});

test('a handler that never returns is reported when the run ends', async () => {
  const stuck: MakeRaft = (...args): LabRaft => {
    const raft = makeFigure2Raft(...args) as Figure2Raft;
    return Object.assign(raft, { requestVote: () => new Promise(() => undefined) });
  };
  const { run } = await told('TestInitialElection2A', stuck);
  expect(run.report.failure).toMatch(/expected a leader, found none/);
  const longest = run.openCalls.toSorted((a, b) => b.forMs - a.forMs)[0]!;
  expect(longest.method).toBe('requestVote');
  expect(longest.forMs).toBeGreaterThan(4_000);
  expect(describeOpenCall(longest)).toMatch(
    /^n\d has not returned from requestVote for 4\.\d{3} s, called by n\d$/,
  );
});

test('plain data is abbreviated to one line', () => {
  expect(brief({ term: 2, data: new Uint8Array(300), none: null })).toBe(
    '{term: 2, data: 300 bytes, none: null}',
  );
  expect(brief([1, 2, 3, 4, 5, 6])).toBe('[1, ... 6] (6)');
  expect(brief('x'.repeat(5_000))).toBe(`"${'x'.repeat(21)}..."`);
  expect(brief(Object.fromEntries(Array.from({ length: 99 }, (_, i) => [i, i])))).toHaveLength(160);
});
