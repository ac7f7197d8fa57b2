/** The default service: a key/value store with a workload for its clients. */
import type { Service } from '../../contract/index.ts';
import { store, type RegisterInput, type Store } from '../../linearizability/model/register.ts';

/** Half of all requests use the first key, to increase contention. */
const KEYS = ['x', 'x', 'y', 'z'];

/** Clients read, write, append, and compare-and-set. Every written value is unique. */
export const keyValue: Service<Store, RegisterInput> = {
  ...store,
  // Starting with all keys gives every state one shape, which JavaScript engines copy faster.
  initial: { x: null, y: null, z: null },
  request({ client, sequence, word, reads }) {
    const key = KEYS[word & 3]!;
    const kind = (word >>> 2) & 7;
    if (reads || kind < 2) return { f: 'read', key };
    const value = `${client}.${sequence} `;
    if (kind < 5) return { f: 'write', key, value };
    if (kind < 7) return { f: 'append', key, value };
    return { f: 'cas', key, from: `${client}.${sequence - 1} `, to: value };
  },
  lazy: true,
};

interface Requesting {
  readonly request: object;
}

/** The `request` functions of the built-in services. A user's service may borrow one. */
const builtInRequests = new WeakSet<object>();

export function markBuiltIn<T extends Requesting>(service: T): T {
  builtInRequests.add(service.request);
  return service;
}

markBuiltIn(keyValue);

/** Whether the user's code chooses the operations of `service`. */
export function hasOwnRequest(service: Requesting | undefined): boolean {
  return service !== undefined && !builtInRequests.has(service.request);
}
