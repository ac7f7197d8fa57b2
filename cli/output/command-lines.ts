/** Builds the command lines that reports and pages suggest. */
import { setupOptions } from '../../project/config/under-test.ts';
import type { RunData } from '../../explorer/data/run-data.ts';
import { invocation } from './format.ts';

/**
 * A command line for this program, with the `--config` and `--peer` that this process was given.
 */
export function commandLine(words: string): string {
  return `${invocation()} ${words}${setupOptions()}`;
}

/**
 * The commands in the explorer page of a run. The page replaces `{at}` with the current event.
 * `lenient` skips decisions that no longer apply.
 */
export function commandsOfRun(target: string, lenient = false): RunData['commands'] {
  const replay = `replay ${target}${lenient ? ' --lenient' : ''}`;
  return [
    { label: 'Step', text: commandLine(`step ${target} --at {at}`) },
    { label: 'Inspect', text: commandLine(`${replay} --inspect-at {at}`) },
    { label: 'Replay', text: commandLine(replay) },
  ];
}
