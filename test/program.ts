/** Runs the command line in a separate process, with real workers, signals and exit codes. */
import { spawn, type ChildProcessByStdio } from 'node:child_process';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import type { Readable } from 'node:stream';
import { pathToFileURL } from 'node:url';

const TSX = pathToFileURL(createRequire(resolve('package.json')).resolve('tsx')).href;
/** Arguments for Node that run the sources. */
export const SOURCES = ['--import', TSX, resolve('cli/main.ts')];

/** The package that build-program.ts built. Programs in this folder can import it by name. */
export const PACKAGE = process.env['TEST_PROGRAM']!;
export const MAIN = join(PACKAGE, 'dist/cli/main.js');

export interface Ended {
  readonly code: number | null;
  /** The signal that killed the process, or null if it exited. */
  readonly signal: NodeJS.Signals | null;
  readonly out: string;
  readonly err: string;
}

export interface ProgramOptions {
  /** The working directory. Default: that of the test. */
  readonly cwd?: string;
  /** Runs the sources through tsx, which takes seconds to start. */
  readonly fromSources?: boolean;
  /** Variables in addition to those of {@link environmentOf}. */
  readonly env?: Readonly<Record<string, string>>;
}

export type Program = ChildProcessByStdio<null, Readable, Readable>;

/** The variables that a command sees. */
export function environmentOf({ env }: ProgramOptions): NodeJS.ProcessEnv {
  const { PATH = '', TMPDIR, GOGC } = process.env;
  return {
    PATH,
    TMPDIR,
    GOGC,
    NO_COLOR: '1',
    NODE_COMPILE_CACHE: join(PACKAGE, 'compiled'),
    ...env,
  };
}

/** Starts `raft-sim ...args`, without colours and without anything on stdin. */
export function startProgram(args: readonly string[], options: ProgramOptions = {}): Program {
  const { cwd, fromSources } = options;
  const program = fromSources === true ? SOURCES : [MAIN];
  return spawn(process.execPath, [...program, ...args], {
    ...(cwd === undefined ? {} : { cwd }),
    env: environmentOf(options),
    stdio: ['ignore', 'pipe', 'pipe'],
  });
}

/** Collects the output of a process until it exits. */
export function ended(child: Program): Promise<Ended> {
  let out = '';
  let err = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (out += text));
  child.stderr.setEncoding('utf8').on('data', (text: string) => (err += text));
  return new Promise((done, failed) => {
    child.on('error', failed);
    child.on('close', (code, signal) => done({ code, signal, out, err }));
  });
}

/** Runs `raft-sim ...args` to completion. */
export function runProgramAlone(args: readonly string[], options?: ProgramOptions): Promise<Ended> {
  return ended(startProgram(args, options));
}
