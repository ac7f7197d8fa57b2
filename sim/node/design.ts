/** A peer's design choices as flags, which are cheap to test in every step. */
import { DESIGN_CHOICES, type DesignChoice } from '../../contract/index.ts';

export type Design = Readonly<Record<DesignChoice, boolean>>;

function flagsOf(choices: readonly DesignChoice[]): Design {
  return Object.fromEntries(DESIGN_CHOICES.map((each) => [each, choices.includes(each)])) as Design;
}

/** The design of the Raft paper. */
export const PAPER_DESIGN = flagsOf([]);

/** `unique-ids` follows the run and not the peer, so that a schedule saved without it keeps its run. */
export function designOf(choices: readonly DesignChoice[], uniqueIds = false): Design {
  if (choices.length === 0 && !uniqueIds) return PAPER_DESIGN;
  return { ...flagsOf(choices), 'unique-ids': uniqueIds || choices.includes('stops-when-removed') };
}
