/** A peer's design choices as flags, which are cheap to test in every step. */
import { DESIGN_CHOICES, type DesignChoice } from '../../contract/index.ts';

export type Design = Readonly<Record<DesignChoice, boolean>>;

function flagsOf(choices: readonly DesignChoice[]): Design {
  return Object.fromEntries(DESIGN_CHOICES.map((each) => [each, choices.includes(each)])) as Design;
}

/** The design of the Raft paper. */
export const PAPER_DESIGN = flagsOf([]);

export function designOf(choices: readonly DesignChoice[]): Design {
  return choices.length === 0 ? PAPER_DESIGN : flagsOf(choices);
}
