/** Runs the stepper in this process, with commands as if from a pipe. */
import { Readable } from 'node:stream';
import { step, type StepOptions } from '../cli/commands/step/step.ts';
import type { ExitCode } from '../cli/output/exit-codes.ts';
import type { Terminal } from '../cli/output/terminal.ts';
import { drawn } from '../record/testing.ts';
import type { RuleChoice } from '../sim/schedule/config.ts';

/** Executes stepper commands on the run of a seed, and returns the output. */
export async function stepThrough(...of: Parameters<typeof stepSession>): Promise<string[]> {
  return (await stepSession(...of)).lines;
}

/** The same, with the exit code. */
export async function stepSession(
  [scenario, seed, peers]: readonly [scenario: string, seed: number, peers: number],
  commands: readonly string[],
  options: Partial<StepOptions> = {},
  rules: RuleChoice = {},
): Promise<{ readonly lines: string[]; readonly code: ExitCode }> {
  const lines: string[] = [];
  const terminal: Terminal = {
    out: (line) => void lines.push(line),
    err: (line) => void lines.push(line),
    style: (_style, text) => text,
    data: () => undefined,
    styleErr: (_style, text) => text,
  };
  const { peer, schedule: plain } = drawn(scenario, seed, peers);
  const schedule = { ...plain, config: { ...plain.config, ...rules } };
  const input = { stream: Readable.from(`${commands.join('\n')}\n`), screen: null };
  const code = await step(terminal, peer, schedule, { atViolation: false, ...options }, input);
  return { lines, code };
}
