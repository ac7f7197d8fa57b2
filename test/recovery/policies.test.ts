/** Liveness must not demand a policy that Raft leaves to the implementation. */
import { expect, test } from '@jest/globals';
import { modernRaft } from '../../raft/index.ts';
import { redefine } from '../../tools/mutants/edits.ts';
import { second } from './peers.ts';
import { replaySaved, savedRun } from '../peers/saved.ts';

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
  expect(replaySaved(peer, 'addition while a voter is down').verdict).toBe('pass');
});

test('it must add a voter while all are up', () => {
  const peer = refusing('voters.length > state.configuration.voters.length');
  const name = 'addition while all are up';
  expect(replaySaved(peer, name).violation.code).toBe('not-reconfigured');
  expect(savedRun(name).config.lostForGood).toBeUndefined();
});

test('a leader without a quorum has until the horizon to step down', () => {
  const name = 'leader without a quorum';
  expect(replaySaved(checkingQuorumEvery(1_000), name).violation.code).toBe('not-stepped-down');
  expect(replaySaved(checkingQuorumEvery(6), name).verdict).toBe('pass');
});
