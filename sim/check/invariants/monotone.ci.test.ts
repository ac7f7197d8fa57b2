/** A server may count a snapshot as applied when it installs it, as in figure 13 of the paper. */
import { expect, test } from '@jest/globals';
import { editedSecond } from '../../../test/edited-peers.ts';
import { firstAlarm } from '../../../test/first-alarm.ts';

const INSTALL = "server.effects.push({ type: 'applySnapshot', snapshot });";
const FIGURE_13 = [INSTALL, `${INSTALL} server.state.lastApplied = snapshot.index;`];
const APPLIED = 'server.state.lastApplied = input.index;';

/** In this seed, an `applied` input reports less than a snapshot that its server has installed. */
const alarmOf = (peer) => firstAlarm(peer, 1, 381, 'adaptive-5')?.what;

test('its index may then fall to the one that its service reports', () => {
  const peer = editedSecond(FIGURE_13);
  let falls = 0;
  const step = (config, before, input) => {
    const result = peer.step(config, before, input);
    if (result.state.lastApplied < before.lastApplied) falls++;
    return result;
  };
  expect(alarmOf({ ...peer, step })).toBeUndefined();
  expect(falls).toBeGreaterThan(0);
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
