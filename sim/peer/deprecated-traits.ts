/** Keeps the members of `Peer.adapterTraits` that 0.5.0 published as members of a `CompletePeer`. */
import type { AdapterTraits } from '../../contract/index.ts';
import { checksLostTo } from '../check/invariants/index.ts';

const MOVED = {
  adapterNotes: 'notes',
  obstacle: 'stalledBecause',
  recogniser: 'recogniser',
  longestElectionUs: 'longestElectionUs',
  initialMembers: 'initialMembers',
  makesCalls: 'isBlocking',
} as const;

export class DeprecatedTraits {
  /** @deprecated Read the checks of a campaign's result, which give the reason for each. */
  declare readonly unchecked?: Readonly<Record<string, string>> | undefined;
  /** @deprecated Only the simulator needs it. */
  declare readonly adapterNotes?: readonly string[] | undefined;
  /** @deprecated Only the simulator needs it. */
  declare readonly obstacle?: string | undefined;
  /** @deprecated Only the simulator needs it. */
  declare readonly recogniser?: unknown;
  /** @deprecated Only the simulator needs it. */
  declare readonly longestElectionUs?: number | undefined;
  /** @deprecated Only the simulator needs it. */
  declare readonly initialMembers?: 'voters' | 'everyone' | undefined;
  /** @deprecated Only the simulator needs it. */
  declare readonly makesCalls?: boolean | undefined;
}

for (const [former, name] of Object.entries(MOVED)) {
  Object.defineProperty(DeprecatedTraits.prototype, former, {
    get(this: { readonly adapterTraits?: AdapterTraits }): unknown {
      return Reflect.get(this.adapterTraits ?? {}, name);
    },
  });
}

Object.defineProperty(DeprecatedTraits.prototype, 'unchecked', {
  get(this: { readonly adapterTraits?: AdapterTraits }): unknown {
    const hidden = this.adapterTraits?.hidden;
    return hidden && checksLostTo(hidden);
  },
});
