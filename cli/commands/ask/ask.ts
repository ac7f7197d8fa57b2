/** `raft-sim ask`: counts the runs that match a temporal query. */
import type { Command } from 'commander';
import type { Progress } from '../../../campaign/engine/kind.ts';
import { seedCount } from '../../../campaign/engine/seed-set.ts';
import { askRuns, parseQuestion, type QueryTally } from '../../../campaign/kinds/ask/ask.ts';
import { recordSeed, type Question } from '../../../campaign/kinds/ask/runs.ts';
import { decide } from '../../../campaign/verdict.ts';
import { PREDICATE_HELP, requirePlaces } from '../../../record/predicates/predicate.ts';
import { sentenceOf } from '../../../record/format/events.ts';
import { boundedSeedsOption, jobsOption } from '../../options/parse.ts';
import { fillHelp } from '../../output/help.ts';
import { endToEndOption, withOption, withoutOption } from '../../options/rules.ts';
import {
  campaignPeersOption,
  campaignScenarioOption,
  otherScenarioNote,
  resolvePopulation,
  specOf,
  type SpecFlags,
} from '../../options/scenario.ts';
import { seedTarget } from '../../../project/files/run-arguments.ts';
import { commandLine } from '../../output/command-lines.ts';
import { subjectRows } from '../../output/campaign.ts';
import type { ExitCode } from '../../output/exit-codes.ts';
import { grouped, plural, recentRate } from '../../output/format.ts';
import { LINE, printRows, verdictRows, type Row } from '../../output/report.ts';
import type { Terminal } from '../../output/terminal.ts';
import { withProgress, type Display } from '../../output/watch.ts';
import type { AddCommand } from '../../options/add-command.ts';

/** Its runs are timed, which `within` needs. */
const DEFAULT_SCENARIO = 'chaos';

const HELP = fillHelp(`
A query is a list of clauses, joined by ', then'. A clause is: [no] PREDICATE [within TIME]. It counts from the event of the
last clause without 'no'. An absence counts only if the run lasts to the end of its time.

Examples
  elected, then no commit within 2s
  crash at n1, then restart at n1 within 50ms, then elected at n1
${PREDICATE_HELP}`);

interface AskFlags extends SpecFlags {
  readonly jobs: number;
}

export const addAskCommand: AddCommand = (program, terminal, finish) => {
  program
    .command('ask')
    .argument('<query>', 'the events to look for, in order')
    .description('count the runs that match a query, and show the first')
    .addOption(boundedSeedsOption())
    .addOption(campaignScenarioOption(DEFAULT_SCENARIO))
    .addOption(campaignPeersOption())
    .addOption(jobsOption())
    .addOption(endToEndOption())
    .addOption(withoutOption())
    .addOption(withOption())
    .addHelpText('after', HELP)
    .action(async (query: string, flags: AskFlags, command: Command) => {
      finish(await ask(terminal, query, { ...flags, ...resolvePopulation(command, flags) }));
    });
};

function ask(terminal: Terminal, query: string, flags: AskFlags): Promise<ExitCode> {
  const { scenario, jobs } = flags;
  const spec = specOf(flags);
  const question = parseQuestion(query, spec, spec);
  // This comes before the runs, because those of another scenario may take much longer.
  const note = otherScenarioNote(scenario);
  printRows(terminal, [[LINE, note && `${scenario.name} is ${note}`, 'yellow']]);
  const describeRate = recentRate();
  const display: Display<Progress> = {
    share: ({ done }) => done / Number(seedCount(spec)),
    describe: (progress, ms) => describeRate(progress, 'seeds', ms),
  };
  return withProgress(terminal, display, async (watch) => {
    const { error, ...tally } = await askRuns(question, spec, jobs, watch);
    watch.pause();
    if (error !== null) throw error;
    requirePlaces({ nowhere: () => tally.nowhere }, 'ask');
    const { runs, matching, cut } = tally;
    // "No run matches" is not an answer if no run got to its end.
    const gaps = runs > 0 && matching === 0 && cut === runs ? ['every run was cut short'] : [];
    const verdict = decide({
      runs,
      gaps,
      bypassesPeer: scenario.bypassesPeer,
      isInterrupted: watch.interrupt.aborted,
    });
    printRows(terminal, [
      [LINE, query, 'bold'],
      ...subjectRows(scenario.peer, null),
      ...answerRows(question, tally),
      ...(verdict.verdict === 'passed' ? [] : verdictRows(verdict)),
    ]);
    return verdict.exitCode;
  });
}

function answerRows(question: Question, tally: QueryTally): readonly Row[] {
  const { runs, matching, cut, untimed, first } = tally;
  const { scenario } = question;
  const share = ((100 * matching) / Math.max(1, runs)).toFixed(1);
  const counts: readonly Row[] = [
    [
      'Matches',
      `${grouped(matching)} of ${plural(runs, 'run')} of scenario ${scenario} (${share} %)`,
    ],
    ['Cut short', cut > 0 && `${plural(cut, 'run')}, by a violation or a limit: see fuzz`],
    [
      'No clock',
      untimed > 0 &&
        `${plural(untimed, 'walk')}, in which 'within' holds only after the faults stop`,
    ],
  ];
  if (first[0] === undefined) return counts;
  const { seed, match } = first[0];
  const recording = recordSeed(question, seed);
  const target = seedTarget(seed, scenario, recording.schedule.config);
  return [
    ...counts,
    ['Seeds', first.map((each) => each.seed).join(', ') + (matching > first.length ? ', ...' : '')],
    ...match!.map((event, i): Row => [i === 0 ? 'First' : '', sentenceOf(recording, event)]),
    ['Step', commandLine(`step ${target} --at ${match![0] ?? 0}`)],
  ];
}
