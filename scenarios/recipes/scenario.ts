/** A scenario is a named family of runs. It defines the peer and how a seed becomes a schedule. */
import type { OptionalInput } from '../../contract/index.ts';
import type { Peer } from '../../contract/peer.ts';
import type { FaultName } from '../../sim/coverage/tally.ts';
import type { Seed } from '../../sim/random/choose.ts';
import { isDefaultChoice, withRules, type RuleChoice } from '../../sim/schedule/config.ts';
import type { GeneratedSchedule } from '../../sim/schedule/schedule.ts';

/** An optional input, or log compaction. */
export type ScenarioFeature = OptionalInput | 'snapshots';

export interface Scenario {
  /** The name in files and on the command line: lower-case letters, digits and dashes. */
  readonly name: string;
  /** One line for `raft-sim list`. */
  readonly description: string;
  readonly peer: Peer;
  /** Whether a correct simulator *must* find violations here. */
  readonly planted: boolean;
  /** A fixed number of servers, which overrides the requested one. */
  readonly size?: number | undefined;
  /**
   * The positive integer weights of clusters of 1, 2, 3, ... servers, among which the seed chooses
   * unless a size is given. Larger clusters have weight 1. Default: always five servers.
   */
  readonly sizeWeights?: readonly number[] | undefined;
  /** Whether its runs use connections, with any strategy. Default: false. */
  readonly connected?: boolean | undefined;
  /** The faults that a large campaign of this scenario must have applied at least once. */
  readonly faults: readonly FaultName[];
  /** Whether a large campaign must reach every coverage point and evaluate every invariant. */
  readonly thorough: boolean;
  /**
   * What it exists to test. With a peer that lacks one of these, `--strict` fails. Default: none.
   */
  readonly features?: readonly ScenarioFeature[] | undefined;
  /** Generates the run for `seed` with `peers` servers. Must be pure. */
  draw(seed: Seed, peers: number): GeneratedSchedule;
}

/** Returns a scenario with the same runs and a different choice of checks. */
export function withCheckChoice(scenario: Scenario, rules: RuleChoice): Scenario {
  if (isDefaultChoice(rules)) return scenario;
  return {
    ...scenario,
    draw(seed, peers) {
      const drawn = scenario.draw(seed, peers);
      return { ...drawn, config: withRules(drawn.config, rules) };
    },
  };
}
