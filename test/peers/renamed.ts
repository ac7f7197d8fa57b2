/** The same peer with other names for its messages or timers, as after a refactoring. */
import type { Peer, StepResult } from '../../contract/peer.ts';
import { completePeer } from '../../sim/peer/complete-peer.ts';

/** Renames the message kind `only`, or all kinds. */
export function withRenamedMessages(peer: Peer, only?: string): Peer {
  const renamed = (kind: string): string => ((only ?? kind) === kind ? `Msg${kind}` : kind);
  return {
    ...peer,
    kinds: Object.fromEntries(
      Object.entries(peer.kinds!).map(([kind, use]) => [renamed(kind), use]),
    ),
    kind: (message) => renamed(peer.kind?.(message) ?? message.type),
  };
}

export function withRenamedTimer(peer: Peer, old: string): Peer {
  const next = `${old}-2`;
  const renamed = ({ state, effects }: StepResult<unknown>): StepResult<unknown> => ({
    state,
    effects: effects.map((each) =>
      'timer' in each && each.timer === old ? { ...each, timer: next } : each,
    ),
  });
  return {
    ...peer,
    timer: (name) => completePeer(peer).timer(name === next ? old : name),
    init: (...args) => renamed(peer.init(...args)),
    step(config, state, input) {
      const isRenamed = input.type === 'timer' && input.timer === next;
      return renamed(peer.step(config, state, isRenamed ? { ...input, timer: old } : input));
    },
  };
}
