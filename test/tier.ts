/**
 * The two tiers of tests: `check` before a commit, and `ci`, which includes it, for each push. The variable `TIER`
 * selects one. A file named `*.ci.test.ts` belongs to the second; for a single test, see tiered-test.ts.
 *
 * The variable `SCALE` enlarges the samples of the CI tier.
 */

/** .ci/release sets this. It has installed the tools that CI lacks, and wants the newest releases of the others. */
export const IS_RELEASE: boolean = process.env['RELEASE'] === '1';

/** Whether this run is at the CI tier. Throws Error if `TIER` names no tier. */
export function isCi(name = process.env['TIER'] ?? 'check'): boolean {
  if (name === 'check' || name === 'ci') return name === 'ci';
  throw new Error(`TIER: found ${name}, expected check or ci`);
}

/** The factor for the samples of the CI tier. Throws Error unless `SCALE` is a positive integer. */
export function scaleOf(text = process.env['SCALE'] ?? '1'): number {
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw new Error(`SCALE: found ${text}, expected a positive integer`);
}

/** The size of a sample in this run. Each size must be large enough to fail if the claim is wrong. */
export function sized(check: number, ci = check): number {
  return isCi() ? ci * scaleOf() : check;
}

/**
 * The first `check` rows before a commit, and the first `ci` in CI. With a `SCALE`, these are all rows. List the most
 * different rows first, and cheap ones before expensive ones.
 *
 * Give `ci` only if the rows share one assertion, and have no expected values of their own.
 */
export function leading<const T>(rows: readonly T[], check: number, ci = Infinity): readonly T[] {
  if (!isCi()) return rows.slice(0, check);
  return scaleOf() > 1 ? rows : rows.slice(0, ci);
}

/** Whether one of Jest's arguments, which an editor may have escaped, names a file of the CI tier. */
export function namesCiFile(args: readonly string[]): boolean {
  return args.some((arg) => /\.ci(?:\.test(?:\.ts)?)?\$?$/.test(arg.replaceAll(/\\(?=\W)/g, '')));
}
