/** Runs the command line in this process. */
import { runProgram } from '../cli/program.ts';
import type { Terminal } from '../cli/output/terminal.ts';

export interface Outcome {
  readonly code: number;
  readonly out: string;
  readonly err: string;
  /** Both streams, in order. */
  readonly printed: string;
}

/** Runs `raft-sim` with these arguments; returns its output and exit code. */
export function run(...args: readonly string[]): Promise<Outcome> {
  return runIn({}, ...args);
}

/** The same with environment variables. */
export async function runIn(
  environment: Readonly<Record<string, string>>,
  ...args: readonly string[]
): Promise<Outcome> {
  const out: string[] = [];
  const err: string[] = [];
  const printed: string[] = [];
  const terminal: Terminal = {
    out(line) {
      out.push(line);
      printed.push(line);
    },
    err(line) {
      err.push(line);
      printed.push(line);
    },
    style: (_style, text) => text,
    data: (text) => void out.push(text),
    styleErr: (_style, text) => text,
  };
  const code = await runProgram(terminal, args, environment);
  return { code, out: out.join('\n'), err: err.join('\n'), printed: printed.join('\n') };
}
