/**
 * A trial executes runs with one strategy until a planted bug is found or the event cap is reached.
 * The trials and their seeds are a pure function of the request, so they do not depend on the
 * number of workers or on their order. Stored files call a trial a "hunt".
 */
import { RETIRED_BUGS } from '../../../scenarios/uncatalogued-bugs.ts';
import { PLANTED_BUGS, type PlantedBug } from '../../../scenarios/bugs/index.ts';
import { strategyNamed } from '../../../search/strategies/index.ts';
import type { Strategy } from '../../../search/strategies/strategy.ts';
import { adaptToPeer } from '../../../sim/faults/adapt-to-peer.ts';
import { formatSeed, type Seed } from '../../../sim/random/choose.ts';
import { hashName } from '../../../sim/random/mix.ts';
import { outcomeOf, runToEnd } from '../../../sim/run.ts';
import { withRules, type RuleChoice } from '../../../sim/schedule/config.ts';
import type { JobKind } from '../../engine/kind.ts';
import { peersOf } from '../../engine/seeds.ts';
import { jobsOfShard, type Range, type Shard } from '../../engine/shard.ts';

/** Which invariants are checked: all, or only the end-to-end guarantees of the protocol. */
export type OracleSet = 'all' | 'end-to-end';

/** Plain data. */
export interface TrialRequest {
  /** Every combination of bug, strategy and oracle set is measured. */
  readonly bugs: readonly string[];
  readonly strategies: readonly string[];
  readonly oracles: readonly OracleSet[];
  /** Trials per combination, 1 .. {@link MAX_REPEAT}. */
  readonly repeat: number;
  /** A trial gives up after this many events. */
  readonly cap: number;
  /** The range of cluster sizes. Each seed selects one, unless the bug needs a particular size. */
  readonly peersMin: number;
  readonly peersMax: number;
  /** 1 .. {@link MAX_SERIES}. Series share no seeds: tune with one and report with another. */
  readonly series: number;
  /** Checks to enable or disable, on top of `oracles`. */
  readonly rules?: RuleChoice | undefined;
  /** Run only the trials of this shard. */
  readonly shard?: Shard | undefined;
}

/** Identifies a trial. Plain data, sent to the workers. */
export interface TrialId {
  readonly bug: string;
  readonly strategy: string;
  readonly oracles: OracleSet;
  /** Zero-based. */
  readonly repetition: number;
}

export const MAX_REPEAT = 1_000;
export const MAX_SERIES = 1_000;

/** The number of trials across all shards. */
export function trialCount({ bugs, strategies, oracles, repeat }: TrialRequest): number {
  return bugs.length * strategies.length * oracles.length * repeat;
}

/** The zero-based indices of the trials in the request's shard. */
export function trialRange(request: TrialRequest): Range {
  return jobsOfShard(BigInt(trialCount(request)), request.shard);
}

/**
 * The trial with this index; undefined after the last. Each repetition covers all combinations
 * before the next starts, so an interrupted campaign still compares like with like.
 */
export function trialAt(request: TrialRequest, index: number): TrialId | undefined {
  if (index >= trialCount(request)) return undefined;
  const { bugs, strategies, oracles } = request;
  const ofStrategy = Math.floor(index / oracles.length);
  const ofBug = Math.floor(ofStrategy / strategies.length);
  return {
    bug: bugs[ofBug % bugs.length]!,
    strategy: strategies[ofStrategy % strategies.length]!,
    oracles: oracles[index % oracles.length]!,
    repetition: Math.floor(ofBug / bugs.length),
  };
}

/**
 * The seed of a trial's run number `run` (zero-based). Its bits are the series (10), the repetition
 * (10), a hash of the bug's name (12) and the run (32). No two series or repetitions share a seed,
 * and bugs rarely do. All strategies get the same seeds.
 */
export function trialSeed(series: number, repetition: number, bug: string, run: number): Seed {
  const high = (series << 22) | (repetition << 12) | (hashName(bug) & 0xfff);
  return { high, low: run | 0 };
}

/** The run that exposed a bug. */
export interface Detection {
  readonly seed: bigint;
  readonly peers: number;
  readonly property: string;
  readonly kind: string;
  /** Events of this run up to the violation. */
  readonly position: number;
}

/** Plain data, sent back by the worker. */
export interface TrialResult {
  /** Null if the cap was reached first. */
  readonly caught: Detection | null;
  /** Events up to the violation, including all earlier runs; the cap if there was none. */
  readonly events: number;
  /** Runs started. */
  readonly runs: number;
  /** Runs that hit a simulator limit. They cost events but are inconclusive. */
  readonly limited: number;
}

/** What a trial knows about a planted bug. It deliberately omits how to provoke the bug. */
export type TrialTarget = Pick<PlantedBug, 'name' | 'peer' | 'peers'>;

/** What all trials of a request have in common. */
export type TrialConditions = Pick<
  TrialRequest,
  'cap' | 'peersMin' | 'peersMax' | 'series' | 'rules'
>;

/** Runs one trial. Deterministic. */
export function runTrial(
  { name, peer, peers: size }: TrialTarget,
  strategy: Strategy,
  conditions: TrialConditions,
  { oracles, repetition }: Pick<TrialId, 'oracles' | 'repetition'>,
): TrialResult {
  const { cap, series, rules = {} } = conditions;
  const checks: RuleChoice = oracles === 'all' ? {} : { checks: 'end-to-end' };
  let spent = 0;
  let limited = 0;
  for (let run = 0; ; run++) {
    const seed = trialSeed(series, repetition, name, run);
    const peers = size ?? peersOf(conditions, seed);
    const drawn = adaptToPeer(peer, seed, strategy.draw(seed, peers));
    const config = withRules(withRules(drawn.config, rules), checks);
    const schedule = { scenario: `bug-${name}`, seed, ...drawn, config };
    const { violation, events, verdict } = outcomeOf(runToEnd(peer, schedule));
    // An empty run costs one event, so that a strategy that generates only those terminates.
    spent += Math.max(1, events);
    if (verdict === 'limit') limited++;
    const runs = run + 1;
    if (violation !== null && spent <= cap) {
      const { property, kind } = violation;
      const caught = { seed: BigInt(formatSeed(seed)), peers, property, kind, position: events };
      return { caught, events: spent, runs, limited };
    }
    if (spent >= cap) return { caught: null, events: cap, runs, limited };
  }
}

/** A completed trial. Plain data, sent back by the worker. */
export interface Trial extends TrialId, TrialResult {
  /** Wall-clock time, which includes the effects of other load on the machine. */
  readonly seconds: number;
}

export const trialJobs: JobKind<TrialConditions, TrialId, Trial> = {
  name: 'bugs',
  sourceOf: ({ bug, strategy, repetition }) =>
    `trial ${repetition + 1} for ${bug} with strategy ${strategy}`,
  run(conditions, id) {
    const startMs = performance.now();
    const result = runTrial(registeredBug(id.bug), registeredStrategy(id.strategy), conditions, id);
    return { ...id, ...result, seconds: (performance.now() - startMs) / 1_000 };
  },
};

/** Throws Error if there is no such bug. The command line has already checked this. */
export function registeredBug(name: string): PlantedBug {
  const bug = [...PLANTED_BUGS, ...RETIRED_BUGS].find((each) => each.name === name);
  if (bug === undefined) throw new Error(`no planted bug '${name}'`);
  return bug;
}

function registeredStrategy(name: string): Strategy {
  const strategy = strategyNamed(name);
  if (strategy === undefined) throw new Error(`no strategy '${name}'`);
  return strategy;
}
