/** Runs one `go build` or `go test -c`. It writes only to the cache. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { printable, RaftSimError } from '../../lib/errors.ts';
import { describeSystemError } from '../../lib/node/system-errors.ts';
import { withoutStepTimeout } from '../../lib/node/program-waits.ts';
import { cacheDirectory, cacheKey, writing } from './cache.ts';
import {
  goProgram,
  rejectLaterModule,
  unsupportedGo,
  type GoContext,
  type Toolchain,
} from './go.ts';

type Files = ReadonlyMap<string, string | Uint8Array>;

export interface Compilation extends GoContext {
  readonly toolchain: Toolchain;
  /** `['build']` or `['test', '-c']`, and flags. The output and the overlay are added. */
  readonly command: readonly string[];
  /** The package to compile. */
  readonly target: string;
  /** Files that Go sees in place of, or in addition to, those on disk, by absolute path. */
  readonly overlay: Files;
  /** If present, `go` runs in a new directory with these files, by relative path. */
  readonly tree?: Files;
}

/** The program, or the compiler's messages, one on each line. */
export type Compiled = { readonly program: Uint8Array } | { readonly messages: string };

/**
 * The key of a compilation's result. `others` must cover the files that it reads from disk, as
 * `sourceKey` does, and whatever is done to the program before it is stored.
 */
export function compilationKey(compilation: Compilation, ...others: readonly string[]): string {
  const { toolchain, env, command, target, overlay, tree = [] } = compilation;
  const settings = JSON.stringify([toolchain, env, command, target, others]);
  return cacheKey([settings, ...[...overlay, ...tree].flat()]);
}

/** Says on standard error that `name` is being built. */
export function announceBuild(name: string, { version }: Toolchain): void {
  process.stderr.write(`Building ${printable(name)} with ${version}\n`);
}

/**
 * Compiles, blocking the thread. That time does not count against the timeout of a step. Throws
 * RaftSimError: E_WRITE if the cache cannot be written, and E_USAGE if a module needs a later Go or
 * the patched standard library does not compile.
 */
export function compile(compilation: Compilation): Compiled {
  const { source, command, target, overlay, tree } = compilation;
  const cache = cacheDirectory();
  const work = writing(cache, () => {
    mkdirSync(cache, { recursive: true });
    return mkdtempSync(join(cache, 'build-'));
  });
  try {
    const Replace: Record<string, string> = {};
    for (const [i, [path, content]] of [...overlay].entries())
      Replace[path] = write(join(work, 'overlay', String(i), basename(path)), content);
    for (const [path, content] of tree ?? []) write(join(work, 'tree', path), content);
    const replacements = write(join(work, 'overlay.json'), JSON.stringify({ Replace }));
    const output = join(work, 'program');
    // With -v, `go build` names each package. `go test` would pass the flag to the tests.
    const flags = [...(command[0] === 'build' ? ['-v'] : []), '-overlay', replacements];
    const args = [...command, ...flags, '-o', output, target];
    const cwd = tree === undefined ? compilation.directory : join(work, 'tree');
    let messages = supervise(args, cwd, { ...compilation.env, GOTMPDIR: work }, work);
    if (messages === null) return { program: readFileSync(output) };
    for (const [path, copy] of Object.entries(Replace)) {
      const tail = copy.slice(copy.lastIndexOf(basename(work))).replaceAll(/[.\\]/g, '\\$&');
      messages = messages.replaceAll(new RegExp(`\\S*${tail}`, 'g'), () => path);
    }
    rejectLaterModule(source, messages);
    rejectLibraryErrors(compilation.toolchain, messages);
    return { messages };
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/** The hint for a package that fails to compile only with our insertions. */
export const OUR_FAULT = 'It compiles without the scheduling points, so this is a bug in raft-sim.';

/** The error for the compiler's messages `found`, which name the user's own files. */
export function compileFailure(source: string, found: string, hint: string): RaftSimError {
  return new RaftSimError('E_SYNTAX', {
    source,
    path: /^[^\s:]+\.go:\d+(?::\d+)?/.exec(found)?.[0] ?? '',
    found,
    expected: 'Go that compiles',
    message: `${source}: cannot compile: ${found}`,
    hint,
  });
}

function write(path: string, content: string | Uint8Array): string {
  writing(path, () => {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content);
  });
  return path;
}

function rejectLibraryErrors(toolchain: Toolchain, messages: string): void {
  const line = messages.split('\n').find((each) => each.startsWith(join(toolchain.root, 'src')));
  if (line !== undefined)
    throw unsupportedGo(toolchain, `the runtime does not compile with our hooks: ${line}`);
}

/** Returns the compiler's messages, or null if it succeeds. */
function supervise(
  args: readonly string[],
  cwd: string,
  variables: Readonly<Record<string, string>>,
  work: string,
): string | null {
  const env = { ...process.env, ...variables, PWD: cwd, NODE_OPTIONS: '' };
  const script = [
    '-e',
    SUPERVISOR,
    '--',
    JSON.stringify({ program: goProgram(variables), args, work, parent: process.pid }),
  ];
  const { status, signal, stdout, error } = withoutStepTimeout(() =>
    spawnSync(process.execPath, script, {
      cwd,
      env,
      encoding: 'utf8',
      maxBuffer: Infinity,
      stdio: ['ignore', 'pipe', 'inherit'],
    }),
  );
  if (error !== undefined) return describeSystemError(error);
  if (status === 0) return null;
  // A line of one word is the name of a package.
  const lines = stdout.split(/\r?\n/).filter((line) => /^(?!#|go: downloading).*\s\S/.test(line));
  return lines.join('\n') || `go ended with ${signal ?? status}`;
}

/**
 * A process between this one, which is blocked, and `go`. It reports a long build. If this process
 * ends, by whatever signal, it stops the compilers and deletes their directory.
 */
const SUPERVISOR = `
const { program, args, work, parent } = JSON.parse(process.argv.at(-1));
const detached = process.platform !== 'win32';
const go = require('node:child_process').spawn(program, args, { detached, stdio: ['ignore', 'ignore', 'pipe'] });
let printed = '';
let isStopped = false;
go.stderr.setEncoding('utf8').on('data', (text) => (printed += text));
go.on('error', (error) => (printed += 'cannot run go: ' + error.message));
function stop() {
  isStopped = true;
  try { process.kill(detached ? -go.pid : go.pid, 'SIGKILL'); } catch {}
}
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, stop);
setInterval(() => process.ppid === parent || stop(), 100).unref();
setTimeout(() => console.error("Still building. The first build also compiles Go's library, in about a minute"), 15000).unref();
go.on('close', (code) => {
  process.exitCode = code ?? 1;
  if (isStopped) require('node:fs').rmSync(work, { recursive: true, force: true, maxRetries: 5 });
  process.stdout.on('error', () => {}).write(isStopped ? 'the build was interrupted' : printed);
});
`;
