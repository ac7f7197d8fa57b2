/** Translates between `observes` and the flags with which checks used to say what they read. */
import type { Observation } from '../../contract/peer.ts';

export interface ObservationFlags {
  /** @deprecated Use `observes: ['kinds']`. */
  readonly readsKinds?: true;
  /** @deprecated Use `observes: ['claims']`. */
  readonly judgesClaims?: true;
  /** @deprecated Use `observes: ['service']`. */
  readonly judgesService?: true;
  /** @deprecated List the value in `observes`. */
  readonly readsReplies?: 'acknowledgements' | 'returns';
  /** @deprecated Use `observes: ['stable leader']`. */
  readonly needsStableLeader?: true;
  /** @deprecated Use `observes: ['disk']`. */
  readonly readsDisk?: true;
  /** @deprecated Use `observes: ['log']`. */
  readonly readsLog?: true;
  /** @deprecated List the value in `observes`. */
  readonly readsView?:
    | 'progress'
    | 'configuration'
    | 'entry terms'
    | 'leader'
    | 'reads without a lease';
}

/** The flag of each observation that had one. */
const FLAGS: readonly (readonly [Observation, keyof ObservationFlags, true | Observation])[] = [
  ['kinds', 'readsKinds', true],
  ['claims', 'judgesClaims', true],
  ['service', 'judgesService', true],
  ['stable leader', 'needsStableLeader', true],
  ['disk', 'readsDisk', true],
  ['log', 'readsLog', true],
  ...(['acknowledgements', 'returns'] as const).map((it) => [it, 'readsReplies', it] as const),
  ...(['progress', 'configuration', 'entry terms', 'leader', 'reads without a lease'] as const).map(
    (it) => [it, 'readsView', it] as const,
  ),
];

export function observationsOfFlags(check: ObservationFlags): Observation[] {
  return FLAGS.flatMap(([observation, flag, value]) => (check[flag] === value ? observation : []));
}

/** Gives a built-in check the flags that programs may still read. */
export function addFlags(check: { readonly observes?: readonly Observation[] }): void {
  for (const [observation, flag, value] of FLAGS) {
    if (check.observes?.includes(observation) === true) Object.assign(check, { [flag]: value });
  }
}
