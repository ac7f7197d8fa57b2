/** The options that enable and disable checks. */
import { Option } from 'commander';
import { didYouMean } from '../../lib/errors.ts';
import type { RuleChoice } from '../../sim/schedule/config.ts';
import { usage, usageError } from './parse.ts';
import { optionalCheckNames } from '../../sim/check/invariants/rules.ts';
import { peerContract } from '../../sim/check/contract.ts';

export interface RuleFlags {
  readonly endToEnd?: true;
  readonly without?: readonly string[];
  readonly with?: readonly string[];
}

export function endToEndOption(): Option {
  const text = 'check only end-to-end invariants, not those of single servers';
  return new Option('--end-to-end', text);
}

export function withoutOption(): Option {
  return ruleOption('--without', 'disable this check; may be repeated');
}

export function withOption(): Option {
  return ruleOption('--with', 'enable this optional check; may be repeated');
}

function ruleOption(name: string, text: string): Option {
  return new Option(`${name} <check>`, text).argParser(
    (given: string, earlier: readonly string[] | undefined): readonly string[] => [
      ...(earlier ?? []),
      parseRule(name, given),
    ],
  );
}

/** Finds a check by name, ignoring case. Throws RaftSimError E_USAGE if there is none. */
function parseRule(option: string, text: string): string {
  const names = optionalCheckNames();
  const found = names.find((name) => name.toLowerCase() === text.toLowerCase());
  if (found !== undefined) return found;
  const hint =
    text.toLowerCase() === peerContract.name.toLowerCase()
      ? 'Peer Contract is always checked: a run cannot continue once it is broken.'
      : didYouMean(
          text,
          names,
          'For an invariant of your own, --peer must export the result of withInvariant.',
        );
  throw usage(option, text, `the name of a check: ${names.join(', ')}`, hint);
}

/** Throws RaftSimError E_USAGE if a check is both enabled and disabled. */
export function toRuleChoice({ endToEnd, without = [], with: asked = [] }: RuleFlags): RuleChoice {
  const both = asked.find((name) => without.includes(name));
  if (both !== undefined) {
    throw usageError(`--with and --without both name '${both}'`);
  }
  return {
    ...(endToEnd === true ? { checks: 'end-to-end' } : {}),
    ...(without.length === 0 ? {} : { without }),
    ...(asked.length === 0 ? {} : { with: asked }),
  };
}
