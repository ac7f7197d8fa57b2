/**
 * Runs the command line on a user's project, in this process. That costs a fraction of program.ts, but has no
 * threads, signals, standard input or watchdog, and the report of a pure peer has no source lines.
 */
import { Writable } from 'node:stream';
import { jest } from '@jest/globals';
import { createTerminal } from '../cli/output/terminal.ts';
import { runProgram } from '../cli/program.ts';
import { useSetup } from '../project/config/under-test.ts';
import { environmentOf, runProgramAlone, type Ended, type ProgramOptions } from './program.ts';
import { forgetLoadedCode } from './loaded-code.ts';

type Options = Pick<ProgramOptions, 'cwd' | 'env'>;

/** Commands take turns, because the working directory and the environment belong to the process. */
let previous: Promise<unknown> = Promise.resolve();

/** These command lines read standard input, or ask for a watchdog or for several threads. */
const NEEDS_PROCESS = /^(?:step|dap|mcp) |--patience|--jobs[ =](?!1\b)/;

/** Runs `raft-sim ...args` to completion, as `runProgramAlone` does. That still runs a command that needs a process. */
export function runInFolder(args: readonly string[], options: Options = {}): Promise<Ended> {
  if (NEEDS_PROCESS.test(`${args.join(' ')} `)) return runProgramAlone(args, options);
  const turn = previous.then(() => runNow(args, options));
  previous = turn.catch(() => {});
  return turn;
}

async function runNow(args: readonly string[], options: Options): Promise<Ended> {
  const [cwd, env] = [process.cwd(), { ...process.env }];
  const printed = { out: '', err: '' };
  const stream = (name: 'out' | 'err'): NodeJS.WriteStream & { fd: never } =>
    new Writable({
      decodeStrings: false,
      write(text: string, _encoding, done) {
        printed[name] += text;
        done();
      },
    }) as never;
  const [stdout, stderr] = [stream('out'), stream('err')];
  // The product writes its warnings and the notices of a build past the terminal.
  const replaced = [
    jest.spyOn(process.stderr, 'write').mockImplementation((text) => stderr.write(text)),
    jest.spyOn(process, 'emitWarning').mockImplementation((text, details) => {
      stderr.write(`[${(details as NodeJS.EmitWarningOptions).code}] ${String(text)}\n`);
    }),
  ];
  const remember = forgetLoadedCode();
  process.chdir(options.cwd ?? cwd);
  replaceEnvironment(environmentOf(options));
  try {
    const terminal = createTerminal({ stdout, stderr });
    const code = await runProgram(terminal, args, process.env);
    return { code, signal: null, ...printed };
  } finally {
    replaceEnvironment(env);
    process.chdir(cwd);
    await useSetup();
    remember();
    for (const each of replaced) each.mockRestore();
  }
}

function replaceEnvironment(variables: NodeJS.ProcessEnv): void {
  for (const name of Object.keys(process.env)) Reflect.deleteProperty(process.env, name);
  for (const [name, value] of Object.entries(variables))
    if (value !== undefined) process.env[name] = value;
}
