/** What LeaseGuard adds to entries and snapshots (`core/lease-guard.ts`). */
import type { Clock, Us } from '../../contract/peer.ts';

/** When an entry was written, and the length of its lease, which may differ between leaders. */
export interface Written extends Clock {
  readonly leaseUs: Us;
}

export type Dated<T> = T & { readonly written?: Written };
