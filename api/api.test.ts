import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { build } from 'esbuild';
import { run as commandLine } from '../test/command-line.ts';
import { Session } from '../debugger/session.ts';
import { drawSwarm, EVERYTHING } from './simulator.ts';
import { fuzz, modernRaft, raft, RaftSimError, run, runSchedule, type Peer } from '../index.ts';
import { doubleVote } from '../scenarios/bugs/votes.ts';
import { registerScenario, scenarioNamed } from '../scenarios/index.ts';
import { peerUnderTest } from '../scenarios/subject.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';
import { ciTest } from '../test/tiered-test.ts';
import { runInFolder } from '../test/command-in-folder.ts';

// @isolated: registers a scenario.

describe('run', () => {
  test('returns the same run as replay', async () => {
    const { out } = await commandLine('replay', '42', '--servers', '5');
    expect(out).toContain(run(raft, { seed: 42, servers: 5 }).hash);
  });

  ciTest('returns the same run as replay --peer, adapted to that peer', async () => {
    const module = join(temporaryFolder(), 'peer.ts');
    writeFileSync(module, `export { modernRaft as default } from 'raft-sim';`);
    for (const scenario of ['portfolio', 'chaos', 'chaos@macros']) {
      const { hash } = run(modernRaft, { seed: 7, servers: 3, scenario });
      const flags = ['--servers', '3', '--scenario', scenario, '--peer', module];
      expect((await runInFolder(['replay', '7', ...flags])).out).toContain(hash);
    }
  });

  test('restores the peer under test, also after an error', () => {
    const before = peerUnderTest();
    run(modernRaft, { seed: 1, servers: 1 });
    expect(() => run(modernRaft, { seed: 1, without: ['Nothing'] })).toThrow(RaftSimError);
    expect(peerUnderTest()).toBe(before);
  });

  test.each([
    [{}, 'at seed: found nothing'],
    [{ seed: -1 }, 'at seed'],
    [{ seed: 1, peers: 3 }, 'unknown option "peers"'],
    [{ seed: 1, servers: 0 }, 'at servers'],
    [{ seed: 1, without: 'Vote Once' }, 'at without'],
    [{ seed: 1, scenario: 'chaoss' }, 'the name of a scenario'],
    [{ seed: 1, scenario: 'canary' }, 'runs its own peer'],
  ])('rejects %j', (options, message) => {
    expect(() => run(raft, options as never)).toThrow(message);
  });
});

describe('fuzz', () => {
  ciTest('counts the runs of a pass, and lists what was not checked', () => {
    const result = fuzz(raft, { runs: 3, servers: 3, without: ['Vote Once', 'Accepted Entries'] });
    expect(result).toMatchObject({ verdict: 'pass', runs: 3, passed: 3, failures: [] });
    const disabled = expect.objectContaining({ name: 'Vote Once', status: 'disabled' });
    expect(result.notChecked).toContainEqual(disabled);
    expect(result.summary).toMatch(/^PASS: 3 of 3 runs passed/);
    expect(result.summary).toContain('Not tested  Vote Once, Accepted Entries (disabled)');
    expect(result.untested).toEqual(expect.arrayContaining(['Vote Once', 'Accepted Entries']));
    expect(result.notChecked.map(({ group }) => group)).not.toContain('audit');
  });

  test('stops at the first failure, and shrinks it', () => {
    const { verdict, runs, failures, summary } = fuzz(doubleVote, { shrink: 60 });
    const { seed, violation, schedule, shrunk } = failures[0]!;
    expect([verdict, BigInt(runs), failures.length]).toEqual(['violation', seed, 1]);
    expect(run(doubleVote, { seed })).toMatchObject({ violation, schedule });
    expect(runSchedule(doubleVote, shrunk!.schedule).violation).toEqual(shrunk!.violation);
    expect(summary.slice(summary.indexOf('\n\n') + 2).split('\n')).toEqual([
      ...shrunk!.text.split('\n'),
      '',
      '  Save       recordSchedule(PATH, peer, failures[0].shrunk.schedule), from raft-sim/property',
      `  Seed       adaptive-5:${seed}, in this release`,
    ]);
    expect(summary).not.toMatch(/.{101}/);
    const again = fuzz(doubleVote, { seeds: [seed, seed], maxFailures: 2, shrink: false });
    expect(again).toMatchObject({ violations: 2, failures: [{ shrunk: null }] });
  });

  test('does not pass if a run reaches a limit', () => {
    const calm = scenarioNamed('calm')!;
    const draw: typeof calm.draw = (seed, servers) => {
      const { config } = calm.draw(seed, servers);
      return { config: { ...config, limits: { ...config.limits, maxEvents: 10 } }, faults: [] };
    };
    registerScenario({ ...calm, name: 'short', draw });
    const result = fuzz(raft, { seeds: { first: 5, last: '6' }, scenario: 'short' });
    expect(result).toMatchObject({ verdict: 'limit', passed: 0 });
    expect(result.limits.map(({ seed }) => seed)).toEqual([5n, 6n]);
  });

  test('detects a peer that mutates its state, or keeps state between runs', () => {
    const base = raft as Peer;
    const mutating: Peer = {
      ...base,
      step: (config, state, input) => base.step(config, Object.assign(state!, state), input),
    };
    const { failures } = fuzz(mutating, { runs: 1, servers: 1 });
    expect(failures[0]?.violation.kind).toBe('contract');
    let starts = 0;
    const leaking: Peer = {
      ...base,
      init: (...args) => ({ ...base.init(...args), ...(starts++ > 0 && { effects: [] }) }),
    };
    expect(() => fuzz(leaking, { runs: 1, servers: 1 })).toThrow('not deterministic');
  });

  test.each([
    { runs: 0 },
    { runs: null },
    { seeds: [] },
    { seeds: 5 },
    { seeds: { first: 2, last: 1 } },
    { seeds: [1], runs: 1 },
    { maxFailures: 0 },
    { shrink: 'yes' },
    { seed: 1 },
  ])('rejects %j', (options) => {
    expect(() => fuzz(raft, options as never)).toThrow(RaftSimError);
  });
});

ciTest('the root entry point bundles for a browser', async () => {
  const options = { bundle: true, write: false, platform: 'browser', logLevel: 'silent' } as const;
  expect((await build({ ...options, entryPoints: ['index.ts'] })).errors).toEqual([]);
});

test('a schedule from drawSwarm has its history checked, and gives a debugger the same run', () => {
  const { config } = drawSwarm(1, 3, EVERYTHING);
  const short = { ...config, healAtUs: 3_000_000, durationUs: 3_000_000 };
  const schedule = { scenario: 'mine', seed: 1, config: short, faults: [] };
  const { hash, evaluations } = runSchedule(raft, schedule);
  expect(evaluations['Linearizability']).toBeGreaterThan(0);
  expect(new Session(raft, schedule).recording.result.hash).toBe(hash);
});
