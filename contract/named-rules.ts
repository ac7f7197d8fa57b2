/** The parts of checks that have a name of their own, by which `without` disables one and keeps the rest of its check. */
export const NAMED_RULES = {
  shownConfiguration: 'Shown Configuration',
  comparedGetters: 'Compared Getters',
  acknowledgedReads: 'Acknowledged Reads',
  readSnapshots: 'Snapshot Claims',
  leaderVotes: 'Leader Votes',
  acceptedEntries: 'Accepted Entries',
  rewrittenEntries: 'Rewritten Entries',
  shortReads: 'Short Reads',
} as const;

export type NamedRule = keyof typeof NAMED_RULES;

/** Whether a run has `rule`, which it does unless it disables it. */
export function hasRule(
  run: { readonly without?: readonly string[] | undefined } | undefined,
  rule: NamedRule,
): boolean {
  return run?.without?.includes(NAMED_RULES[rule]) !== true;
}
