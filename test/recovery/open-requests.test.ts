/** Requests from the chaos phase may still be open during the recovery. */
import { expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/cluster.ts';
import { modernRaft } from '../../raft/index.ts';
import { runSchedule, runToEnd } from '../../sim/run.ts';
import { savedRun } from '../peers/saved.ts';

function withOpenRead(id) {
  const cluster = new Cluster(modernRaft);
  cluster.elect(2);
  const script = cluster.schedule();
  const times = { healAtUs: 1_000, durationUs: 10_000_000 };
  const config = { ...script.config, recovery: 'thorough', ...times };
  const decisions = [...script.decisions, { do: 'ask', node: 2, request: { type: 'read', id } }];
  return runSchedule(modernRaft, { ...script, seed: 61, config, decisions });
}

test("a read that has the id of the probe's write does not complete that write", () => {
  const { events } = withOpenRead('c1.2');
  expect(withOpenRead('c1.1')).toMatchObject({ verdict: 'pass', recovery: 'recovered', events });
});

/** The built-in Raft, whose leader holds a membership change until this many of its timers have fired. */
function holdingChanges(timers) {
  return {
    ...modernRaft,
    init(...args) {
      const { state, effects } = modernRaft.init(...args);
      return { state: { raft: state, held: null, waits: timers }, effects };
    },
    view: ({ raft }) => modernRaft.view(raft),
    step(config, { raft, held, waits }, input) {
      if (input.type === 'reconfigure' && held === null && modernRaft.view(raft).role === 'leader')
        return { state: { raft, held: input, waits: timers }, effects: [] };
      if (input.type === 'reconfigure' && held !== null)
        return {
          state: { raft, held, waits },
          effects: [{ type: 'requestDropped', id: input.id, leader: 0 }],
        };
      const first = modernRaft.step(config, raft, input);
      if (input.type === 'timer') waits--;
      const isDue = held !== null && (waits <= 0 || modernRaft.view(first.state).role !== 'leader');
      if (!isDue) return { state: { raft: first.state, held, waits }, effects: first.effects };
      const { state, effects } = modernRaft.step(config, first.state, held);
      return { state: { raft: state, held: null, waits }, effects: [...first.effects, ...effects] };
    },
  };
}

test.each([
  ['while only a quorum is healthy', 70, []],
  ['during a transfer to a server that it demotes', 25, ['late change']],
])('a membership change may begin %s', (when, timers, excuses) => {
  const peer = holdingChanges(timers);
  const { violation, recovery, ledger } = runToEnd(peer, savedRun(`change ${when}`));
  expect([violation, recovery.liveness.verdict, ledger.excuses]).toEqual([
    null,
    'recovered',
    excuses,
  ]);
});
