/** The model and the workload for a class that runs its own key/value store. */
import type { Service } from '../../contract/index.ts';
import { argumentsOf } from '../../lib/arguments.ts';
import { describeValue, didYouMean, RaftSimError } from '../../lib/errors.ts';
import { store, type RegisterInput, type Store } from '../../linearizability/model/register.ts';

/** What `execute` receives by default, and what it must answer. Every written value is unique. */
export type StoreOperation =
  /** Answers with the value, or with null, undefined or `''` if the key has none. */
  | { readonly f: 'read'; readonly key: string }
  /** Sets the value, or appends to it. Answers with nothing, or with true. */
  | { readonly f: 'write' | 'append'; readonly key: string; readonly value: string }
  /** Sets the value to `to` if it is `from`. Answers with whether it did. */
  | { readonly f: 'cas'; readonly key: string; readonly from: string; readonly to: string };

const WRITES = ['write', 'append', 'cas'] as const;

export interface OwnStoreOptions {
  /** The operations that the store has besides `read`; at least one. Default: `['write']`. */
  readonly writes?: readonly (typeof WRITES)[number][] | undefined;
  /** Whether the store applies a retried write only once. Default: false. */
  readonly sessions?: boolean | undefined;
}

/** Half of all operations use the first key, to increase contention. */
const KEYS = ['x', 'x', 'y', 'z'];

/**
 * Returns the `service` for an adapter whose `execute` calls a key/value store. Throws RaftSimError
 * E_USAGE if an option is invalid.
 *
 * @example
 * await hostRaft({ entry, service: ownStore({ writes: ['write', 'cas'], sessions: true }) });
 */
export function ownStore(options: OwnStoreOptions = {}): Service<Store, RegisterInput> {
  const { writes, sessions } = checked(options);
  return {
    ...store,
    sessions,
    request({ client, sequence, word, reads, retries = 0 }) {
      const key = KEYS[word & 3]!;
      if (reads) return { f: 'read', key };
      const f = writes[(word >>> 2) % writes.length]!;
      // The value survives escaping and quoting, and no other value contains it.
      const value = `c${client}.${sequence}${retries === 0 ? '' : `r${retries}`}_`;
      return f === 'cas'
        ? { f, key, from: `c${client}.${sequence - 1}_`, to: value }
        : { f, key, value };
    },
    outputOf({ f }, result) {
      if (f === 'read' && (result === null || typeof result === 'string')) return result || null;
      if (f === 'cas' && typeof result === 'boolean') return result;
      if (f !== 'read' && f !== 'cas' && (result === null || result === true)) return null;
      const expected =
        { read: 'a string or nothing', cas: 'true or false' }[f as string] ?? 'nothing';
      throw new TypeError(
        `\`execute\` answered a ${f} with ${describeValue(result)}; expected ${expected}. If the call failed, it must throw, or return \`runtime.refused\` if it had no effect`,
      );
    },
  };
}

function checked(options: OwnStoreOptions): {
  writes: readonly (typeof WRITES)[number][];
  sessions: boolean;
} {
  const check = argumentsOf('ownStore').object('options', options);
  const { writes = ['write'], sessions = false, ...others } = options;
  check.list('writes', writes);
  const areKnown = writes.length > 0 && writes.every((each) => WRITES.includes(each));
  check.that('writes', writes, areKnown, `one or more of ${WRITES.join(', ')}`);
  check.that('sessions', sessions, typeof sessions === 'boolean', 'true or false');
  for (const path of Object.keys(others)) {
    const hint = didYouMean(path, ['writes', 'sessions']);
    if (hint === '') continue;
    const expected = 'writes or sessions';
    throw new RaftSimError('E_USAGE', {
      source: 'ownStore',
      path,
      found: 'an unknown option',
      expected,
      hint,
    });
  }
  return { writes, sessions };
}
