/** The model and the workload for a class or a Go application that runs its own key/value store. */
import type { Command, Hidden, Service, StoreCall } from '../../contract/index.ts';
import { argumentsOf } from '../../lib/arguments.ts';
import { describeValue } from '../../lib/errors.ts';
import { store, type RegisterInput, type Store } from '../../linearizability/model/register.ts';
import { markBuiltIn } from '../../sim/peer/key-value.ts';

/** What `execute` receives by default, and what it must answer. Every written value is unique. */
export type StoreOperation =
  /** Answers with the value, or with null, undefined or `''` if the key has none. */
  | { readonly f: 'read'; readonly key: string }
  /** Sets the value, or appends to it. Answers with nothing, or with true. */
  | { readonly f: 'write' | 'append'; readonly key: string; readonly value: string }
  /** Sets the value to `to` if it is `from`. Answers with whether it did. */
  | { readonly f: 'cas'; readonly key: string; readonly from: string; readonly to: string };

/** Removes the key, whether it has a value or not. Answers with nothing, or with true. */
export interface StoreDelete {
  readonly f: 'delete';
  readonly key: string;
}

const WRITES = ['write', 'append', 'cas', 'delete'] as const;

export interface OwnStoreOptions<Name extends string = 'write' | 'append' | 'cas'> {
  /**
   * The operations that the store has besides `read`; at least one. With `delete`, `execute` receives a
   * {@link StoreDelete} too. Default: `['write']`.
   */
  readonly writes?: readonly Name[] | undefined;
  /** Whether the store applies a retried write only once. Default: false. */
  readonly sessions?: boolean | undefined;
}

/** Half of all operations use the first key, to increase contention. */
const KEYS = ['x', 'x', 'y', 'z'];

/** What every store with its own reads hides. */
export const SERVES_READS: Hidden = {
  'served reads': 'the store serves its own reads, which Linearizability checks',
};

/** The values that {@link ownStore} writes. */
const VALUE = /c\d+\.\d+(?:r\d+)?_/;

type Write = (typeof WRITES)[number];
type Input = RegisterInput | StoreDelete;

/** A deletion writes the value that a key has at first. */
const storeWithDelete: Service<Store, Input> = {
  ...(store as Service<Store, Input>),
  apply: (state, input) => store.apply(state, asRegister(input)),
  values: (input, output) => store.values!(asRegister(input), output),
  describe: (input, output) =>
    input.f === 'delete'
      ? `delete ${JSON.stringify(input.key)}${output === undefined ? ', never answered' : ''}`
      : store.describe!(input, output),
};

function asRegister(input: Input): RegisterInput {
  return input.f === 'delete' ? { f: 'write', key: input.key, value: null } : input;
}

/**
 * Whether the bytes of a logged command, as text, may be those of a call. A command in which no value
 * is readable may be that of any call, because the store may encode its values.
 *
 * @internal
 */
export function mayHoldWrite({ operation }: StoreCall, command: Command): boolean {
  const { value, to = value } = (operation ?? {}) as { value?: unknown; to?: unknown };
  const text = String(command);
  return typeof to !== 'string' || !VALUE.test(to) || !VALUE.test(text) || text.includes(to);
}

/**
 * Returns the `service` for an adapter whose `execute` calls a key/value store. Throws RaftSimError
 * E_USAGE if an option is invalid.
 *
 * To export the client history of such a store, give `raft-sim export history` a file from `failures/`,
 * because an exported trace lacks the store's answers.
 *
 * @example
 * await hostRaft({ entry, service: ownStore({ writes: ['write', 'cas'], sessions: true }) });
 */
export function ownStore(options?: OwnStoreOptions): Service<Store, RegisterInput>;
export function ownStore(options: OwnStoreOptions<Write>): Service<Store, Input>;
export function ownStore(options: OwnStoreOptions<Write> = {}): Service<Store, Input> {
  const { writes, sessions } = checked(options);
  const service: Service<Store, Input> = {
    ...(writes.includes('delete') ? storeWithDelete : (store as Service<Store, Input>)),
    sessions,
    request({ client, sequence, word, reads, retries = 0 }) {
      const key = KEYS[word & 3]!;
      if (reads) return { f: 'read', key };
      const f = writes[(word >>> 2) % writes.length]!;
      if (f === 'delete') return { f, key };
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
        `\`execute\` answered a ${f} with ${describeValue(result)}; expected ${expected}. If the call failed, it must throw, or return \`runtime.refused\` if it had no effect; in Go, it must return an error or \`sim.ErrRefused\``,
      );
    },
  };
  return markBuiltIn(service);
}

function checked(options: OwnStoreOptions<Write>): {
  writes: readonly Write[];
  sessions: boolean;
} {
  const check = argumentsOf('ownStore').known(options, ['writes', 'sessions']);
  const { writes = ['write'], sessions = false } = options;
  check.list('writes', writes);
  const areKnown = writes.length > 0 && writes.every((each) => WRITES.includes(each));
  check.that('writes', writes, areKnown, `one or more of ${WRITES.join(', ')}`);
  check.that('sessions', sessions, typeof sessions === 'boolean', 'true or false');
  return { writes, sessions };
}
