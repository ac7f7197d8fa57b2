/** A server may count a snapshot as applied when it installs it, as in figure 13 of the paper. */
import { expect, test } from '@jest/globals';
import { retry } from '../../../campaign/failures/retry.ts';
import { run, withInvariant } from '../../../index.ts';
import { editedSecond } from '../../../test/edited-peers.ts';
import { firstAlarm } from '../../../test/first-alarm.ts';

const INSTALL = "server.effects.push({ type: 'applySnapshot', snapshot });";
const FIGURE_13 = [INSTALL, `${INSTALL} server.state.lastApplied = snapshot.index;`];
const APPLIED = 'server.state.lastApplied = input.index;';

/** In this seed, an `applied` input reports less than a snapshot that its server has installed. */
const alarmOf = (peer) => firstAlarm(peer, 1, 451, 'adaptive-5')?.what;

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

const strictRun = (peer) => run(peer, { seed: 'adaptive-5:451', with: ['Uncorrected Checks'] });

test('the rule Uncorrected Checks forbids that', () => {
  expect(strictRun(editedSecond(FIGURE_13)).violation?.code).toBe('applied-index-fell');
});

test.each([
  ['passes', (peer) => peer, 'repaired'],
  [
    'fails',
    (peer) => withInvariant(peer, { name: 'Early', holds: ({ commitIndex }) => commitIndex < 1 }),
    'corrected',
  ],
])('a test warns of a passing file of 0.13.0 only if its seed fails: it %s', (_, wrap, status) => {
  const peer = wrap(editedSecond(FIGURE_13));
  const { schedule } = run(peer, { seed: 'adaptive-5:451' });
  const { walk: _walk, ...rest } = schedule;
  const file = {
    path: 'a.json',
    engine: { version: '0.13.0' },
    peer: { name: peer.name, file: 'peer.ts', code: 'abc' },
    schedule: {
      ...rest,
      config: { ...rest.config, healAtUs: rest.config.durationUs },
      decisions: [],
    },
    expect: { property: 'Monotone Applied' },
  };
  expect(retry(peer, { files: [file], isTest: true, searches: true }).status).toBe(status);
  expect(retry(peer, { files: [file], isTest: true }).status).toBe('repaired');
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
