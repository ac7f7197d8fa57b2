/**
 * The three tiers of tests: `check` before a commit, `ci` for each push, and `nightly`. The variable
 * `TIER` selects one, and each includes the tiers below it. A file named `*.ci.test.ts` or
 * `*.nightly.test.ts` starts at that tier; for a single test, see tiered-test.ts.
 */
export type Tier = 'check' | 'ci' | 'nightly';

const TIERS: readonly Tier[] = ['check', 'ci', 'nightly'];

/** The tier of this run. Throws Error if `TIER` names none. */
export function tierOf(name = process.env['TIER'] ?? 'check'): Tier {
  const tier = TIERS.find((each) => each === name);
  if (tier === undefined) throw new Error(`TIER: found ${name}, expected ${TIERS.join(', ')}`);
  return tier;
}

interface Sizes {
  readonly check: number;
  /** Default: as in `check`. */
  readonly ci?: number;
  readonly nightly: number;
}

/** The share of the nightly samples to run, from 1 to 100. Throws Error for any other value. */
function percentOf(text = process.env['PERCENT'] ?? '100'): number {
  if (/^(?:[1-9][0-9]?|100)$/.test(text)) return Number(text);
  throw new Error(`PERCENT: found ${text}, expected an integer from 1 to 100`);
}

/** The size of a sample in this run; each must be large enough to fail if the claim is wrong. */
export function sized({ check, ci = check, nightly }: Sizes): number {
  const tier = tierOf();
  if (tier !== 'nightly') return { check, ci }[tier];
  return Math.min(nightly, Math.max(ci, Math.ceil((nightly * percentOf()) / 100)));
}

/**
 * The first `check` examples before a commit, the first `ci` in CI (default: all), and all at
 * night. List the most different examples first, and cheap ones before expensive ones.
 */
export function leading<const T>(
  examples: readonly T[],
  check: number,
  ci = Infinity,
): readonly T[] {
  return examples.slice(0, sized({ check, ci, nightly: Infinity }));
}

/** The highest of `tier` and the tiers in the names of `files`. */
export function tierFor(files: readonly string[], tier = tierOf()): Tier {
  return TIERS.findLast(
    (each) => each === tier || files.some((file) => file.endsWith(`.${each}.test.ts`)),
  )!;
}

/** The base names of the files of higher tiers among Jest's arguments, which an editor may have escaped. */
export function namedFiles(args: readonly string[]): readonly string[] {
  return args.flatMap((arg) => {
    const found = /([\w.-]+\.(?:ci|nightly))(?:\.test(?:\.ts)?)?\$?$/.exec(
      arg.replaceAll(/\\(?=\W)/g, ''),
    );
    return found === null ? [] : [`${found[1]}.test.ts`];
  });
}

/** Patterns of test files that only higher tiers run, except the `named` ones. */
export function higherThan(tier: Tier, named: readonly string[] = []): readonly string[] {
  const higher = TIERS.slice(TIERS.indexOf(tier) + 1);
  const exceptions = named.map((file) => `(?<!${file})`).join('');
  return higher.map((name) => `\\.${name}\\.test\\.ts$${exceptions}`);
}
