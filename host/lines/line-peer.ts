/** Adapts servers that speak the line protocol to the peer interface. */
import { FREEDOMS } from '../../contract/freedoms.ts';
import type {
  Effect,
  OptionValues,
  Peer,
  PeerConfig,
  PeerMessage,
  StepResult,
} from '../../contract/index.ts';
import { argumentsOf } from '../../lib/arguments.ts';
import { thrownAt } from '../../sim/peer/thrown.ts';
import { LineServer, type Channel, type Duties } from './server.ts';

/**
 * The members of {@link Peer} that describe a Raft, such as `inputs`, `design`, `options`, `kinds`
 * and `claims`. A host passes them on unchanged.
 */
export type Declarations<M extends PeerMessage = PeerMessage> = Omit<
  Peer<unknown, M>,
  'name' | 'init' | 'step' | 'view' | 'states' | 'save' | 'restore'
>;

/** The inputs that need no answer. */
const IGNORABLE = ['persisted', 'applied', 'snapshot'] as const;

type Ignored = readonly (typeof IGNORABLE)[number][];

export interface LineOptions<M extends PeerMessage = PeerMessage> extends Declarations<M> {
  /**
   * Inputs that the program has no use for. They are not sent, which saves time. A function gives
   * them for the options of a run. Default: none.
   */
  readonly ignores?: Ignored | ((options: OptionValues) => Ignored);
  /**
   * Set this for a library that is driven by `Tick()`. The host then fires the timer `tick` every
   * `tickUs` of the `init` line, and the program sets no timer for it. Default: false.
   */
  readonly ticks?: boolean;
  /**
   * Set this to let the host track open requests. It then rejects a read that stays unanswered for
   * three election timeouts of ticks or for 150 steps, ignores answers to requests that are not open,
   * and withholds the retry of a proposal or change that is still open. Default: false.
   */
  readonly tracksRequests?: boolean;
}

/**
 * Creates a peer whose servers answer on the channels that `open` returns. `source` names the
 * caller. Throws RaftSimError E_USAGE if an option is invalid.
 */
export function linePeer<M extends PeerMessage, C extends Channel>(
  source: string,
  options: LineOptions<M> & { readonly name: string },
  open: (config: PeerConfig) => C,
): Peer<LineServer<C>, M> {
  const {
    ignores = [],
    ticks = false,
    tracksRequests = false,
    needs = [],
    ...declarations
  } = options;
  const check = argumentsOf(source).list('needs', needs);
  const dutiesFor = (values: OptionValues): Duties => {
    const ignored = typeof ignores === 'function' ? ignores(values) : ignores;
    check.list('ignores', ignored);
    for (const name of ignored) {
      check.that('ignores', name, IGNORABLE.includes(name), `any of ${IGNORABLE.join(', ')}`);
    }
    return { ignores: ignored, ticks, tracksRequests };
  };
  for (const [name, value] of Object.entries({ ticks, tracksRequests })) {
    check.that(name, value, typeof value === 'boolean', 'true or false');
  }
  const fixed = typeof ignores === 'function' ? null : dutiesFor({});
  const byRun = new WeakMap<PeerConfig, Duties>();
  const dutiesOf = (config: PeerConfig): Duties =>
    fixed ?? byRun.getOrInsertComputed(config, () => dutiesFor(config.options ?? {}));
  // The stack shows the user's call, next to which the declarations usually are.
  const made = new Error(source);
  return {
    ...declarations,
    adapterTraits: {
      // The messages of a program are always copies.
      freedoms: FREEDOMS.filter((each) => each !== 'copied-messages'),
      ...declarations.adapterTraits,
      declaredAt: () => thrownAt(made),
    },
    states: 'mutable',
    needs: [...new Set(['chance' as const, ...needs])],
    init(config, durable) {
      const state = new LineServer(open(config), config);
      return resultOf(config, state, state.start(config, durable, dutiesOf(config)));
    },
    step: (config, state, input) =>
      resultOf(config, state, state.step(config, input, dutiesOf(config))),
    view: (state) => state.view,
  };
}

function resultOf<M extends PeerMessage, C extends Channel>(
  { sources }: PeerConfig,
  state: LineServer<C>,
  all: readonly Effect[],
): StepResult<LineServer<C>, M> {
  const effects = all as readonly Effect<M>[];
  return sources === true ? { state, effects, sources: state.takeSources() } : { state, effects };
}
