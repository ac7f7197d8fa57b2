/** Resolves a peer's options for a run from the configured values and the defaults. */
import type { OptionSpecs, OptionValue, OptionValues } from '../../contract/index.ts';
import { describeValue, didYouMean, RaftSimError } from '../../lib/errors.ts';

/**
 * Throws RaftSimError E_SCHEMA if `given` names an unknown option, or sets one to a value of the
 * wrong type.
 */
export function resolveOptions(
  { name, options }: { readonly name: string; readonly options: OptionSpecs },
  given: OptionValues = {},
): OptionValues {
  const known = Object.keys(options);
  for (const [option, value] of Object.entries(given)) {
    const spec = Object.hasOwn(options, option) ? options[option] : undefined;
    if (spec !== undefined && typeof value === typeof spec.default) continue;
    const path = `config.options.${option}`;
    throw new RaftSimError('E_SCHEMA', {
      source: `the peer ${name}`,
      path,
      found: spec === undefined ? 'an option that it does not have' : describeValue(value),
      expected:
        spec !== undefined
          ? `a ${typeof spec.default}`
          : known.length === 0
            ? 'none'
            : `one of ${known.join(', ')}`,
      hint: spec === undefined ? didYouMean(option, known) : '',
    });
  }
  const defaults = known.map((option): [string, OptionValue] => [option, options[option]!.default]);
  // Unlike a spread, this gives the options of all runs one hidden class. Peers read them often.
  return Object.fromEntries([...defaults, ...Object.entries(given)]);
}
