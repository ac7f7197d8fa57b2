import { expect, test } from '@jest/globals';
import type { Durable, PeerConfig } from '../../contract/index.ts';
import { raft } from '../../raft/index.ts';
import { completePeer } from './complete-peer.ts';
import { FrozenError, FrozenPeer } from './frozen.ts';
import { thrownAt } from './thrown.ts';

test('mutating an argument is reported with its location', () => {
  const greedy = {
    ...raft,
    init(config: PeerConfig, durable: Durable) {
      (durable as { term: number }).term = 7;
      return raft.init(config, durable);
    },
  };
  const peer = new FrozenPeer(completePeer(greedy));
  const call = (): unknown => peer.init({ id: 1 } as PeerConfig, { term: 0 } as unknown as Durable);
  expect(call).toThrow(FrozenError);
  try {
    call();
  } catch (error) {
    expect(String(error)).toContain("the field 'term'");
    expect(thrownAt(error)).toMatch(/frozen\.test\.ts:\d+:\d+$/);
  }
});

test('a state that cannot be frozen is reported with the declaration that it needs', () => {
  const state = { global: new Proxy({}, { preventExtensions: () => false }) };
  const start = (declared: object) => () => {
    const peer = { ...raft, ...declared, init: () => ({ state, effects: [] }) };
    return new FrozenPeer(completePeer(peer)).init({ id: 1 } as PeerConfig, {} as Durable);
  };
  expect(start({})).toThrow("declare states: 'mutable'");
  expect(start({ states: 'mutable' })).not.toThrow();
});
