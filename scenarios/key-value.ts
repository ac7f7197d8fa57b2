/** A key/value store: what most clusters keep, and what clients use wherever a peer does not say otherwise. */
import type { Service } from '../contract/index.ts';
import type { RegisterInput } from '../linearizability/model/register.ts';
import { store, type Store } from '../linearizability/model/store.ts';

/** Most of what clients do is about the first. */
const KEYS = ['x', 'x', 'y', 'z'];

/** Clients write and append values that nobody else writes, compare and set, and read. */
export const keyValue: Service<Store, RegisterInput> = {
  ...store,
  // With all keys from the start, states have one shape, which engines copy faster.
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
