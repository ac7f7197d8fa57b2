/** What LeaseGuard adds to entries and snapshots (`core/lease-guard.ts`). */
import type { Clock, Us } from '../../contract/peer.ts';

/** When a leader wrote an entry, and how long a leader may read by it. Servers need not agree on that length. */
export interface Written extends Clock {
  readonly leaseUs: Us;
}

export type Dated<T> = T & { readonly written?: Written };
