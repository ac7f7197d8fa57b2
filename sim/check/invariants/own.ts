/** Turns the predicates that users attach to their peers into invariants of the checker. */
import type { PeerId } from '../../../contract/index.ts';
import { describeValue } from '../../../lib/errors.ts';
import { partText } from '../../node/values.ts';
import { peerName } from '../explain.ts';
import { breach, type Finding } from '../finding.ts';
import { NOT_DUE, type Invariant, type InvariantContext } from '../invariant.ts';
import { Memory } from '../memory.ts';

/** A rule about the states of a peer's servers. `withInvariant` attaches it to the peer. */
export interface StateInvariant<S, Remembered = undefined, Replica = unknown> {
  /** Reports use the name, and `without` accepts it. It must differ from those of other checks. */
  readonly name: string;
  /** What must hold, in one sentence. Reports print it. */
  readonly statement?: string | undefined;
  /**
   * Returns whether the rule holds now that `context.server` has `state`. It is called after each start
   * and each step of a server, and must change nothing.
   */
  readonly holds: (state: S, context: StateContext<S, Remembered, Replica>) => boolean;
  /** What the rule knows when a run begins. The memory belongs to the run, so it outlives crashes. */
  readonly memory?: Remembered;
  /** Returns the next memory, after `holds` has returned true. It must not change the given one. */
  readonly remember?:
    | ((state: S, context: StateContext<S, Remembered, Replica>) => Remembered)
    | undefined;
}

export interface StateContext<S, Remembered = undefined, Replica = unknown> {
  /** The server that has just started or taken a step. */
  readonly server: PeerId;
  /** The states of all servers that are up, including `server`. */
  readonly states: ReadonlyMap<PeerId, S>;
  /**
   * The state of the service on `server`, without the simulator's sessions. A class with its own store
   * passes it to `runtime.applied`, and the rule gets a plain copy in which Maps and Sets are objects.
   * Whenever there is none, a rule that reads this is skipped.
   */
  readonly service: Replica;
  readonly memory: Remembered;
}

/** A rule as a peer carries it. @internal */
export interface OwnInvariant {
  readonly rule: StateInvariant<unknown, unknown>;
  /** Returns the user's line that attached the rule, such as `raft.ts:12`. */
  readonly source: () => string;
  /** Returns what the rule sees of a peer's state, or undefined if there is nothing to check. */
  readonly visible: (state: unknown) => unknown;
}

/** The checks that a peer carries with it, so that every run, shrink and report of it has them. @internal */
export interface Checked {
  /** The rules that `withInvariant` has attached. */
  readonly ownInvariants?: readonly OwnInvariant[] | undefined;
  /** The invariants of a test's configuration or options. They run like those that a command has registered. */
  readonly addedInvariants?: readonly Invariant[] | undefined;
}

const declared = new Set<string>();

/** Makes `name` known to the readers of options and files, which have no peer at hand. */
export function declareOwnName(name: string): void {
  declared.add(name);
}

/** The names of the rules that any peer of this thread carries. */
export function declaredOwnNames(): readonly string[] {
  return [...declared];
}

const converted = new WeakMap<readonly OwnInvariant[], readonly Invariant[]>();
const NO_INVARIANTS: readonly Invariant[] = [];

/** The invariants that `withInvariant` has attached to `peer`. The list is the same in each call. */
export function ownInvariantsOf(peer: object): readonly Invariant[] {
  const { ownInvariants: own } = peer as Checked;
  if (own === undefined) return NO_INVARIANTS;
  return converted.getOrInsertComputed(own, () => own.map(toInvariant));
}

