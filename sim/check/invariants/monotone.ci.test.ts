/** A server may count a snapshot as applied when it installs it, as in figure 13 of the paper. */
import { expect, test } from '@jest/globals';
import { editedSecond } from '../../../test/edited-peers.ts';
import { firstAlarm } from '../../../test/first-alarm.ts';
import { foundSeed } from '../../../test/found-seed.ts';

const INSTALL = "server.effects.push({ type: 'applySnapshot', snapshot });";
const FIGURE_13 = [INSTALL, `${INSTALL} server.state.lastApplied = snapshot.index;`];
const APPLIED = 'server.state.lastApplied = input.index;';

/** Whether the index of a server falls in this seed. */
function falls(low) {
  const peer = editedSecond(FIGURE_13);
  let hasFallen = false;
  const step = (config, before, input) => {
    const result = peer.step(config, before, input);
    hasFallen ||= result.state.lastApplied < before.lastApplied;
    return result;
  };
  firstAlarm({ ...peer, step }, 1, low);
  return hasFallen;
}

const seed = foundSeed('an `applied` input reports less than an installed snapshot', 5_000, falls);
const alarmOf = (peer) => firstAlarm(peer, 1, seed)?.what;

test('its index may then fall to the one that its service reports', () => {
  expect(alarmOf(editedSecond(FIGURE_13))).toBeUndefined();
});

test.each([
  [
    'falls further',
    [
      APPLIED,
      'server.state.lastApplied = input.index - Number(input.index < server.state.lastApplied);',
    ],
  ],
  [
    'falls from an entry that it has passed on',
    ['state.commitIndex = index;', 'state.commitIndex = state.lastApplied = index;'],
  ],
])('a server fails if its index %s', (_, edit) => {
  expect(alarmOf(editedSecond(FIGURE_13, edit))).toBe('Monotone Applied: applied-index-fell');
});
