import { afterEach, expect, test } from '@jest/globals';
import { keyValue } from '../../sim/peer/key-value.ts';
import { currentSetup, useSetup, useTestBinary } from '../config/under-test.ts';
import { isCorrected } from './corrections.ts';

afterEach(() => useSetup());

const PEERS = {
  pure: { service: keyValue },
  class: { service: keyValue, adapterTraits: { hasAdapter: true } },
  serving: { service: {} },
};

test.each([
  ['Liveness After Heal', '0.9.0', ['pure', 'class', 'serving']],
  ['Liveness After Heal', '0.10.0', []],
  ['Availability During Faults', '0.9.0', ['pure', 'class', 'serving']],
  ['Peer Contract', '0.9.0', ['pure', 'class', 'serving']],
  ['State Machine Safety', '0.9.0', ['class']],
  ['Vote Once', '0.9.0', []],
  ['Linearizability', '0.10.0', ['serving']],
  ['Linearizability', '0.11.0', []],
])('%s in a file of %s is corrected for %j', (property, version, names) => {
  const config = version === '0.9.0' ? { checksVersion: 6 } : {};
  const file = { engine: { version }, peer: {}, schedule: { config }, expect: { property } };
  expect(Object.keys(PEERS).filter((name) => isCorrected(PEERS[name], file))).toEqual(names);
});

test.each([
  'Restart Truth',
  'Log Matching',
  'Leader Append-Only',
  'Acknowledged Kept',
  'Liveness After Heal',
  'Availability During Faults',
])('%s is corrected in a file of 0.12.0 that a command has repeated', (property) => {
  const corrects = (checksVersion, code) =>
    isCorrected(
      { ...PEERS.pure, inputs: ['read'] },
      {
        engine: { version: '0.12.0' },
        peer: { name: 'mine', file: 'peer.ts', code },
        schedule: { config: { checksVersion } },
        expect: { property },
      },
    );
  expect([corrects(8, 'abc'), corrects(8, undefined), corrects(9, 'abc')]).toEqual([
    true,
    false,
    false,
  ]);
});

test.each(['Monotone Applied', 'Effect Ordering', 'Snapshot Truth'])(
  '%s is corrected in a file of 0.13.0 that a command has repeated',
  async (property) => {
    // This gives the code under test a digest, as a command does, without loading a peer.
    const code = 'abc';
    await useSetup({ ...currentSetup(), ownTests: 'mine' });
    useTestBinary('', code);
    const corrects = (version, digest) =>
      isCorrected(PEERS.pure, {
        engine: { version },
        peer: { file: 'mine', code: digest },
        schedule: { config: { checksVersion: 9 } },
        expect: { property },
      });
    expect([corrects('0.13.0', code), corrects('0.9.0', code)]).toEqual([true, true]);
    expect([corrects('0.13.0'), corrects('0.14.0', code)]).toEqual([false, false]);
    // A test does not know the digest of its peer, which may have been repaired since.
    await useSetup();
    expect(corrects('0.13.0', code)).toBe(false);
  },
);

const RULE = { with: ['Uncorrected Checks'] };

test.each([
  ['Snapshot Truth', '0.14.0', RULE, true],
  ['Snapshot Truth', '0.14.0', {}, false],
  ['Vote Once', '0.14.0', RULE, false],
  ['State Machine Safety', '0.13.0', { checks: 'end-to-end' }, true],
  ['State Machine Safety', '0.14.0', { ...RULE, without: ['Snapshot Truth'] }, true],
  ['State Machine Safety', '0.13.0', {}, false],
])('%s in a file of %s with %j is corrected: %s', (property, version, config, expected) => {
  const file = { engine: { version }, peer: {}, schedule: { config }, expect: { property } };
  expect(isCorrected(PEERS.pure, file)).toBe(expected);
});