function toInvariant({ rule, source, visible }: OwnInvariant): Invariant {
  const { name, statement = 'This must hold after every step.' } = rule;
  const memory = new Memory(name, rule.memory);
  return {
    name,
    kind: 'end-to-end',
    statement,
    source: source(),
    breaches: {
      false: breach<{ server: PeerId }>({
        words: ({ server }) => `The predicate is false for ${peerName(server)}.`,
      }),
    },
    afterEachStep(world, { node }) {
      try {
        return judge(world, node.id);
      } catch (error) {
        if (error === NO_SERVICE_STATE) return NOT_DUE;
        throw error;
      }
    },
  };

  function judge(world: InvariantContext, server: PeerId): Finding | typeof NOT_DUE | null {
    const stateOf = (id: PeerId): unknown => visible(world.stateOf!(id));
    const state = stateOf(server);
    if (state === undefined) return NOT_DUE;
    const context = new Context(world, server, memory.get(world.ledger), stateOf);
    const holds: unknown = rule.holds(state, context);
    // A missing `return` or an async function must count as neither answer.
    if (typeof holds !== 'boolean') throw new TypeError(`holds returned ${describeValue(holds)}`);
    if (!holds) {
      // The values are a detail and not facts, because they must not enter the failure's identity.
      const detail = describeReads(rule, world, context, stateOf);
      return { code: 'false', facts: { server }, detail };
    }
    if (rule.remember === undefined) return null;
    const next = rule.remember(state, context);
    if (next === undefined && rule.memory !== undefined)
      throw new TypeError('remember returned undefined in place of the next memory');
    memory.set(world.ledger, next);
    return null;
  }
}

/** This ends a rule that reads a state which the server has not reported. */
const NO_SERVICE_STATE = new Error('the state of the service is unknown');

type StateOf = (server: PeerId) => unknown;

class Context implements StateContext<unknown, unknown> {
  readonly server: PeerId;
  readonly memory: unknown;
  /** Whether the rule has read {@link service}. */
  readsService = false;
  readonly #world: InvariantContext;
  readonly #stateOf: StateOf;
  #states: Map<PeerId, unknown> | undefined;

  constructor(world: InvariantContext, server: PeerId, memory: unknown, stateOf: StateOf) {
    this.server = server;
    this.memory = memory;
    this.#world = world;
    this.#stateOf = stateOf;
  }

  /** A lazy service computes its state only for a rule that reads it. */
  get service(): unknown {
    const state = this.#world.nodes[this.server]!.service?.own;
    if (state === undefined) throw NO_SERVICE_STATE;
    this.readsService = true;
    return state;
  }

  /** The map is built on demand, because most rules read only one state. */
  get states(): ReadonlyMap<PeerId, unknown> {
    if (this.#states !== undefined) return this.#states;
    const states = new Map<PeerId, unknown>();
    for (const { id, up } of this.#world.nodes.slice(1)) {
      const state = up ? this.#stateOf(id) : undefined;
      if (state === undefined) continue;
      // Without the property, `Object.values(states)` would be empty, and a rule on it would always hold.
      Reflect.set(states.set(id, state), id, state);
    }
    return (this.#states = states);
  }
}

const MAX_VALUE_LENGTH = 60;

/** Evaluates a predicate once more, and lists the fields that it reads and the memory. */
function describeReads(
  rule: StateInvariant<unknown, unknown>,
  world: InvariantContext,
  context: Context,
  stateOf: StateOf,
): string | undefined {
  const { server, memory } = context;
  const reads = new Map<string, unknown>();
  const observed: StateOf = (id) => {
    const state = stateOf(id);
    if (typeof state !== 'object' || state === null) return state;
    return new Proxy(state, {
      get(target, key): unknown {
        const value: unknown = Reflect.get(target, key);
        // A method needs the real object to reach its private fields.
        if (typeof value === 'function')
          return Object.hasOwn(target, key) ? value : value.bind(target);
        if (typeof key === 'string') reads.set(`${peerName(id)}.${key}`, value);
        return value;
      },
    });
  };
  try {
    rule.holds(observed(server), new Context(world, server, memory, observed));
  } catch {
    // The predicate can tell a proxy from its state. The violation stands without the values.
  }
  if (context.readsService) reads.set(`the service of ${peerName(server)}`, context.service);
  if (memory !== undefined) reads.set('memory', memory);
  const parts = Array.from(
    reads,
    ([name, value]) => `${name} = ${partText(value, MAX_VALUE_LENGTH)}`,
  );
  return parts.length === 0 ? undefined : `It read ${parts.join(', ')}.`;
}
