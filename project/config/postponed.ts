/**
 * A campaign runs its seeds with a copy of the peer's bundle that has counters. The plain bundle need not be
 * fast until a run is repeated, so it is optimised only then.
 */

/** The work that is left for each bundle, by its URL. It is null unless the command is a campaign. */
let postponed: Map<string, () => void> | null = null;

export function postponeOptimising(isCampaign: boolean): void {
  postponed = isCampaign ? new Map() : null;
}

/** Calls `optimise` at once, unless the command is a campaign. */
export function optimiseWhenNeeded(url: string, optimise: () => void): void {
  if (postponed === null) optimise();
  else postponed.set(url, optimise);
}

/** Call this before a worker loads the bundles. It leaves out the one at `unneeded`. */
export function optimiseBundles(unneeded?: string): void {
  for (const [url, optimise] of postponed ?? []) {
    if (url === unneeded) continue;
    postponed!.delete(url);
    optimise();
  }
}
