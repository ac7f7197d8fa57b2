/** Liveness must not demand a policy that Raft leaves to the implementation. */
import { expect, test } from '@jest/globals';
import { run } from '../../api/run.ts';
import { modernRaft } from '../../raft/index.ts';
import { runSchedule } from '../../sim/run.ts';
import { redefine } from '../../tools/mutants/edits.ts';
import { second } from './peers.ts';

function asStoredBy090(peer, schedule) {
  return runSchedule(peer, { ...schedule, config: { ...schedule.config, checksVersion: 6 } });
}

function refusing(condition) {
  return second(
    redefine(
      'onReconfigure(server, id, configuration)',
      `const { state } = server;
      const { voters } = configuration;
      const responsive = voters.filter((it) => it === server.config.id || progressOf(state, it)?.matchIndex);
      if (state.role === 'leader' && ${condition}) { ensureOwnEntry(server); refuse(server, id); }
      else original(server, id, configuration);`,
    ),
  );
}

/** The built-in Raft, whose leader checks its quorum `factor` times less often. */
function checkingQuorumEvery(factor) {
  const slowed = (effect) =>
    effect.type === 'setTimer' && effect.timer === 'quorum'
      ? { ...effect, minUs: factor * effect.minUs, maxUs: factor * effect.maxUs }
      : effect;
  return {
    ...modernRaft,
    step(config, before, input) {
      const { state, effects } = modernRaft.step(config, before, input);
      return { state, effects: effects.map(slowed) };
    },
  };
}

test('a leader may refuse to add a voter while another is down', () => {
  const peer = refusing('voters.length > 2 && 2 * responsive.length <= voters.length');
  const { verdict, schedule } = run(peer, { seed: 'adaptive-4:49' });
  expect(verdict).toBe('pass');
  expect(asStoredBy090(peer, schedule).verdict).toBe('pass');
});

test('it must add a voter while all are up', () => {
  const peer = refusing('voters.length > state.configuration.voters.length');
  const { violation, schedule } = run(peer, { seed: 'adaptive-4:5' });
  expect([violation.code, schedule.config.lostForGood]).toEqual(['not-reconfigured', undefined]);
});

test('a leader without a quorum has until the horizon to step down', () => {
  const slow = checkingQuorumEvery(6);
  const { verdict, schedule } = run(slow, { seed: 'adaptive-4:14' });
  expect(verdict).toBe('pass');
  expect(asStoredBy090(slow, schedule).verdict).toBe('pass');
  const never = checkingQuorumEvery(1_000);
  expect(run(never, { seed: 'adaptive-4:14' }).violation.code).toBe('not-stepped-down');
});
