/** `run`: one simulated run of a peer, from a seed. Also the options that `fuzz` shares with it. */
import type { Peer, PeerMessage } from '../contract/index.ts';
import { argumentsOf } from '../lib/arguments.ts';
import { describeValue, didYouMean, RaftSimError } from '../lib/errors.ts';
import { scenarioNamed, scenarios, DEFAULT_SCENARIO } from '../scenarios/index.ts';
import type { Scenario } from '../scenarios/recipes/scenario.ts';
import { peerUnderTest, testPeer } from '../scenarios/subject.ts';
import { checkPeer } from '../sim/peer/check-peer.ts';
import { seedOf, type Seed, type SeedLike } from '../sim/random/choose.ts';
import { runSchedule, type RunResult } from '../sim/run.ts';
import { withRules, type RuleChoice } from '../sim/schedule/config.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';
import { defaultSize } from '../scenarios/recipes/sizes.ts';

/** What to simulate. `without`, `with` and `checks` select checks, as the flags do. */
export interface ScenarioOptions extends RuleChoice {
  /** The number of servers, 1 to 15. Default: in `adaptive-1` the seed chooses, otherwise 5. */
  readonly servers?: number | undefined;
  /** A name from `raft-sim list`, or `NAME@STRATEGY`. Default: `adaptive-1`. */
  readonly scenario?: string | undefined;
}

export interface SeedOptions extends ScenarioOptions {
  /** An integer from 0 to 2^64-1: a safe number, a bigint or a decimal string. */
  readonly seed: SeedLike;
}

export interface SeedResult extends RunResult {
  /** The schedule that the seed generated. */
  readonly schedule: Schedule;
}

/**
 * Runs `peer` once. This is the run of `raft-sim replay SEED --peers SERVERS --peer FILE`, with the
 * same hash. No configuration file is read.
 *
 * A violation is returned, not thrown. Compare `verdict` with `'pass'`: a run that reached a limit
 * has no violation either. Throws RaftSimError E_USAGE for an invalid option, and E_SCHEMA for an
 * invalid peer or an unknown check.
 *
 * @example
 * const { verdict, violation } = run(raft, { seed: 42, servers: 5 });
 */
export function run<S, M extends PeerMessage>(peer: Peer<S, M>, options: SeedOptions): SeedResult {
  checkOptions('run', options, ['seed']);
  const seed = seedOf(options.seed, 'run');
  return withScenario('run', peer, options, (scenario) => {
    const schedule = generateSchedule(scenario, seed, options);
    return { ...runSchedule(scenario.peer, schedule), schedule };
  });
}

const MAX_SERVERS = 15;

/** Validates the shared options, and rejects any other option that is not among `ownNames`. */
export function checkOptions(
  source: string,
  options: ScenarioOptions,
  ownNames: readonly string[],
): void {
  const check = argumentsOf(source).object('options', options);
  const names = [...ownNames, 'servers', 'scenario', 'without', 'with', 'checks'];
  const unknown = Object.keys(options).find((name) => !names.includes(name));
  if (unknown !== undefined) {
    const expected = `one of ${names.join(', ')}`;
    throw new RaftSimError('E_USAGE', {
      source,
      path: unknown,
      found: 'an unknown option',
      expected,
      message: `${source}: unknown option ${describeValue(unknown)}; expected ${expected}`,
      hint: didYouMean(unknown === 'peers' ? 'servers' : unknown, names),
    });
  }
  const { servers = 1, scenario = DEFAULT_SCENARIO, checks } = options;
  check.integer('servers', servers, 1, MAX_SERVERS).text('scenario', scenario);
  check.that('checks', checks, [undefined, 'end-to-end'].includes(checks), "'end-to-end'");
  for (const path of ['without', 'with'] as const) {
    const { [path]: list = [] } = options;
    check.list(path, list);
    list.forEach((name, i) => check.text(`${path}[${i}]`, name));
  }
}

/**
 * Calls `use` with the chosen scenario while `peer` is the peer under test, as with `--peer`.
 * Scenarios adapt their schedules to that peer, so `use` must finish before it returns.
 */
export function withScenario<T>(
  source: string,
  peer: unknown,
  { scenario: name = DEFAULT_SCENARIO }: ScenarioOptions,
  use: (scenario: Scenario) => T,
): T {
  const previous = peerUnderTest();
  testPeer(checkPeer(peer, source, 'peer'));
  try {
    const scenario = scenarioNamed(name);
    const place = { source, path: 'scenario', found: describeValue(name) };
    if (scenario === undefined) {
      const names = scenarios.map((each) => each.name);
      const hint = didYouMean(name, names, 'See raft-sim list.');
      throw new RaftSimError('E_USAGE', { ...place, expected: 'the name of a scenario', hint });
    }
    // Planted bugs and a few other scenarios bring their own peer, and would not test this one.
    if (scenario.peer !== peerUnderTest() && scenario.peer !== peer) {
      throw new RaftSimError('E_USAGE', {
        ...place,
        expected: 'a scenario that runs the given peer',
        message: `${source}: scenario ${name} always runs its own peer, not the given one`,
      });
    }
    return use(scenario);
  } finally {
    testPeer(previous);
  }
}

/** The schedule of one seed. Call it inside {@link withScenario}. */
export function generateSchedule(
  scenario: Scenario,
  seed: Seed,
  options: ScenarioOptions,
): Schedule {
  const generated = scenario.draw(seed, options.servers ?? defaultSize(scenario, seed));
  const config = withRules(generated.config, options);
  return { scenario: scenario.name, seed, ...generated, config };
}
