/**
 * A walker chooses the next event of a random walk, and is the core of a search strategy. Walk
 * plans name their walker, which a strategy or a user registers here.
 */
import type { PeerMessage } from '../../../contract/peer.ts';
import { argumentsOf } from '../../../lib/arguments.ts';
import { Registry } from '../../../lib/registry.ts';
import type { SimEvent } from '../../node/events.ts';
import type { WalkerPlan } from '../../schedule/schedule.ts';
import type { Dice } from './dice.ts';
import type { Moves } from './moves.ts';

export interface Walker {
  /** Returns the next event, made by one of `moves`, or null if it finds no possible move. */
  next<S, M extends PeerMessage>(moves: Moves<S, M>): SimEvent | null;
  /** Called when a message is sent. */
  onSend?(event: SimEvent): void;
  clone(): Walker;
}

/** Creates the walker for a cluster of `size` servers. It must take all randomness from `dice`. */
export type MakeWalker<P extends WalkerPlan = WalkerPlan> = (
  plan: P,
  dice: Dice,
  size: number,
) => Walker;

const walkers = new Registry<MakeWalker<never>>('walker');

/**
 * Registers `make` for plans of this `kind`. Throws RaftSimError E_USAGE if the kind is taken.
 *
 * @example
 * registerWalker('first-come', () => new FirstCome());
 * runSchedule(raft, { ...schedule, walk: { ...plan, walker: { kind: 'first-come' } } });
 */
export function registerWalker<P extends WalkerPlan>(kind: P['kind'], make: MakeWalker<P>): void {
  argumentsOf('registerWalker').text('kind', kind).function('make', make);
  walkers.add(kind, make);
}

/** Creates the walker that a plan names. Throws RaftSimError E_SCHEMA if it is not registered. */
export function createWalker(plan: WalkerPlan, dice: Dice, size: number): Walker {
  const place = { source: 'the plan of a walk', path: 'walker.kind' };
  return (walkers.expect(plan.kind, 'E_SCHEMA', place) as MakeWalker)(plan, dice, size);
}
