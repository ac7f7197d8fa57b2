/** A scenario: a named family of runs. It says which peer runs and how a seed becomes a schedule. */
import type { OptionalInput } from '../../contract/index.ts';
import type { Peer } from '../../contract/peer.ts';
import type { FaultName } from '../../sim/coverage/tally.ts';
import type { Seed } from '../../sim/random/choose.ts';
import type { RuleChoice } from '../../sim/schedule/config.ts';
import { choosesNothing, withRules } from '../../sim/schedule/rule-choice.ts';
import type { Drawn } from '../../sim/schedule/schedule.ts';

/** An optional input, or log compaction. */
export type ScenarioFeature = OptionalInput | 'snapshots';

export interface Scenario {
  /** Lower-case letters, digits and dashes; the name by which files and the command line refer to it. */
  readonly name: string;
  /** One line for `raft-sim list`. */
  readonly description: string;
  readonly peer: Peer;
  /** Whether a correct simulator *must* find violations here. */
  readonly planted: boolean;
  /** Its runs have so many servers, whatever is asked for. */
  readonly size?: number | undefined;
  /** Whether its runs are on connections, whoever draws them. Left out: no. */
  readonly connected?: boolean | undefined;
  /** The faults that many runs of it, taken together, must have applied. */
  readonly faults: readonly FaultName[];
  /** Whether many runs of it must have reached every Raft situation and evaluated every invariant. */
  readonly thorough: boolean;
  /** What it exists to test. With a peer that lacks one of these, `--strict` fails. Default: none. */
  readonly features?: readonly ScenarioFeature[] | undefined;
  /** How the run with this seed goes. Pure. */
  draw(seed: Seed, peers: number): Drawn;
}

/** A scenario whose runs are watched by other rules. */

/** The same runs of the same peer: only what ends them may be another rule. */
export function watchedBy(scenario: Scenario, rules: RuleChoice): Scenario {
  if (choosesNothing(rules)) return scenario;
  return {
    ...scenario,
    draw(seed, peers) {
      const drawn = scenario.draw(seed, peers);
      return { ...drawn, config: withRules(drawn.config, rules) };
    },
  };
}
