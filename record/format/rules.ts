/** Which rules did not watch a run, in words. */
import type { Unwatched } from '../../sim/check/unwatched.ts';

export type { Unwatched };

const REASONS: Readonly<Record<Unwatched['why'], string>> = {
  'left-out': 'left out',
  'not-asked-for': 'bookkeeping rules that this peer does not name',
  'no-promise': 'only promises to users are checked',
  'nothing-claimed': 'the peer does not say what its messages claim',
  'log-in-blobs': 'the peer keeps its log in blobs, which the world cannot read',
  'log-not-shown': 'the peer shows no more of its log than what is applied',
  'state-hidden': 'such a peer does not show its state',
  'nothing-to-judge': 'nothing to judge in this run',
  'not-listed': 'not in the list of invariants',
};

/** More names than these say less than their number does. */
const NAMED = 5;

/** `Vote Once (left out); 16 rules (only promises to users are checked)`; empty if all rules watched. */
export function describeUnwatched(unwatched: readonly Unwatched[]): string {
  const reasons = Object.keys(REASONS) as Unwatched['why'][];
  return reasons
    .map((why) => ({ why, names: unwatched.filter((each) => each.why === why) }))
    .filter(({ names }) => names.length > 0)
    .map(({ why, names }) => {
      const isLong = names.length > NAMED && why !== 'left-out';
      const rules = isLong ? `${names.length} rules` : names.map(({ name }) => name).join(', ');
      return `${rules} (${REASONS[why]})`;
    })
    .join('; ');
}
