/** Adapts servers that speak the line protocol to the peer interface. */
import type { Effect, Peer, PeerConfig, PeerMessage, StepResult } from '../../contract/index.ts';
import { argumentsOf } from '../../lib/arguments.ts';
import { Server, type Channel, type Protocol } from './server.ts';

/**
 * The members of {@link Peer} that describe a Raft, such as `inputs`, `design`, `options`, `kinds`
 * and `claims`. A host passes them on unchanged.
 */
export type Declarations<M extends PeerMessage = PeerMessage> = Omit<
  Peer<unknown, M>,
  | 'name'
  | 'init'
  | 'step'
  | 'view'
  | 'states'
  | 'save'
  | 'restore'
  | 'messageKinds'
  | 'messageKind'
  | 'claimedVote'
  | 'claimedMatch'
>;

/** The inputs that need no answer. */
const IGNORABLE = ['persisted', 'applied', 'snapshot'] as const;

export interface LineOptions<M extends PeerMessage = PeerMessage> extends Declarations<M> {
  /** Inputs that the program has no use for. They are not sent, which saves time. Default: none. */
  readonly ignores?: readonly (typeof IGNORABLE)[number][];
}

/**
 * Creates a peer whose servers answer on the channels that `open` returns. `source` names the
 * caller. Throws RaftSimError E_USAGE if `ignores` is invalid.
 */
export function linePeer<M extends PeerMessage, C extends Channel>(
  source: string,
  options: LineOptions<M> & { readonly name: string },
  protocol: Protocol,
  open: (config: PeerConfig) => C,
): Peer<Server<C>, M> {
  const { ignores = [], needs = [], ...declarations } = options;
  const check = argumentsOf(source).list('ignores', ignores).list('needs', needs);
  for (const name of ignores) {
    check.that('ignores', name, IGNORABLE.includes(name), `any of ${IGNORABLE.join(', ')}`);
  }
  return {
    ...declarations,
    states: 'mutable',
    needs: [...new Set(['chance' as const, ...needs])],
    init(config, durable) {
      const state = new Server(protocol, open(config), config);
      return resultOf(config, state, state.start(config, durable));
    },
    step: (config, state, input) => resultOf(config, state, state.step(config, input, ignores)),
    view: (state) => state.view,
  };
}

function resultOf<M extends PeerMessage, C extends Channel>(
  { sources }: PeerConfig,
  state: Server<C>,
  all: readonly Effect[],
): StepResult<Server<C>, M> {
  const effects = all as readonly Effect<M>[];
  return sources === true ? { state, effects, sources: state.takeSources() } : { state, effects };
}
