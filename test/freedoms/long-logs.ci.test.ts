/** A long log waits for brief timers and is bounded in bytes, and a pass says how far it got. */
import { expect, test } from '@jest/globals';
import { fuzz, run } from '../../index.ts';
import { OF_PURE_TEMPLATE } from '../../tools/mutants/designs.ts';
import { editedTemplate } from '../edited-peers.ts';
import { foundSeed } from '../found-seed.ts';

const WHOLE = { longLogCommands: 1_100, longLogCommitted: 1_100, longLogStoppedAt: 0 };
const flushing = editedTemplate(...OF_PURE_TEMPLATE['group-commit']);
const isLong = (seed) => run(flushing, { seed, servers: 3 }).longLog?.longLogCommands === 1_100;
const LONG = { seed: foundSeed('a long log', 4_000, isLong), servers: 3 };

/** Adds a timer of 5 ms that does nothing, and runs all the time while `polls(state)`. */
function polling(peer, polls) {
  const poll = { type: 'setTimer', timer: 'poll', minUs: 5_000, maxUs: 5_000 };
  const armed = ({ state, effects }) => ({
    state,
    effects: polls(state) ? [poll, ...effects] : effects,
  });
  return {
    ...peer,
    init: (...args) => armed(peer.init(...args)),
    step: (config, state, input) =>
      armed(input.timer === 'poll' ? { state, effects: [] } : peer.step(config, state, input)),
  };
}

test.each([
  ['flushes on a timer', flushing],
  [
    'also sets that timer as it starts',
    editedTemplate(...OF_PURE_TEMPLATE['group-commit'], [
      'return { state, effects: [electionTimer(config)] };',
      "return { state, effects: [electionTimer(config), { type: 'setTimer', timer: 'sync', minUs: 2000, maxUs: 2000 }] };",
    ]),
  ],
  [
    'writes at each brief heartbeat',
    {
      ...editedTemplate(
        ['const { heartbeatUs } = config;', 'const heartbeatUs = 10_000;'],
        ['  state.leader = leader;', '  state.leader = leader; saveTermAndVote(server);'],
      ),
      timer: (name) => (name === 'election' ? name : null),
    },
  ],
  ['also polls', polling(flushing, () => true)],
  ['also polls while it leads', polling(flushing, ({ role }) => role === 'leader')],
])('the whole log commits at a peer that %s', (_, peer) => {
  for (const servers of [3, 5])
    expect(run(peer, { ...LONG, servers })).toMatchObject({ verdict: 'pass', longLog: WHOLE });
});

test('a pass names the long log that has stalled', () => {
  // A script waits only for brief timers, and for those that mean `flush`.
  const slow = (it) => (it.timer === 'sync' ? { ...it, minUs: 20_000, maxUs: 20_000 } : it);
  const step = (...args) => {
    const { state, effects } = flushing.step(...args);
    return { state, effects: effects.map(slow) };
  };
  const peer = { ...flushing, step };
  const stalls = (seed) => {
    const { longLog } = run(peer, { seed, servers: 3 });
    return longLog?.longLogCommands === 1_100 && longLog.longLogCommitted < 10;
  };
  const seeds = [foundSeed('a stalled long log', 4_000, stalls)];
  const { verdict, summary } = fuzz(peer, { seeds, servers: 3 });
  expect(verdict).toBe('pass');
  expect(summary).toMatch(
    /Not tested +long logs \(only \d of their 1100 commands were committed\)/,
  );
});

test.each([
  ['text', "'x'.repeat(1 << 20)"],
  ['text in a tuple', "[1, 2, 'x'.repeat(1 << 20)]"],
  ['bytes', 'new Uint8Array(1 << 20)'],
])('a log stops growing if each write has a megabyte of %s, and its run continues', (_, data) => {
  const peer = editedTemplate(
    ['export interface State {', `const data = ${data}; export interface State {`],
    ["name: 'my-raft',", "name: 'my-raft', storage: 'log',"],
    [
      'after, entries });',
      "after, entries }, { type: 'saveBlob', token: ++state.lastWrite, key: 'all', data });",
    ],
  );
  const { verdict, recovery, longLog } = run(peer, LONG);
  expect([verdict, recovery]).toEqual(['pass', 'recovered']);
  expect(longLog.longLogStoppedAt).toBeGreaterThan(100);
  expect(longLog.longLogStoppedAt).toBeLessThan(300);
});
