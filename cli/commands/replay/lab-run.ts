/** `raft-sim replay` with a file that names a run of the lab. */
import { sameRun } from '../../../campaign/kinds/lab/same-run.ts';
import type { OpenedLabRun } from '../../../campaign/kinds/lab/open.ts';
import { traceLab } from '../../../campaign/kinds/lab/trace.ts';
import { subjectUnderTest } from '../../../project/config/under-test.ts';
import { printable } from '../../../lib/errors.ts';
import { formatSeed } from '../../../sim/random/choose.ts';
import { usage } from '../../options/parse.ts';
import type { ExitCode } from '../../terminal/exit-codes.ts';
import { label } from '../../terminal/format.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { wantsInspector, type InspectOptions } from './inspect-stops.ts';
import { describeComparison, type TraceWindow } from './replay.ts';
import { exitCodeOf, printResult } from './result.ts';
import { conflictOf } from '../../../record/cause/conflict.ts';

/** Does the run once more, with a trace if there is a window. Returns the exit code; throws RaftSimError on a divergence. */
export async function replayLabRun(
  terminal: Terminal,
  { path, file, run, recording, comparison }: OpenedLabRun,
  window: TraceWindow | null,
  stops: InspectOptions,
): Promise<ExitCode> {
  if (wantsInspector(stops)) {
    const hint = 'Put a debugger statement into the peer: see docs/lab.md.';
    throw usage('replay', 'a run of the lab', 'a schedule file or a seed to inspect', hint);
  }
  const { test } = file;
  const seed = BigInt(formatSeed(file.seed));
  const again = await traceLab(
    subjectUnderTest().without(file.without),
    test,
    seed,
    (number, lines) => {
      if (window === null || number < window.from || number > window.to) return;
      for (const line of lines) terminal.out(line);
    },
  );
  await sameRun(subjectUnderTest().without(file.without), { test: test.name, seed }, run, again);
  const { schedule, result } = recording;
  const title = `${printable(path)}: ${test.name}, seed ${seed}`;
  printResult(terminal, title, schedule, result, conflictOf(recording));
  describeComparison(comparison, { ...file, schedule }).forEach((words, i) => {
    terminal.out(`${label(i === 0 ? 'File' : '')}${words}`);
  });
  return exitCodeOf(result);
}
