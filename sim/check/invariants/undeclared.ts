/**
 * The features that a Raft may well have although its peer does not declare them. No run then tests them, so
 * every pass must name them.
 */
import type { Peer } from '../../../contract/peer.ts';
import type { CheckResult, SkipCode } from './catalogue.ts';

export const UNDECLARED = ['claims', 'reads', 'membership changes'] as const;

/** A feature that is tested only if the peer declares it. */
export type Undeclared = (typeof UNDECLARED)[number];

export interface MissingDeclaration {
  readonly name: Undeclared;
  /** What the peer lacks, such as "'read' in `inputs`". */
  readonly missing: string;
  /** The checks that the declaration would enable. There is at least one. */
  readonly checks: readonly CheckResult[];
}

const INPUTS = { reads: 'read', 'membership changes': 'reconfigure' } as const;

/** Says where the user declares the inputs of `peer`. */
export function placeOfInputs(peer: Peer): string {
  return peer.adapterTraits?.hasAdapter === true ? 'the adapter' : '`inputs`';
}

/** Lists the declarations for whose lack some of `results` are not applicable to `peer`. */
export function undeclaredIn(
  results: readonly CheckResult[],
  peer: Peer,
): readonly MissingDeclaration[] {
  return UNDECLARED.flatMap((name) => {
    const input = name === 'claims' ? null : INPUTS[name];
    const code: SkipCode = input === null ? 'nothing-claimed' : `no ${input}`;
    const checks = results.filter(({ why }) => why === code);
    const missing = input === null ? '`claims`' : `'${input}' in ${placeOfInputs(peer)}`;
    return checks.length === 0 ? [] : [{ name, missing, checks }];
  });
}
