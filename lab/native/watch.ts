/** Repeats a run with guest/labrpc/watch.go turned on, and passes its records to a timeline. */
import { History, type WrongAnswer } from './history.ts';
import { runTest } from './run.ts';
import { Timeline } from './timeline.ts';
import type { PrintedLine, RunEvent, TestBuild, TestRun } from './types.ts';

export interface Watcher {
  /** Receives each event when the timeline does. */
  readonly onEvent?: (event: RunEvent) => void;
  /** Is called at the first wrong answer of a clerk, when that is the last step of the timeline. */
  readonly onWrongAnswer?: (found: WrongAnswer, timeline: Timeline) => void;
}

/** The history is searched whenever so many records are waiting. */
const MAX_WAITING = 200_000;

/** Returns the run and its timeline, which ends at the failure. The run has its usual hash. */
export async function watchRun(
  build: TestBuild,
  test: string,
  seed: bigint,
  signal: AbortSignal,
  { onEvent, onWrongAnswer }: Watcher = {},
): Promise<{ readonly run: TestRun; readonly timeline: Timeline }> {
  const timeline = new Timeline(build);
  const history = new History();
  let found: WrongAnswer | null = null;
  // Records wait until the history has been searched, so that the timeline can halt at the answer.
  const waiting: (RunEvent | PrintedLine)[] = [];
  const flush = (): void => {
    if (onWrongAnswer !== undefined && !signal.aborted) found ??= history.firstWrongAnswer();
    for (const record of waiting.splice(0)) {
      if (!('kind' in record)) {
        timeline.print(record);
        continue;
      }
      timeline.add(record);
      onEvent?.(record);
      if (record.kind === 'answer' && record.fields[0] === found?.wrong.process)
        onWrongAnswer!(found!, timeline);
    }
  };
  const receive = (record: RunEvent | PrintedLine): void => {
    if (found === null && 'kind' in record) history.add(record);
    if (waiting.push(record) >= MAX_WAITING) flush();
  };
  const options = { isWatched: true, onEvent: receive, onLine: receive, signal };
  const run = await runTest(build, test, seed, options);
  flush();
  return { run, timeline };
}
