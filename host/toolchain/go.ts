/** Finds the user's Go, and runs its short commands. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, sep } from 'node:path';
import { RaftSimError } from '../../lib/errors.ts';
import { describeSystemError } from '../../lib/node/system-errors.ts';
import { withoutStepTimeout } from '../../lib/node/program-waits.ts';
import { cacheDirectory, cacheKey, writing } from './cache.ts';

/** Where and how `go` runs. It is plain data. */
export interface GoContext {
  /** What errors name as their source, such as `etcdPeer` or a directory as the user wrote it. */
  readonly source: string;
  /** The working directory. */
  readonly directory: string;
  /** Variables in addition to the inherited ones. */
  readonly env: Readonly<Record<string, string>>;
}

export interface Toolchain {
  /** Such as `go1.26.3`. */
  readonly version: string;
  /** GOROOT. */
  readonly root: string;
  /** The variables with which `go` runs this release in any directory, and accepts patches to it. */
  readonly env: Readonly<Record<string, string>>;
  /** The `-tags` of the user's GOFLAGS, as a flag; '' if there are none. */
  readonly tagsFlag: string;
  /** The settings that affect what is compiled. They belong in the key of a cached build. */
  readonly settings: string;
}

/** The patches of the runtime fit no earlier release. */
const OLDEST_MINOR = 27;

/** The releases with which the patches were tested. */
export const TESTED_RELEASES = 'Go 1.27';

const SETTINGS = ['GOFLAGS', 'GOOS', 'GOARCH', 'GOAMD64', 'GOWASM', 'GOEXPERIMENT', 'CGO_ENABLED'];

/**
 * Returns the Go that `go` would use in `context`, which follows GOTOOLCHAIN, go.mod and go.work.
 * Throws RaftSimError E_USAGE if there is none, or it is too old, and E_WRITE if
 * the cache cannot be written.
 */
export function findGo(context: GoContext): Toolchain {
  const hint = `Install Go 1.${OLDEST_MINOR} or later, and put it in PATH.`;
  const ask = (env: GoContext['env'], directory: string, ...names: string[]): string[] =>
    runGo({ ...context, directory, env }, ['env', ...names], hint).split(/\r?\n/);
  const local = { ...context.env, GOTOOLCHAIN: 'local' };
  const names = ['GOVERSION', 'GOROOT', 'GOMODCACHE', ...SETTINGS];
  let answers: string[];
  try {
    answers = ask(context.env, context.directory, ...names);
  } catch (error) {
    // A module may only suggest a release that cannot be fetched. If it needs one, its build says so.
    if (ask(context.env, tmpdir(), 'GOTOOLCHAIN')[0]!.startsWith('go')) throw error;
    answers = ask(local, tmpdir(), ...names);
  }
  const [line = '', found = '', moduleCache = '', ...settings] = answers;
  const version = /go1\S*/.exec(line)?.[0] ?? 'this release of Go';
  if (!(Number(/^go1\.(\d+)/.exec(version)?.[1]) >= OLDEST_MINOR))
    throw unsupportedGo({ version }, `Go 1.${OLDEST_MINOR} or later is needed`);
  const isInCache = moduleCache !== '' && found.startsWith(moduleCache + sep);
  const root = isInCache ? linkTo(found, version) : found;
  // The release that GOTOOLCHAIN names may also be a program in PATH.
  const isOwn = !isInCache && ask(local, tmpdir(), 'GOROOT')[0] === found;
  return {
    version,
    root,
    env: { GOTOOLCHAIN: 'local', ...(!isOwn && { GOROOT: root }) },
    tagsFlag: /(?<=^|\s)--?tags=\S+/.exec(settings[0] ?? '')?.[0] ?? '',
    settings: settings.join('\n'),
  };
}

/** Go refuses an overlay of files in its module cache, but not of the same files behind a link. */
function linkTo(root: string, version: string): string {
  const link = join(cacheDirectory(), '..', 'go-roots', `${version}-${cacheKey([root])}`);
  writing(link, () => {
    mkdirSync(dirname(link), { recursive: true });
    try {
      symlinkSync(root, link, 'junction');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  });
  return link;
}

/** The program to start for `go`: that of the GOROOT in `env`, or else the one in PATH. */
export function goProgram(env: GoContext['env']): string {
  const root = env['GOROOT'];
  return root !== undefined && existsSync(join(root, 'bin')) ? join(root, 'bin', 'go') : 'go';
}

/**
 * Runs `go` and returns its output. Use `compile` for a build. Throws RaftSimError E_USAGE, with
 * `hint`, if it cannot be started or fails.
 */
export function runGo(context: GoContext, args: readonly string[], hint: string = ''): string {
  const { source, directory: cwd } = context;
  const env = { ...process.env, ...context.env };
  const { status, signal, stdout, stderr, error } = withoutStepTimeout(() =>
    spawnSync(goProgram(context.env), args, { cwd, env, encoding: 'utf8', maxBuffer: Infinity }),
  );
  if (status === 0) return stdout;
  const details = { source, expected: `that 'go ${args[0]}' succeeds`, hint };
  if (error !== undefined) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    const found = isMissing ? 'there is no go in PATH' : describeSystemError(error);
    const message = `${source}: cannot run 'go': ${found}`;
    throw new RaftSimError('E_USAGE', { ...details, found, message });
  }
  rejectLaterModule(source, stderr);
  const found = stderr.trim().replaceAll(/\s*\n\s*/g, ' | ') || `status ${status ?? signal}`;
  const message = `${source}: 'go ${args[0]}' failed in ${cwd}: ${found}`;
  throw new RaftSimError('E_USAGE', { ...details, found, message });
}

/** Throws RaftSimError E_USAGE if Go's `messages` say that a module needs a later release. */
export function rejectLaterModule(source: string, messages: string): void {
  const [, what, wanted, found] =
    /(\S+) requires go >= (\S+) \(running go ([^;)\s]+)/.exec(messages) ?? [];
  if (found === undefined) return;
  throw new RaftSimError('E_USAGE', {
    source,
    found: `go${found}`,
    expected: `Go ${wanted}`,
    message: `${source}: ${what} requires Go ${wanted}, but the selected go is ${found}`,
    hint: `Lower the go line of that module, or select a later Go with PATH or GOTOOLCHAIN. raft-sim is tested with ${TESTED_RELEASES}.`,
  });
}

/** The error for a release of Go that cannot be used, and `why`. */
export function unsupportedGo({ version }: Pick<Toolchain, 'version'>, why: string): RaftSimError {
  return new RaftSimError('E_USAGE', {
    source: 'go',
    found: version,
    expected: 'a supported release of Go',
    message: `${version} is not supported: ${why}`,
    hint: `raft-sim is tested with ${TESTED_RELEASES}. Select one with PATH or GOTOOLCHAIN.`,
  });
}
