import { describe, expect, test } from '@jest/globals';
import { raft } from '../../raft/index.ts';
import { runSchedule } from '../run.ts';
import { CALM_CONFIG } from '../schedule/config.ts';
import { checkPeer } from './check-peer.ts';
import { completePeer } from './complete-peer.ts';

const { name, init, step, view } = raft;

describe('a peer', () => {
  test('needs four members', () => {
    const four = { name, init, step, view };
    expect(checkPeer(four, 'mine')).toBe(four);
    expect(checkPeer(raft, 'mine')).toBe(raft);
  });

  test.each<[object | null, string]>([
    [null, 'found null, expected a peer'],
    [{ name, init, step }, 'at view: found nothing, expected a function'],
    [{ ...raft, name: '' }, 'at name: found "", expected a short name'],
    [{ ...raft, claims: true }, 'at claims: found true, expected a function, or nothing'],
    [
      { ...raft, needs: ['watch'] },
      'at needs: found "watch", expected a list of these: chance, clock',
    ],
    [
      { ...raft, options: { fast: true } },
      'at options.fast.default: found nothing, expected a number',
    ],
    [
      { ...raft, options: { fast: { default: true, tries: [] } } },
      'at options.fast.tries: found a list of 0, expected a list of at least one value',
    ],
    [{ ...raft, states: 'mutabel' }, 'at states: found "mutabel", expected one of: immutable'],
    [{ ...raft, save: () => 0, restore: () => 0 }, 'found "immutable", expected \'mutable\', as'],
    [
      { ...raft, states: 'mutable', save: () => 0 },
      'at restore: found nothing, expected a function',
    ],
    [{ ...raft, rules: 'Next Beyond Match' }, 'expected a list of names'],
    [{ ...raft, kinds: {} }, 'at kinds: found an object, expected what each kind'],
    [{ ...raft, kinds: ['Vote'] }, 'at kinds: found a list of 1, expected what each kind'],
    [{ ...raft, kinds: { Vote: 'vote' } }, 'at kinds.Vote: found "vote", expected null or one of'],
    [
      { ...raft, messageKinds: [] },
      'at messageKinds: found a member that was removed, expected `kinds`',
    ],
    [
      { ...raft, messageKind: () => 0 },
      'at messageKind: found a member that was removed, expected `kind`',
    ],
    [
      { ...raft, claimedVote: () => 0 },
      'at claimedVote: found a member that was removed, expected `claims`',
    ],
    [
      { ...raft, claimedMatch: () => 0 },
      'at claimedMatch: found a member that was removed, expected `claims`',
    ],
  ])('that is invalid is rejected at every entry point: %#', (value, message) => {
    expect(() => checkPeer(value, 'mine')).toThrow(message);
    if (value !== null) expect(() => completePeer(value as typeof raft)).toThrow(message);
  });
});

describe("a peer's startup result", () => {
  const nothing = (): never => undefined as never;
  const schedule = {
    scenario: 'start',
    seed: { high: 0, low: 1 },
    config: CALM_CONFIG,
    faults: [],
  };

  test.each<[string, Partial<typeof raft>]>([
    ['at init: found nothing, expected an object with a state', { init: nothing }],
    ['at init, state: found nothing', { init: () => ({ effects: [] }) as never }],
    ['at init, effects: found nothing', { init: () => ({ state: 1 }) as never }],
    ['at view: found nothing', { view: nothing }],
    ['at view, log: found nothing', { view: () => ({ role: 'follower' }) as never }],
  ])('violates the contract if fields are missing: %s', (message, members) => {
    const peer = { name, init, step, view, ...members };
    expect(runSchedule(peer, schedule).violation?.message).toContain(message);
  });
});
