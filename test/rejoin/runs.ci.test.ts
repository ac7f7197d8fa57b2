/** A follower that comes back empty, and a server that dies in silence, fail the faulty Rafts and no correct one. */
import { resolve } from 'node:path';
import { describe, expect, test } from '@jest/globals';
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
import { sized } from '../tier.ts';
import {
  awaitingAllVotes,
  CLASSES,
  declaring,
  FAULTY,
  PURE,
  pythonRaft,
  rejoiningProgram,
} from './peers.ts';
import { foundRun } from '../found-seed.ts';

const scenario = 'adaptive-5';

const SITUATIONS = {
  'an emptied follower': ({ ledger }) => ledger.emptiedFollower > 0,
  'a silent server': ({ nodes }, { config }) =>
    config.silentServers === true && nodes.some(({ id, up }) => id > 0 && !up),
};

/** Expects a pass of a seed that meets the situation, and of a sample of others. */
function expectSurvival(name, peer, situation = 'an emptied follower', options = {}) {
  const runOf = (seed) => run(peer, { scenario, seed, ...options });
  const meeting = foundRun(`${situation}: ${name}`, 500, runOf, ({ schedule }) => {
    const simulation = simulate({ peer, ...schedule });
    simulation.run();
    return SITUATIONS[situation](simulation, schedule);
  });
  const others = Array.from({ length: sized(1) }, (_, at) => runOf(at + 1));
  for (const { schedule, verdict, violation } of [meeting, ...others])
    expect([schedule.seed, verdict, violation?.message]).toEqual([
      schedule.seed,
      'pass',
      undefined,
    ]);
}

test.each(Object.entries({ ...PURE, ...CLASSES, 'a program': rejoiningProgram }))(
  '%s rejoins',
  async (name, make) => {
    expectSurvival(name, await make());
  },
);

(hasPython ? describe : describe.skip)('a process', () => {
  test('rejoins', () => expectSurvival('a process', pythonRaft()));
});

test('a program that waits briefly for all votes survives a silent server', async () => {
  expectSurvival('a program', await awaitingAllVotes(100), 'a silent server', { servers: 3 });
});

const failureOf = (name, peer, options = {}) =>
  foundRun(
    name,
    100,
    (seed) => run(peer, { scenario, seed, ...options }),
    ({ violation }) => violation !== null,
  );

const wasm = () => wasmPeer({ module: resolve('examples/wasm/raft.wasm'), rejoinsEmpty: true });

test.each(Object.entries({ ...FAULTY, WebAssembly: wasm }))(
  'the report names the emptied disk of %s',
  async (name, make) => {
    const { violation } = failureOf(name, await make());
    expect([violation.property, violation.notes.map(({ code }) => code)]).toEqual([
      'Liveness After Heal',
      expect.arrayContaining(['emptied-follower']),
    ]);
  },
);

test('a note gives the match index that a leader has kept for the emptied follower', () => {
  const { violation } = failureOf('a kept match index', declaring(second()));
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
  const { best } = shrink(peer, failureOf('a lost log', peer, { servers: 3 }).schedule, 300);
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
