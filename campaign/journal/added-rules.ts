/** Tells which peers the rules of `ADDED_RULES` concern, so that the others can keep their results and baselines. */
import {
  BEHAVIOURS,
  hasBehaviour,
  type AddedRule,
  type Behaviour,
} from '../../contract/behaviours.ts';
import { allRules, type CheckedPeer } from '../../sim/check/invariants/rules.ts';

export const APPLIES_TO: Readonly<Record<AddedRule, (peer: CheckedPeer) => boolean>> = {
  shownConfiguration: ({ adapterTraits, inputs }) =>
    adapterTraits?.hasAdapter === true && inputs.includes('reconfigure'),
  comparedGetters: ({ adapterTraits, service }) =>
    adapterTraits?.ownStore !== undefined || (service !== undefined && service.lazy !== true),
  acknowledgedReads: ({ acknowledges }) => acknowledges !== undefined,
  readSnapshots: ({ adapterTraits }) => adapterTraits?.hasAdapter === true,
  leaderVotes: ({ adapterTraits }) => adapterTraits?.showsOwnVote === true,
  acceptedEntries: ({ adapterTraits }) => adapterTraits?.hasAdapter !== true,
  rewrittenEntries: ({ adapterTraits, makesClaims, storage }) =>
    makesClaims && (storage ?? 'log') === 'log' && adapterTraits?.files === undefined,
  startIndex: isLabSolution,
  wonTerm: isLabSolution,
  entryTerms: isLabSolution,
  trimmedLog: isLabSolution,
  // Only lab-3 has this rule, and no older baseline is of that scenario.
  electionTimer: () => false,
  shortReads: ({ adapterTraits }) => adapterTraits?.hasHadShortRead !== undefined,
};

function isLabSolution({ adapterTraits }: CheckedPeer): boolean {
  return adapterTraits?.unwritten !== undefined;
}

/** Whether a run of `peer` is the same with `checksVersion` as with the current one. */
export function isUnchangedSince(checksVersion: number, peer: CheckedPeer): boolean {
  const isIrrelevant = (each: Behaviour): boolean =>
    hasBehaviour({ checksVersion }, each) ||
    (each in APPLIES_TO && !APPLIES_TO[each as AddedRule](peer));
  return (
    (Object.keys(BEHAVIOURS) as Behaviour[]).every(isIrrelevant) &&
    allRules().every(({ since = 1, optionalSince = since }) => optionalSince <= checksVersion)
  );
}
