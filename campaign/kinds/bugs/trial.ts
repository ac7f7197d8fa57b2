/**
 * What a comparison of strategies is asked to do, and which hunts follow from it. Everything here is a pure function of the
 * request, so that any number of workers, in any order, do the same hunts.
 */
import { DEPRECATED_BUGS } from '../../../deprecated/scenarios/bugs.ts';
import { PLANTED_BUGS, type PlantedBug } from '../../../scenarios/bugs/index.ts';
import { strategyNamed } from '../../../search/strategies/index.ts';
import type { Strategy } from '../../../search/strategies/strategy.ts';
import { suited } from '../../../sim/faults/suited.ts';
import { formatSeed, type Seed } from '../../../sim/random/choose.ts';
import { hashName } from '../../../sim/random/mix.ts';
import { outcomeOf, runToEnd } from '../../../sim/run.ts';
import type { RuleChoice } from '../../../sim/schedule/config.ts';
import { withRules } from '../../../sim/schedule/rule-choice.ts';
import type { Kind } from '../../engine/kind.ts';
import { peersOf } from '../../engine/seeds.ts';
import { partOf, type Range, type Shard } from '../../engine/shard.ts';

/** Which properties are watched: all of them, or only what users of the protocol are promised. */
export type OracleSet = 'all' | 'end-to-end';

/** Plain data. */
export interface HuntRequest {
  /** Names of planted bugs, of strategies, and what is watched: each with each. */
  readonly bugs: readonly string[];
  readonly strategies: readonly string[];
  readonly oracles: readonly OracleSet[];
  /** Hunts for each of these combinations, 1 .. {@link MAX_REPEAT}. */
  readonly repeat: number;
  /** A hunt that has come to so many events is given up. */
  readonly cap: number;
  /** Cluster sizes: each seed has one of these, drawn from itself, unless the bug calls for a certain size. */
  readonly peersMin: number;
  readonly peersMax: number;
  /** Series have no seed in common, 1 .. {@link MAX_SERIES}: tune with one, report with another. */
  readonly series: number;
  /** Which rules watch, beside `oracles`. */
  readonly rules?: RuleChoice | undefined;
  /** Only this part of the hunts is done here. */
  readonly shard?: Shard | undefined;
}

/** One hunt: runs with one strategy until a bug shows. Plain data: it crosses to the workers. */
export interface HuntId {
  readonly bug: string;
  readonly strategy: string;
  readonly oracles: OracleSet;
  /** Counted from 0. */
  readonly repetition: number;
}

export const MAX_REPEAT = 1_000;
export const MAX_SERIES = 1_000;

/** How many hunts there are, wherever they are done. */
export function huntCount({ bugs, strategies, oracles, repeat }: HuntRequest): number {
  return bugs.length * strategies.length * oracles.length * repeat;
}

/** The hunts that are done here, by their numbers from 0 on. */
export function huntsOf(request: HuntRequest): Range {
  return partOf(BigInt(huntCount(request)), request.shard);
}

/**
 * The hunt with this index; undefined behind the last one. A repetition of everything comes before the next, so that what
 * is there after an interruption compares like with like.
 */
export function huntAt(request: HuntRequest, index: number): HuntId | undefined {
  if (index >= huntCount(request)) return undefined;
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
 * The seed of the `run`-th run (from 0) of a repetition of hunts for `bug`. Its bits are those of the series (10), the
 * repetition (10), the bug's name (12) and the run (32), so that no two series or repetitions share a seed, and bugs
 * hardly ever do. Strategies are compared on the same seeds.
 */
export function huntSeed(series: number, repetition: number, bug: string, run: number): Seed {
  const high = (series << 22) | (repetition << 12) | (hashName(bug) & 0xfff);
  return { high, low: run | 0 };
}

/** One hunt: run after run, with one strategy, until a planted bug shows or the events are used up. */

/** How a bug came to light. */
export interface Catch {
  readonly seed: bigint;
  readonly peers: number;
  readonly property: string;
  readonly kind: string;
  /** Events of this run up to the violation. */
  readonly position: number;
}

/** Plain data: it crosses back from the worker. */
export interface HuntResult {
  /** null: the cap came first. */
  readonly caught: Catch | null;
  /** Events up to the violation, all runs before it included; the cap, if there was none until then. */
  readonly events: number;
  /** Runs begun. */
  readonly runs: number;
  /** Of these, runs that were cut short by a limit of the simulator: they cost events and tell nothing. */
  readonly limited: number;
}

/** What a hunt needs of a planted bug. Nothing of how the bug could be provoked. */
export type Prey = Pick<PlantedBug, 'name' | 'peer' | 'peers'>;

/** What all hunts of a request have in common. */
export type HuntConditions = Pick<
  HuntRequest,
  'cap' | 'peersMin' | 'peersMax' | 'series' | 'rules'
>;

/** Hunts once. Deterministic. */
export function hunt(
  { name, peer, peers: size }: Prey,
  strategy: Strategy,
  conditions: HuntConditions,
  { oracles, repetition }: Pick<HuntId, 'oracles' | 'repetition'>,
): HuntResult {
  const { cap, series, rules = {} } = conditions;
  const checks: RuleChoice = oracles === 'all' ? {} : { checks: 'end-to-end' };
  let spent = 0;
  let limited = 0;
  for (let run = 0; ; run++) {
    const seed = huntSeed(series, repetition, name, run);
    const peers = size ?? peersOf(conditions, seed);
    const drawn = suited(peer, seed, strategy.draw(seed, peers));
    const config = withRules(withRules(drawn.config, rules), checks);
    const schedule = { scenario: `bug-${name}`, seed, ...drawn, config };
    const { violation, events, verdict } = outcomeOf(runToEnd(peer, schedule));
    // A run without events costs one all the same: a strategy that draws nothing else must come to its end.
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

/** A hunt that is over. Plain data: it crosses back from the worker. */
export interface Hunt extends HuntId, HuntResult {
  /** How long it took on the clock of its worker, with whatever else the machine did to it meanwhile. */
  readonly seconds: number;
}

export const hunts: Kind<HuntConditions, HuntId, Hunt> = {
  name: 'hunt',
  sourceOf: ({ bug, strategy, repetition }) =>
    `hunt ${repetition + 1} for ${bug} with strategy ${strategy}`,
  run(conditions, id) {
    const startMs = performance.now();
    const result = hunt(registeredBug(id.bug), registeredStrategy(id.strategy), conditions, id);
    return { ...id, ...result, seconds: (performance.now() - startMs) / 1_000 };
  },
};

/** The planted bug of this name. Throws Error if there is none, which the command line has checked. */
export function registeredBug(name: string): PlantedBug {
  const bug = [...PLANTED_BUGS, ...DEPRECATED_BUGS].find((each) => each.name === name);
  if (bug === undefined) throw new Error(`no planted bug '${name}'`);
  return bug;
}

function registeredStrategy(name: string): Strategy {
  const strategy = strategyNamed(name);
  if (strategy === undefined) throw new Error(`no strategy '${name}'`);
  return strategy;
}
