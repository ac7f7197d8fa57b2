import { change, delegate, reboot, reduce, restore } from './core.js';
import { peerOf } from './glue.js';

// The answer of the tracer's process must not be mixed with this.
process.stdout.write('loaded\n');

export const wrapped = peerOf('wrapped', {
  wrap: (node) => ({ groups: new Map([['main', [{ inner: Object.freeze(node) }]]]) }),
  unwrap: ({ groups }) => groups.get('main')[0].inner,
});
export const forgetful = peerOf('forgetful', { start: reboot });

const changing = (update) => (node, event) => {
  const next = update(node, (draft) => change(draft, event));
  return [next, { type: event.type === 'Vote' ? 'Voted' : 'Vote', from: next.id, term: next.term }];
};
const copying = (copy) => changing((node, edit) => edit((node = copy(node))) ?? node);

/** As in Immer, the draft is a proxy that is revoked, and the result is another, frozen object. */
function produce(node, edit) {
  const { proxy, revoke } = Proxy.revocable(structuredClone(node), {});
  edit(proxy);
  const result = Object.freeze(Object.fromEntries(Object.entries(proxy)));
  revoke();
  return result;
}

class Node {
  copy() {
    return Object.assign(new Node(), this);
  }
}

export const drafted = peerOf('drafted', { next: changing(produce) });
export const cloned = peerOf('cloned', { next: copying(structuredClone) });
export const instance = peerOf('instance', {
  start: (node) => Object.assign(new Node(), node),
  next: copying((node) => node.copy()),
});
export const mutable = {
  ...peerOf('mutable', { next: copying((node) => node) }),
  states: 'mutable',
};
export const throwing = peerOf('throwing', {
  next: (node, event) => reduce(event.type === 'Vote' ? null : node, event),
});
// Without peerModule, this file is found because it defines `step`.
export const forwarding = { ...wrapped, step: (...all) => wrapped.step(...all) };
export const delegating = peerOf('delegating', { next: delegate });
export const restoring = {
  ...forgetful,
  init: ({ id }, { term }) => ({
    state: restore({ id, term }),
    effects: [{ type: 'setTimer', timer: 'election', minUs: 150_000, maxUs: 300_000 }],
  }),
};
