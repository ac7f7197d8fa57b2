/** Wrappers that change a peer's messages, and when it answers its clients and its service. */
import type { Effect, PeerMessage } from '../../contract/index.ts';
import { type AnyPeer, isTimer, layered, meaningOf, rulesWithout, setTimer } from './layer.ts';

interface Frame extends PeerMessage {
  readonly body: PeerMessage;
}

function kindOf(peer: AnyPeer, message: PeerMessage): string {
  return peer.kind?.(message) ?? message.type;
}

const bodyOf = (message: PeerMessage): PeerMessage => (message as Frame).body;

/** Wraps every message in a frame of one type. Its kinds have other names, in reverse order. */
export function withRenamedKinds(peer: AnyPeer): AnyPeer {
  const kinds = Object.entries(peer.kinds!).map(
    ([name, meaning]) => [`Msg${name}`, meaning] as const,
  );
  return layered(peer, {
    initial: {},
    members: {
      kinds: Object.fromEntries(kinds.toReversed()),
      kind: (message) => `Msg${kindOf(peer, bodyOf(message))}`,
      claims: (message, from, to) => peer.claims!(bodyOf(message), from, to),
      describe: (message) => peer.describe!(bodyOf(message)),
      digest: (message) => peer.digest!(bodyOf(message)),
    },
    onInput: (turn, input) =>
      turn.step('message' in input ? { ...input, message: bodyOf(input.message) } : input),
    onEffect({ effects }, effect) {
      if (effect.type !== 'send') return void effects.push(effect);
      const frame: Frame = { type: 'Frame', body: effect.message };
      effects.push({ ...effect, message: frame });
    },
  });
}

const GOSSIP: PeerMessage = { type: 'Gossip' };

const isGossip = ({ type }: PeerMessage): boolean => type === GOSSIP.type;

/** At each election or heartbeat timeout, also sends every server a message that it ignores. */
export function withExtraKind(peer: AnyPeer): AnyPeer {
  return layered(peer, {
    initial: {},
    members: {
      rules: rulesWithout(peer, 'Economy After Heal'),
      kinds: { Gossip: null, ...peer.kinds },
      kind: (message) => (isGossip(message) ? GOSSIP.type : kindOf(peer, message)),
      claims: (message, from, to) => (isGossip(message) ? null : peer.claims!(message, from, to)),
      describe: (message) => (isGossip(message) ? GOSSIP.type : peer.describe!(message)),
      digest: (message) => (isGossip(message) ? 0 : peer.digest!(message)),
    },
    onInput(turn, input) {
      if ('message' in input && isGossip(input.message)) return;
      turn.step(input);
      const meaning = input.type === 'timer' ? meaningOf(peer, input.timer) : null;
      if (meaning !== 'election' && meaning !== 'heartbeat') return;
      const { id, peers } = turn.config;
      for (const to of peers) {
        if (to !== id) turn.effects.push({ type: 'send', to, message: GOSSIP, requires: 0 });
      }
    },
  });
}

/** Answers clients in a step of its own, at the end of the instant. */
export function withLateAnswers(peer: AnyPeer): AnyPeer {
  return layered<{ answers: readonly Effect[] }>(peer, {
    initial: { answers: [] },
    timers: { answer: 'flush' },
    onEffect({ own, effects }, effect) {
      if (!('id' in effect)) return void effects.push(effect);
      if (own.answers.length === 0) effects.push(setTimer('answer', 0));
      own.answers = [...own.answers, effect];
    },
    onInput(turn, input) {
      if (!isTimer(input, 'answer')) return turn.step(input);
      turn.effects.push(...turn.own.answers);
      turn.own.answers = [];
    },
  });
}

/** Hands its service more work only when the service has reported the previous work as done. */
export function withOneApplyInFlight(peer: AnyPeer): AnyPeer {
  return layered<{ awaited: number; queued: readonly Effect[] }>(peer, {
    initial: { awaited: 0, queued: [] },
    onEffect({ own, effects }, effect) {
      const last = lastIndexOf(effect);
      if (last > 0 && own.awaited > 0) return void (own.queued = [...own.queued, effect]);
      if (last > 0) own.awaited = last;
      effects.push(effect);
    },
    onInput(turn, input) {
      const { own } = turn;
      if (input.type === 'applied' && input.index >= own.awaited) {
        turn.effects.push(...own.queued);
        own.awaited = Math.max(0, ...own.queued.map(lastIndexOf));
        own.queued = [];
      }
      turn.step(input);
    },
  });
}

/** The last index that an effect hands to the service; 0 for other effects. */
function lastIndexOf(effect: Effect): number {
  if (effect.type === 'apply') return effect.first + effect.entries.length - 1;
  return effect.type === 'applySnapshot' ? effect.snapshot.index : 0;
}
