/** What lab-style servers may await, and how a run fails if they await anything else. */
import { randomInt } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { parseSeed } from '../../sim/random/choose.ts';
import type { LabEnv, MakeRaft } from '../api/api.ts';
import { makeFigure2Raft } from '../examples/figure-2-raft.ts';
import { runLabClass } from '../run.ts';
import { labTestNamed } from '../suite/index.ts';

function withTask(task: (env: LabEnv) => Promise<void>): MakeRaft {
  return (peers, me, persister, applyCh, env) => {
    env.go(() => task(env));
    return makeFigure2Raft(peers, me, persister, applyCh, env);
  };
}

async function failureOf(make: MakeRaft, name = 'TestInitialElection2A'): Promise<string | null> {
  const { report } = await runLabClass(labTestNamed(name)!, { make, seed: parseSeed('1')! });
  return report.failure;
}

test.each([
  ['Math.random', 'env.int', () => void Math.random()],
  ['Date.now', 'env.nowMs', () => void Date.now()],
  ['setTimeout', 'env.sleep', () => void setTimeout(() => {}, 1)],
  ['setTimeout', 'env.sleep', () => void pause(1)],
  ['crypto.randomInt', 'env.int', () => void randomInt(7)],
])('%s in a task, long after its start, is a violation', async (name, instead, call) => {
  const make = withTask(async (env) => {
    await env.sleep(300);
    await Promise.resolve();
    call();
  });
  expect(await failureOf(make)).toMatch(
    new RegExp(`n1 threw .*called ${name}; use ${instead} instead.*, at .*awaiting\\.test\\.ts:`),
  );
});

test('a task that resumes after file I/O is a violation', async () => {
  const make = withTask(async (env) => {
    await stat('.');
    await env.sleep(10);
  });
  expect(await failureOf(make)).toMatch(
    /n\d threw HostWaitError: awaited a timer.*, at .*awaiting\.test\.ts:\d+/,
  );
});

test('a task may write to the console', async () => {
  const make = withTask(async (env) => {
    await env.sleep(10);
    await new Promise<void>((resolve) => void process.stderr.write('', () => resolve()));
  });
  expect(await failureOf(make)).toBeNull();
});

test('a service waits for the snapshot that it has asked for', async () => {
  const make: MakeRaft = (...args) =>
    Object.assign(makeFigure2Raft(...args), { snapshot: () => new Promise(() => {}) });
  const labTest = labTestNamed('TestSnapshotBasic2D')!;
  const { report, openCalls } = await runLabClass(labTest, { make, seed: parseSeed('1')! });
  expect(report.failure).toMatch(/^expected 3 servers to agree on \d+, found no agreement/);
  expect(openCalls.map(({ method, from }) => [method, from])).toContainEqual(['snapshot', 0]);
});

test('other code in the same thread may use the clock while a run begins', async () => {
  const beside = async (): Promise<void> => {
    for (let turn = 0; turn < 100; turn++) {
      await Promise.resolve();
      performance.now();
    }
  };
  const [failure] = await Promise.all([failureOf(makeFigure2Raft), beside()]);
  expect(failure).toBeNull();
});
