/** The run that a command is about: what a seed draws, or what a schedule file holds. */
import type { Command } from 'commander';
import { readSchedule, type LoadedSchedule } from '../../project/files/read-schedule.ts';
import { toSeed } from '../../campaign/engine/seeds.ts';
import type { Scenario } from '../../scenarios/recipes/scenario.ts';
import { watchedBy } from '../../scenarios/recipes/watched.ts';
import type { RuleChoice } from '../../sim/schedule/config.ts';
import { choosesNothing, withRules } from '../../sim/schedule/rule-choice.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import type { Expectation } from '../../sim/schedule/file/schedule-file.ts';
import type { Strategy } from '../../search/strategies/strategy.ts';
import { parseSeedNumber, usage } from './parse.ts';
import { choiceOf, endToEndOption, withOption, withoutOption, type RuleFlags } from './rules.ts';
import {
  chosen,
  DEFAULT_PEERS,
  defaultScenario,
  peersOfSeed,
  scenarioOfSeed,
  strategyOption,
} from './scenario.ts';
import { fileTarget, seedTarget } from '../terminal/commands.ts';

/** What may stand beside a seed; rules also beside a file. */
export interface TargetFlags extends RuleFlags {
  readonly scenario?: Scenario;
  readonly strategy?: Strategy;
  readonly peers?: number;
}

export interface TargetRun {
  readonly scenario: Scenario;
  readonly schedule: Schedule;
  /** For messages: `seed 42`, or the path of the file. */
  readonly source: string;
  /** What the file says that the run came to; null if it says nothing, is none, or if other rules watch now. */
  readonly expect: Expectation | null;
}

/** Gives `command` the argument and the options of a target. */
export function withTarget(command: Command): Command {
  return command
    .argument('<seed|file>', 'a decimal seed, or the path of a schedule file')
    .addOption(scenarioOfSeed())
    .addOption(strategyOption())
    .addOption(peersOfSeed())
    .addOption(endToEndOption())
    .addOption(withoutOption())
    .addOption(withOption());
}

/** The run that `target` names. Throws RaftSimError E_USAGE, and what reading a schedule file throws. */
export function runOf(command: string, target: string, flags: TargetFlags): TargetRun {
  const drawn = drawnBy(command, target, flags);
  if (drawn === null) {
    const { file, scenario } = readWatched(target, flags);
    return { scenario, schedule: file.schedule, source: target, expect: file.expect };
  }
  const seed = toSeed(drawn.seed);
  const { scenario, peers } = drawn;
  const schedule = { scenario: scenario.name, seed, ...scenario.draw(seed, peers) };
  return { scenario, schedule, source: `seed ${drawn.seed}`, expect: null };
}

export interface WatchedFile extends LoadedSchedule {
  readonly path: string;
  /** Whether other rules watch than when it was recorded, so that its outcome says nothing: `file.expect` is null then. */
  readonly hasOtherRules: boolean;
}

/** The schedule file, watched by the rules that the flags choose. Throws what `readSchedule` throws. */
export function readWatched(path: string, flags: RuleFlags): WatchedFile {
  const { file, scenario } = readSchedule(path);
  const choice = choiceOf(flags);
  if (choosesNothing(choice)) return { path, file, scenario, hasOtherRules: false };
  const config = withRules(file.schedule.config, choice);
  // The configuration file leaves out the same rules each time.
  if (rulesOf(config) === rulesOf(file.schedule.config)) {
    return { path, file, scenario, hasOtherRules: false };
  }
  const watched = { ...file, schedule: { ...file.schedule, config }, expect: null };
  return { path, file: watched, scenario, hasOtherRules: true };
}

/** For comparison; `withRules` keeps the order. */
function rulesOf({ checks, without = [], with: asked = [] }: RuleChoice): string {
  return JSON.stringify([checks, without, asked]);
}

/** The run that `target` names if it is a seed; null if it is a file. Throws RaftSimError E_USAGE. */
export function drawnBy(
  command: string,
  target: string,
  flags: TargetFlags,
): { readonly seed: bigint; readonly scenario: Scenario; readonly peers: number } | null {
  const { scenario, strategy, peers } = flags;
  if (isSeed(target)) {
    const seed = parseSeedNumber(target);
    if (seed === undefined) {
      const expected = 'a seed from 0 to 18446744073709551615, without leading zeros';
      throw usage(command, target, expected, 'For a file of this name write ./ before it.');
    }
    return {
      seed,
      scenario: watchedBy(chosen(scenario ?? defaultScenario(), strategy), choiceOf(flags)),
      peers: peers ?? DEFAULT_PEERS,
    };
  }
  if (scenario !== undefined || strategy !== undefined || peers !== undefined) {
    const option =
      scenario !== undefined ? '--scenario' : strategy !== undefined ? '--strategy' : '--peers';
    throw usage(
      option,
      target,
      'a seed beside this option',
      'A schedule file names its own scenario.',
    );
  }
  return null;
}

/** Whether `target` is meant as a seed, and not as a file. */
export function isSeed(target: string): boolean {
  return /^[0-9]+$/.test(target);
}

/** `target` as another command takes it, to run `schedule` again. */
export function targetWords(target: string, { scenario, config }: Schedule): string {
  return isSeed(target) ? seedTarget(BigInt(target), scenario, config) : fileTarget(target);
}
