/** Finds the user's Go, and runs its short commands. */
import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { fileURLToPath } from 'node:url';
import { describeSystemError, RaftSimError } from '../../lib/errors.ts';
import { withoutStepTimeout } from '../../lib/program-waits.ts';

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
  /** The `-tags` of the user's GOFLAGS, as a flag; '' if there are none. */
  readonly tagsFlag: string;
  /** The settings that affect what is compiled. They belong in the key of a cached build. */
  readonly settings: string;
}

/** The oldest release whose runtime can be patched. `go:wasmexport` needs it too. */
export const OLDEST_PATCHED_MINOR = 24;

/** The releases with which the patches were tested. */
export const TESTED_RELEASES = 'Go 1.24 to 1.26';

const SETTINGS = ['GOFLAGS', 'GOOS', 'GOARCH', 'GOAMD64', 'GOWASM', 'GOEXPERIMENT', 'CGO_ENABLED'];

/**
 * Returns the Go that `context` selects. A build that patches the runtime should set GOTOOLCHAIN to
 * `local`. Throws RaftSimError E_USAGE if there is none, or it is older than 1.`oldestMinor`.
 */
export function findGo(context: GoContext, oldestMinor: number = OLDEST_PATCHED_MINOR): Toolchain {
  // A go.mod that asks for a later Go would make even this command fail.
  const directory = context.env['GOTOOLCHAIN'] === 'local' ? tmpdir() : context.directory;
  const hint = `Install Go 1.${oldestMinor} or later, and put it in PATH.`;
  const output = runGo(
    { ...context, directory },
    ['env', 'GOVERSION', 'GOROOT', ...SETTINGS],
    hint,
  );
  const [line = '', root = '', ...settings] = output.split(/\r?\n/);
  const toolchain = {
    version: /go1\S*/.exec(line)?.[0] ?? 'this release of Go',
    root,
    tagsFlag: /(?<=^|\s)--?tags=\S+/.exec(settings[0] ?? '')?.[0] ?? '',
    settings: settings.join('\n'),
  };
  if (!(Number(/^go1\.(\d+)/.exec(toolchain.version)?.[1]) >= oldestMinor))
    throw unsupportedGo(toolchain, `Go 1.${oldestMinor} or later is needed`);
  return toolchain;
}

/**
 * Runs `go` and returns its output. Use `compile` for a build. Throws RaftSimError E_USAGE, with
 * `hint`, if it cannot be started or fails.
 */
export function runGo(context: GoContext, args: readonly string[], hint: string = ''): string {
  const { source, directory: cwd } = context;
  const env = { ...process.env, ...context.env };
  const { status, signal, stdout, stderr, error } = withoutStepTimeout(() =>
    spawnSync('go', args, { cwd, env, encoding: 'utf8', maxBuffer: Infinity }),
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
    message: `${source}: ${what} requires Go ${wanted}, but the go in PATH is ${found}`,
    hint: `Lower the go line of that module, or put a later Go first in PATH. raft-sim is tested with ${TESTED_RELEASES}.`,
  });
}

/** The error for a release of Go that cannot be used, and `why`. */
export function unsupportedGo({ version }: Pick<Toolchain, 'version'>, why: string): RaftSimError {
  return new RaftSimError('E_USAGE', {
    source: 'go',
    found: version,
    expected: 'a supported release of Go',
    message: `${version} is not supported: ${why}`,
    hint: `raft-sim is tested with ${TESTED_RELEASES}. Put it first in PATH.`,
  });
}

/** The absolute path of Go sources that ship with raft-sim, given their path in the project. */
export function shippedPath(path: string): string {
  // The package has this module below dist/, and the Go sources outside it.
  const root = import.meta.url.endsWith('.ts') ? '../../' : '../../../';
  return fileURLToPath(new URL(root + path, import.meta.url));
}
