/** The same peer after ordinary refactorings, none of which makes it more or less correct. */
import type { Effect, Peer, PeerMessage } from '../../contract/peer.ts';
import { completePeer } from '../../sim/peer/complete-peer.ts';
import { withRenamedMessages, withRenamedTimer } from './renamed.ts';

type Refactoring = (peer: Peer) => Peer;

function withEffects(peer: Peer, change: (effect: Effect) => Effect | Effect[]): Peer {
  const changed: Peer['step'] = (...args) => {
    const { state, effects } = peer.step(...args);
    return { state, effects: effects.flatMap(change) };
  };
  return {
    ...peer,
    init(...args) {
      const { state, effects } = peer.init(...args);
      return { state, effects: effects.flatMap(change) };
    },
    step: changed,
  };
}

const renamed = (fields: object, name: (old: string) => string): PeerMessage =>
  Object.fromEntries(Object.entries(fields).map(([key, value]) => [name(key), value])) as never;

const unwrap = (message: PeerMessage): PeerMessage =>
  renamed(Reflect.get(message, 'body') as object, (key) => key.slice(1));

/** Renames every field of a message, moves them all into `body`, and describes the result as JSON. */
const reshaped: Refactoring = (peer) => {
  const complete = completePeer(peer);
  const sending = withEffects(peer, (each) => {
    if (each.type !== 'send') return each;
    const body = renamed(each.message, (key) => `_${key}`);
    return { ...each, message: { type: 'Envelope', body } };
  });
  return {
    ...sending,
    step: (config, state, input) =>
      sending.step(
        config,
        state,
        'message' in input ? { ...input, message: unwrap(input.message) } : input,
      ),
    kind: (message) => complete.messageKinds[complete.messageKind(unwrap(message))]!,
    claims: (message, ...rest) => peer.claims!(unwrap(message), ...rest),
    digest: (message) => complete.digest(unwrap(message)),
    describe: (message) => JSON.stringify(message),
  };
};

const isHeld = (each: Effect): boolean =>
  each.type === 'send' && each.message.type === 'AppendEntries';

/** Holds back appends until a timer fires, `us` microseconds after the first. Without a delay, it means `flush`. */
function batched(us: number): Refactoring {
  const name = 'batch';
  return (peer) => {
    type Batching = { readonly inner: unknown; readonly outbox: readonly Effect[] };
    const timer: Effect = { type: 'setTimer', timer: name, minUs: us, maxUs: us };
    const batching: Peer<Batching> = {
      ...(peer as Peer<never>),
      timer: (each) => (each === name && us === 0 ? 'flush' : completePeer(peer).timer(each)),
      view: ({ inner }) => peer.view(inner),
      init(...args) {
        const { state, effects } = peer.init(...args);
        return { state: { inner: state, outbox: [] }, effects };
      },
      step(config, { inner, outbox }, input) {
        if (input.type === 'timer' && input.timer === name)
          return { state: { inner, outbox: [] }, effects: outbox };
        const { state, effects } = peer.step(config, inner, input);
        const held = effects.filter(isHeld);
        const rest = effects.filter((each) => !isHeld(each));
        // A leader that has stepped down sends nothing that it had batched.
        const kept = peer.view(state).role === 'leader' ? outbox : [];
        return {
          state: { inner: state, outbox: [...kept, ...held] },
          effects: held.length > 0 && kept.length === 0 ? [...rest, timer] : rest,
        };
      },
    };
    return batching;
  };
}

/** Adds a periodic timer that does nothing, as one for metrics would. */
const withMetrics: Refactoring = (peer) => {
  const timer: Effect = { type: 'setTimer', timer: 'metrics', minUs: 1_000_000, maxUs: 1_000_000 };
  return {
    ...peer,
    init(...args) {
      const { state, effects } = peer.init(...args);
      return { state, effects: [timer, ...effects] };
    },
    step: (config, state, input) =>
      input.type === 'timer' && input.timer === 'metrics'
        ? { state, effects: [timer] }
        : peer.step(config, state, input),
  };
};

export const REFACTORINGS: Readonly<Record<string, Refactoring>> = {
  'renamed kinds': (peer) => withRenamedMessages(peer),
  'renamed timers': (peer) => withRenamedTimer(withRenamedTimer(peer, 'election'), 'heartbeat'),
  'reshaped messages': reshaped,
  'a new field': (peer) =>
    withEffects(peer, (each) =>
      each.type === 'send' ? { ...each, message: { ...each.message, to: each.to } } : each,
    ),
  'another description': (peer) => ({ ...peer, describe: ({ type }) => `<${type}>` }),
  'a flush timer': batched(0),
  'a batching delay': batched(500),
  'a new timer': withMetrics,
  'all at once': (peer) => withMetrics(reshaped(withRenamedMessages(batched(500)(peer)))),
};
