/**
 * A seed token, such as `adaptive-5:42`, is a seed together with its scenario. A bare number means
 * another run in each scenario, so reports print tokens.
 */
import { formatSeed, type SeedLike } from './choose.ts';

/** The token of a generated run. */
export function tokenOf(run: { readonly scenario: string; readonly seed: SeedLike }): string {
  return `${run.scenario}:${formatSeed(run.seed)}`;
}

/** Splits `text` at its last colon, without validating the parts. Returns null unless a digit follows it. */
export function splitToken(
  text: string,
): { readonly scenario: string; readonly seeds: string } | null {
  const [, scenario, seeds] = /^(.+):([0-9][^:]*)$/.exec(text) ?? [];
  return scenario === undefined ? null : { scenario, seeds: seeds! };
}
