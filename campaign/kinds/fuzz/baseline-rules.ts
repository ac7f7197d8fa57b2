/**
 * A newer check may end the runs of a known bug sooner, which would make that bug look new. So a campaign
 * has the default checks of the release that recorded its baseline. They are selected by name and not by
 * `checksVersion`, so the runs keep all corrections, and a seed's command can repeat them.
 */
import {
  ADDED_RULES,
  hasBehaviour,
  hasRule,
  type AddedRule,
} from '../../../contract/behaviours.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { allRules, rulesFor } from '../../../sim/check/invariants/rules.ts';
import { completePeer } from '../../../sim/peer/complete-peer.ts';
import { seedOf } from '../../../sim/random/choose.ts';
import { isDefaultChoice, type RuleChoice } from '../../../sim/schedule/config.ts';
import { FORMER_CHECKS } from '../../failures/deprecated-checks.ts';
import { APPLIES_TO } from '../../journal/added-rules.ts';
import { CHECKS_OF_VERSIONS } from '../../journal/compatibility.ts';
import type { FuzzSpec } from './runs.ts';
import { isUncorrected } from '../../../sim/check/uncorrected.ts';

/** Returns `spec` with its `baselineRules`. `scenario` has the user's own choice of checks, which wins. */
export function withBaselineRules(spec: FuzzSpec, scenario: Scenario): FuzzSpec {
  const checksVersion = CHECKS_OF_VERSIONS.get(spec.baseline?.version ?? '');
  if (checksVersion === undefined) return spec;
  const peer = completePeer(scenario.peer);
  const { config } = scenario.draw(seedOf(1), spec.peersMax);
  const disabledIn = (choice: RuleChoice): string[] =>
    rulesFor(choice, peer).unwatched.map(({ name }) => name);
  const [before, now] = [disabledIn({ ...config, checksVersion }), disabledIn(config)];
  const newerRules = (Object.keys(ADDED_RULES) as AddedRule[])
    .filter((rule) => APPLIES_TO[rule](peer))
    .filter((rule) => hasRule(config, rule) && !hasBehaviour({ checksVersion }, rule))
    .map((rule) => ADDED_RULES[rule])
    .filter((name) => config.with?.includes(name) !== true)
    // An invariant of the user's may have the name of a newer rule, and would be disabled with it.
    .filter((name) => !allRules(peer).some((check) => check.name === name));
  const baselineRules = {
    without: [...before.filter((name) => !now.includes(name)), ...newerRules],
    with: [
      ...now.filter((name) => !before.includes(name)),
      ...(isUncorrected(spec.baselineRules) ? FORMER_CHECKS.with : []),
    ],
  };
  return isDefaultChoice(baselineRules) ? spec : { ...spec, baselineRules };
}
