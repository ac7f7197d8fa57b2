/** `raft-sim crash-points`: crashes the servers of one run at every point where it can matter. */
import type { Command } from 'commander';
import { jobsOption, parseInteger } from '../../options/parse.ts';
import { failuresOption } from '../../options/output.ts';
import type { Progress } from '../../../campaign/engine/kind.ts';
import {
  crashPointsKind,
  toCrashState,
  type StoredCrashRequest,
} from '../../../campaign/kinds/crash-points/definition.ts';
import { isCompleted, writeResult } from '../../../campaign/journal/writer.ts';
import { searchCrashPoints } from '../../../campaign/kinds/crash-points/crash-points.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { printUnwritten } from '../../output/campaign.ts';
import type { ExitCode } from '../../output/exit-codes.ts';
import { printScheduleFile } from '../../../sim/schedule/file/schedule-file.ts';
import { grouped, recentRate, invocation } from '../../output/format.ts';
import { concludeCrashSearch, printCrashDetails, printCrashFailure } from './report.ts';
import {
  toRuleChoice,
  endToEndOption,
  withOption,
  withoutOption,
  type RuleFlags,
} from '../../options/rules.ts';
import { seedPeersOption, seedScenarioOption } from '../../options/scenario.ts';
import {
  givenFailures,
  failureLimit,
  resultsDirectory,
  resultsOption,
  shardOption,
  withShardHelp,
  type ShardFlags,
} from '../../options/shard.ts';
import { parseSeedTarget, type TargetRun } from '../../options/target.ts';
import { readWithRules, resolveSchedule } from '../../options/target-schedule.ts';
import type { Terminal } from '../../output/terminal.ts';
import { withProgress, type Display } from '../../output/watch.ts';
import { fillHelp } from '../../output/help.ts';
import type { AddCommand } from '../../options/add-command.ts';

const CRASH_POINTS_HELP = fillHelp(`
Converts the run to decisions, up to the moment when its faults stop, and finds each point where a crash can make a
difference: before a decision that writes, during the write (all, some or a torn part of it kept), with the write durable
but the messages that wait for it unsent, and after it. Points with the same effect count once.

Each crash is tried with several continuations. The server restarts at once, or stays down until the faults stop, and the
run continues as far as it applies. Or an election and a round of replication follow in a majority with the crashed server,
led by each server in turn, once as it is and once without what it learnt last. Then the faults stop and the cluster must
recover. All invariants are checked. A failure is a schedule file of decisions, for 'replay' and 'shrink'.

Only one crash is added at a time, and the original run is followed for at most 500 more decisions. A bug that needs two
candidates in one term is therefore found only if the original run has them.

Everything except the speed depends only on the run and the options, not on --jobs.

Examples
  ${invocation()} crash-points 1 --scenario calm --decisions 150
  ${invocation()} crash-points 2 --limit 500 --max-failures 10`);

const DEFAULT_LIMIT = 2_000;

interface CrashPointsFlags extends RuleFlags, ShardFlags {
  readonly scenario?: Scenario;
  readonly peers?: number;
  readonly decisions?: number;
  readonly limit: number;
  readonly jobs: number;
  readonly failures: string;
  readonly maxFailures: number;
}

export const addCrashPointsCommand: AddCommand = (program, terminal, finish) => {
  program
    .command('crash-points')
    .description('crash each server of a run before, during and after each of its writes')
    .argument('<seed|file>', 'a seed, such as 42 or adaptive-5:42, or the path of a schedule file')
    .option('--decisions <N>', 'use only this many decisions from the start of the run', (text) =>
      parseInteger('--decisions', text, 1, 10_000_000),
    )
    .option(
      '--limit <N>',
      'at most this many points, spread evenly over the run',
      (text) => parseInteger('--limit', text, 1, 10_000_000),
      DEFAULT_LIMIT,
    )
    .addOption(jobsOption())
    .addOption(failuresOption())
    .option(
      '--max-failures <N>',
      'stop after this many distinct failures',
      (text) => parseInteger('--max-failures', text, 1, 1_000_000),
      1,
    )
    .addOption(shardOption('points'))
    .addOption(resultsOption())
    .addOption(endToEndOption())
    .addOption(withoutOption())
    .addOption(withOption())
    .addOption(seedScenarioOption())
    .addOption(seedPeersOption())
    .addHelpText('after', withShardHelp(CRASH_POINTS_HELP))
    .action(async (target: string, flags: CrashPointsFlags, command: Command) => {
      const results = resultsDirectory(flags, givenFailures(command));
      const maxFailures = failureLimit(
        flags,
        command.getOptionValueSource('maxFailures') === 'cli',
      );
      const request = crashRequestOf(target, { ...flags, maxFailures });
      finish(
        await crashPoints(
          terminal,
          resolveSchedule('crash-points', target, flags),
          request,
          flags,
          results,
        ),
      );
    });
};

/** The request in the form that results store. */
function crashRequestOf(target: string, flags: CrashPointsFlags): StoredCrashRequest {
  const { decisions, limit, maxFailures, shard } = flags;
  const asked = { maxDecisions: decisions ?? null, limit, maxFailures, shard };
  const drawn = parseSeedTarget('crash-points', target, flags);
  if (drawn !== null) {
    const { seed, scenario, peers } = drawn;
    const rules = toRuleChoice(flags);
    const run = { scenario: scenario.name, drawn: { seed, peers, rules }, file: null };
    return { source: `seed ${seed}`, ...run, ...asked };
  }
  const { file, scenario } = readWithRules(target, flags);
  const bare = { ...file, expect: null, fallbackScenario: undefined, acknowledgedDrift: undefined };
  const stored: unknown = JSON.parse(printScheduleFile(bare));
  return { source: target, scenario: scenario.name, drawn: null, file: stored, ...asked };
}

async function crashPoints(
  terminal: Terminal,
  { scenario, schedule, source }: TargetRun,
  request: StoredCrashRequest,
  { jobs, failures }: CrashPointsFlags,
  results: string | null,
): Promise<ExitCode> {
  let all = 0;
  const describeRate = recentRate();
  const display: Display<Progress> = {
    share: ({ done }) => done / Math.max(1, all),
    describe: (progress, elapsedMs) =>
      `${describeRate(progress, `of ${grouped(all)} points`, elapsedMs)}, ${grouped(progress.found)} failures`,
  };
  return withProgress(terminal, display, async (watch) => {
    const { maxDecisions, limit, maxFailures, shard } = request;
    const search = await searchCrashPoints(
      {
        scenario,
        // Workers find the peer by this name, and that of a Cluster's schedule is no scenario.
        schedule: { ...schedule, scenario: scenario.name },
        source,
        maxDecisions: maxDecisions ?? undefined,
        limit,
        shard,
        jobs,
        maxFailures,
        failuresDirectory: results ?? failures,
      },
      {
        ...watch,
        onProgress(progress, points): void {
          all = points;
          watch.onProgress(progress);
        },
        onFailure(failure): void {
          watch.pause();
          printCrashFailure(terminal, failure, source);
        },
        onConfirmed(failure): void {
          watch.pause();
          printCrashDetails(terminal, failure);
        },
      },
    );
    watch.pause();
    let isUnwritten = false;
    if (results !== null && isCompleted(search)) {
      const state = toCrashState(search);
      isUnwritten = !writeResult(
        results,
        crashPointsKind,
        { peer: scenario.peer, request, state },
        (error) => printUnwritten(terminal, 'result', error),
      );
    }
    return concludeCrashSearch(terminal, search, {
      source,
      subject: scenario,
      interrupt: watch.interrupt,
      missing: null,
      isUnwritten,
    });
  });
}
