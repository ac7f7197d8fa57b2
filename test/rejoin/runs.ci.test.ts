/** A follower that comes back empty, and a server that dies in silence, fail the faulty Rafts and no correct one. */
import { resolve } from 'node:path';
import { describe, expect, jest, test } from '@jest/globals';
import { run } from '../../api/run.ts';
import { ASYNC_CLASS, hostEdited } from '../../host/class/testing.ts';
import { hostRaft, wasmPeer } from '../../host/index.ts';
import { shrink } from '../../index.ts';
import { runSchedule } from '../../sim/run.ts';
import { simulate } from '../../sim/simulate.ts';
import { second } from '../recovery/peers.ts';
import { errorOf } from '../error-of.ts';
import { hasPython } from '../python.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { leading, sized } from '../tier.ts';
import {
  awaitingAllVotes,
  CLASSES,
  declaring,
  FAULTY,
  PURE,
  pythonRaft,
  rejoiningProgram,
} from './peers.ts';

jest.setTimeout(1_800_000);

const scenario = 'adaptive-5';

/** Runs the seeds up to `last`, which must pass, and returns how many have met each fault. */
function meetingsOf(peer, last, options = {}) {
  const met = { emptied: 0, silent: 0 };
  for (let seed = 1; seed <= last; seed++) {
    const { schedule, verdict, violation } = run(peer, { scenario, seed, ...options });
    expect([seed, verdict, violation?.message]).toEqual([seed, 'pass', undefined]);
    const simulation = simulate({ peer, ...schedule });
    simulation.run();
    met.emptied += Number(simulation.ledger.emptiedFollower > 0);
    met.silent += Number(
      schedule.config.silentServers === true &&
        simulation.nodes.some(({ id, up }) => id > 0 && !up),
    );
  }
  return met;
}

test.each(leading(Object.keys(PURE), 0, 3))('%s rejoins', (name) => {
  // A Raft with a clock gets only timed runs, which seldom empty a disk. The first such seed is 34.
  const check = name === 'a Raft with leases on a clock' ? 34 : 10;
  expect(meetingsOf(PURE[name](), sized({ check, nightly: 2_000 })).emptied).toBeGreaterThan(0);
});

test.each(Object.keys(CLASSES))('%s rejoins', async (name) => {
  expect(
    meetingsOf(await CLASSES[name](), sized({ check: 2, nightly: 200 })).emptied,
  ).toBeGreaterThan(0);
});

test('a program rejoins', async () => {
  expect(
    meetingsOf(await rejoiningProgram(), sized({ check: 2, nightly: 100 })).emptied,
  ).toBeGreaterThan(0);
});

(hasPython ? describe : describe.skip)('a process', () => {
  test('rejoins', () => {
    const met = meetingsOf(pythonRaft(), sized({ check: 2, nightly: 200 }));
    expect(met.emptied).toBeGreaterThan(0);
  });
});

test('a program that waits briefly for all votes survives a silent server', async () => {
  const met = meetingsOf(await awaitingAllVotes(100), sized({ check: 4, nightly: 100 }), {
    servers: 3,
  });
  expect(met.silent).toBeGreaterThan(0);
});

const wasm = () => wasmPeer({ module: resolve('examples/wasm/raft.wasm'), rejoinsEmpty: true });

test.each([...leading(Object.entries(FAULTY), 0, 5), ['WebAssembly', [wasm, 2]]])(
  'the report names the emptied disk of %s',
  async (_, [make, seed]) => {
    const { violation } = run(await make(), { scenario, seed });
    expect([violation.property, violation.notes.map(({ code }) => code)]).toEqual([
      'Liveness After Heal',
      expect.arrayContaining(['emptied-follower']),
    ]);
  },
);

test('a note gives the match index that a leader has kept for the emptied follower', () => {
  const { violation } = run(declaring(second()), { scenario, seed: 1 });
  expect(violation.notes[0]).toEqual({
    code: 'stale-match',
    text: expect.stringMatching(
      /^n\d still has the match index [1-9]\d* for n\d, whose log ends at 0\./,
    ),
  });
});

test('a shrunk run keeps the steps that make its empty disk safe', async () => {
  // This follower takes the leader's commit index as it comes, which is right only while it keeps its disk.
  const correct = PURE['a plain Raft']();
  const step = (config, state, input) => {
    if (input.message?.matched > correct.view(state).log.lastIndex)
      throw new Error('the log was lost');
    return correct.step(config, state, input);
  };
  const peer = { ...correct, step };
  const { best } = shrink(peer, run(peer, { scenario, seed: 2, servers: 3 }).schedule, 300);
  expect(best.decisions).toContainEqual(expect.objectContaining({ do: 'restart', empty: true }));
  expect(runSchedule(peer, best.schedule)).toMatchObject({
    violation: { code: 'threw' },
    inapplicable: [],
  });
  // Without any one decision, the restart is skipped or still safe for the correct Raft.
  for (const left of best.decisions) {
    const decisions = best.decisions.filter((each) => each !== left);
    expect(runSchedule(correct, { ...best.schedule, decisions }).violation).toBeNull();
  }
});

const WAL_CLASS = ['wal-adapter', 'wal', 'raft'].map((name) => `examples/class/${name}.ts`);

test.each([
  ['`show` must return `leader`', ASYNC_CLASS, [[' leader, commitIndex', ' commitIndex']], {}],
  ['`show` must return `commitIndex`', ASYNC_CLASS, [['leader, commitIndex', 'leader']], {}],
  ['what the files of a server hold', WAL_CLASS, [], { files: 'kill' }],
])(
  'a class with `rejoinsEmpty` gets the usage error: %s',
  async (reason, files, edits, options) => {
    const peer = await hostEdited(temporaryFolder(), files, edits, {
      ...options,
      rejoinsEmpty: true,
    });
    expect(errorOf(() => run(peer, { seed: 1 }))).toMatchObject({
      code: 'E_USAGE',
      message: expect.stringContaining(reason),
    });
  },
);

test('a class that is no program cannot have silent servers', async () => {
  await expect(hostRaft({ entry: ASYNC_CLASS[0], silentServers: true })).rejects.toMatchObject({
    code: 'E_USAGE',
    message: expect.stringContaining('an HTTP program, which `silentServers` needs'),
  });
});
