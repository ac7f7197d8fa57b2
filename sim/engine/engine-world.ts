/** The world as the engine's own parts (host, outbox, timekeeper) see it: they may also ask adversaries to strike. */
import type { PeerMessage } from '../../contract/index.ts';
import type { Adversaries } from '../faults/adversaries.ts';
import type { Replicated } from '../clients/replicated.ts';
import type { FaultInjector } from '../faults/injector.ts';
import type { Recovery } from '../faults/recovery.ts';
import type { World } from '../world/world.ts';

export interface WholeWorld<S, M extends PeerMessage> extends World<S, M> {
  readonly adversaries: Adversaries;
  readonly injector: FaultInjector<S, M>;
  readonly recovery: Recovery<S, M>;
  /** What the servers run for the clients; null: nothing. */
  readonly replicated: Replicated | null;
}
