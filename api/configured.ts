/** Lets a test give its configuration in place of a peer, so that it tests what the commands test. */
import type { Peer } from '../contract/peer.ts';
import { describeValue, RaftSimError } from '../lib/errors.ts';
import { withMembers } from '../lib/with-members.ts';
import { checkConfig, configsBehind, isConfig, type Config } from '../project/config/config.ts';
import { registerScenario } from '../scenarios/index.ts';
import { registerStrategy } from '../search/strategies/index.ts';
import type { Checked } from '../sim/check/invariants/own.ts';
import type { RuleChoice } from '../sim/schedule/config.ts';

/**
 * Returns the configuration that a test means by `tested`, with the checks of `choice` in place of its own.
 * Registers its scenarios and strategies for the rest of the process. Throws RaftSimError E_SCHEMA if it is invalid,
 * and E_USAGE for lab-style servers or a name that is taken.
 *
 * A peer stands for a configuration of only that peer. If `defineConfig` has been given the peer, it also gets
 * what that configuration adds, because a test must not pass over an invariant of a configuration that it imports.
 */
export function configOf(source: string, tested: unknown, choice: RuleChoice = {}): Config {
  const config = isConfig(tested)
    ? checkConfig(tested, source, 'config')
    : impliedConfig(source, tested, choice);
  if (isConfig(tested) && typeof tested.peer === 'function') {
    const expected = 'a pure peer: load lab-style servers with loadLabPeer';
    throw new RaftSimError('E_USAGE', {
      source,
      path: 'peer',
      found: describeValue(tested.peer),
      expected,
    });
  }
  for (const each of config.strategies ?? []) registerStrategy(each);
  for (const each of config.scenarios ?? []) registerScenario(each);
  const { without = config.without, with: asked = config.with } = choice;
  return {
    ...config,
    ...(without && { without: without.filter((name) => !overrides(choice, 'with', name)) }),
    ...(asked && { with: asked.filter((name) => !overrides(choice, 'without', name)) }),
  };
}

/** Whether the test itself has put a check only into this list, which takes it out of the configuration's other one. */
function overrides(choice: RuleChoice, list: 'with' | 'without', name: string): boolean {
  const other = list === 'with' ? choice.without : choice.with;
  return choice[list]?.includes(name) === true && other === undefined;
}

function impliedConfig(source: string, peer: unknown, choice: RuleChoice): Config {
  const { without } = choice;
  const configs = configsBehind(peer, without).map((each) => checkConfig(each, source, 'config'));
  const all = <T>(list: (config: Config) => readonly T[] | undefined): T[] => [
    ...new Set(configs.flatMap((each) => list(each) ?? [])),
  ];
  const [only] = configs.length === 1 ? configs : [];
  // The configuration may have wrapped the peer in `withInvariant`, and a test may still import the bare one.
  const rules = all((each) => (each.peer as Checked | undefined)?.ownInvariants);
  const own = (peer as Checked | undefined)?.ownInvariants ?? [];
  const ownInvariants = [...new Set([...own, ...rules])];
  const checked =
    ownInvariants.length > own.length ? withMembers(peer as Checked, { ownInvariants }) : peer;
  // A test may use the list `without` of a configuration for another peer, which lacks its options.
  const declared = (peer as Peer | undefined)?.options ?? {};
  const options = Object.entries(only?.options ?? {}).filter(([name]) => name in declared);
  const named = [...(without ?? []), ...(choice.with ?? [])];
  const invariants = all((each) =>
    each.invariants?.filter(({ name }) => named.includes(name) || !each.without?.includes(name)),
  );
  return {
    peer: checked as Peer,
    ...(options.length > 0 && { options: Object.fromEntries(options) }),
    // Two configurations of one peer may each have made the same invariant.
    invariants: [...new Map(invariants.map((each) => [each.name, each])).values()],
    scenarios: all(({ scenarios }) => scenarios),
    strategies: all(({ strategies }) => strategies),
    with: all((each) => each.with),
  };
}
