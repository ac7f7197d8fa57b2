/**
 * Builds the Go adapter in host/go against the user's copy of etcd/raft. In a Go module the adapter
 * is compiled as if it were a package of that module, so the module's requirements, replacements and
 * vendor directory apply, and none of its files change.
 */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { devNull } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { describeSystemError, RaftSimError } from '../../lib/errors.ts';

/** The import paths of etcd/raft 3.4, 3.5 and 3.6. The adapter's sources use the first. */
export const LIBRARIES = [
  'go.etcd.io/etcd/raft',
  'go.etcd.io/etcd/raft/v3',
  'go.etcd.io/raft/v3',
] as const;

/** Where Debian's packages install Go sources. */
const SYSTEM_GOPATH = '/usr/share/gocode';

/** The import path of host/go, and the name of its directory in a module or a GOPATH. */
const PACKAGE = 'raftsim';
const VIRTUAL_DIRECTORY = 'raft-sim-adapter';

export interface BuildRequest {
  /** An absolute path, inside the user's Go module if there is one. */
  readonly directory: string;
  /** The import path of the library. Default: the one of {@link LIBRARIES} that is available. */
  readonly library: string | undefined;
  /** Variables for the `go` command, in addition to the inherited ones. */
  readonly env: Readonly<Record<string, string>>;
}

export interface Build {
  /** The path of the executable. */
  readonly program: string;
  /** The import path of the library in it. */
  readonly library: string;
}

/**
 * Builds the adapter, or reuses the build of the thread that started this one. Go's own cache makes
 * a build without changes cheap. Throws RaftSimError: E_USAGE if Go or the library is missing or the
 * build fails, and E_WRITE if the cache directory cannot be written.
 */
export function buildAdapter(request: BuildRequest): Build {
  const key = `raft-sim etcd ${JSON.stringify(request)}`;
  const build = (getEnvironmentData(key) as Build | undefined) ?? compile(request);
  setEnvironmentData(key, build);
  return build;
}

/** The Go files of `library` and of its dependencies outside Go's own. Throws as the build does. */
export function librarySources(request: BuildRequest, library: string): readonly string[] {
  const format = '{{if not .Standard}}{{range .GoFiles}}{{$.Dir}}/{{.}}{{"\\n"}}{{end}}{{end}}';
  const listed = go(findWorkspace(request), ['list', '-deps', '-f', format, library]);
  return listed.split('\n').filter((line) => line !== '');
}

/** How to run `go` so that it finds the user's packages. */
interface Workspace {
  readonly directory: string;
  readonly env: Readonly<Record<string, string>>;
  /** The root directory and the path of the Go module; null in GOPATH mode. */
  readonly module: { readonly root: string; readonly path: string } | null;
}

function compile(request: BuildRequest): Build {
  const workspace = findWorkspace(request);
  const { module } = workspace;
  const library = findLibrary(workspace, request.library);
  const ownPath = module === null ? PACKAGE : `${module.path}/${VIRTUAL_DIRECTORY}`;
  const sources = readSources(library, ownPath);
  const digest = createHash('sha256').update(JSON.stringify([workspace, [...sources]]));
  // Go's `./...` skips a directory whose name starts with a dot.
  const name = `node_modules/.cache/raft-sim-etcd/${digest.digest('hex').slice(0, 16)}`;
  const cache = join(request.directory, name);
  const copyOf = (file: string): string => join(cache, 'src', PACKAGE, file);
  for (const [file, text] of sources) writeOnce(copyOf(file), text);

  const program = join(cache, 'etcd');
  const flags = ['-buildvcs=false', '-o', program];
  // With its temporary files on the same file system, Go replaces the program atomically.
  const env: Record<string, string> = { ...workspace.env, GOTMPDIR: cache };
  if (module === null) {
    env['GOPATH'] = cache + delimiter + env['GOPATH'];
  } else {
    const virtual = (file: string): string => join(module.root, VIRTUAL_DIRECTORY, file);
    const Replace = Object.fromEntries([...sources.keys()].map((f) => [virtual(f), copyOf(f)]));
    const overlay = join(cache, 'overlay.json');
    writeOnce(overlay, JSON.stringify({ Replace }));
    flags.push('-overlay', overlay);
  }
  const hint = 'The adapter needs Go 1.18 or later, and the API of etcd/raft 3.4, 3.5 or 3.6.';
  go({ ...workspace, env }, ['build', ...flags, `${ownPath}/etcd`], hint);
  return { program, library };
}

function findWorkspace({ directory, env }: BuildRequest): Workspace {
  if (fs.statSync(directory, { throwIfNoEntry: false })?.isDirectory() !== true) {
    const details = { path: 'directory', found: directory, expected: 'an existing directory' };
    throw new RaftSimError('E_USAGE', { source: 'etcdPeer', ...details });
  }
  const plain = { directory, env, module: null };
  const [manifest = '', gopath = ''] = go(plain, ['env', 'GOMOD', 'GOPATH']).split('\n');
  if (manifest === '' || manifest === devNull) {
    const GOPATH = [gopath, SYSTEM_GOPATH].filter((path) => path !== '').join(delimiter);
    return { ...plain, env: { ...env, GO111MODULE: 'off', GOPATH } };
  }
  const { Module } = JSON.parse(go(plain, ['mod', 'edit', '-json', manifest])) as {
    readonly Module: { readonly Path: string };
  };
  return { ...plain, module: { root: dirname(manifest), path: Module.Path } };
}

function findLibrary(workspace: Workspace, wanted: string | undefined): string {
  const candidates = wanted === undefined ? LIBRARIES : [wanted];
  const format = '{{.ImportPath}}\t{{if .Error}}{{printf "%q" .Error.Err}}{{end}}';
  const rows = go(workspace, ['list', '-e', '-find', '-f', format, '--', ...candidates])
    .split('\n')
    .map((row) => row.split('\t'));
  const found = rows.filter(([, error]) => error === '').map(([path]) => path!);
  if (found.length === 1) return found[0]!;
  const { module, env, directory } = workspace;
  const place =
    module === null
      ? `GOPATH (${env['GOPATH']}), and ${directory} is in no Go module`
      : `the Go module in ${module.root}`;
  const details = { source: 'etcdPeer', path: 'library', expected: 'one copy of etcd/raft' };
  if (found.length > 1) {
    throw new RaftSimError('E_USAGE', {
      ...details,
      found: found.join(' and '),
      hint: 'Choose one with the option `library`.',
    });
  }
  // A module may require the library and still fail to load it, for example without go.sum.
  const errors = rows.flatMap(([, error]) => (error ? [error] : []));
  const cause = errors.find((error) => !/provides package|providing|cannot find/.test(error));
  throw new RaftSimError('E_USAGE', {
    ...details,
    found: 'none',
    message: `etcdPeer: ${wanted ?? 'etcd/raft'} is not in ${place}${cause ? `: ${cause}` : ''}`,
    hint: "Require your version in a Go module (`go mod init`, `go get`), or install Debian's golang-etcd-server-dev and use a directory outside any module.",
  });
}

/** Returns the Go sources by relative path, with the import paths that the build needs. */
function readSources(library: string, ownPath: string): ReadonlyMap<string, string> {
  // The package has this module below dist/, and the Go sources outside it.
  const up = import.meta.url.endsWith('.ts') ? '../go' : '../../../host/go';
  const root = fileURLToPath(new URL(up, import.meta.url));
  const files = ['', 'etcd'].flatMap((folder) =>
    fs.readdirSync(join(root, folder)).map((name) => join(folder, name)),
  );
  return new Map(
    files
      .filter((file) => file.endsWith('.go') && !file.endsWith('_test.go'))
      .toSorted()
      .map((file) => [
        file,
        fs
          .readFileSync(join(root, file), 'utf8')
          .replaceAll(`"${LIBRARIES[0]}`, () => `"${library}`)
          .replaceAll(`"${PACKAGE}"`, () => `"${ownPath}"`),
      ]),
  );
}

/** Creates a file whose content follows from its path. Processes may call it concurrently. */
function writeOnce(path: string, text: string): void {
  if (fs.existsSync(path)) return;
  try {
    fs.mkdirSync(dirname(path), { recursive: true });
    const partial = `${path}.${process.pid}.partial`;
    fs.writeFileSync(partial, text);
    fs.renameSync(partial, path);
  } catch (error) {
    const found = describeSystemError(error);
    const message = `cannot write ${path}: ${found}`;
    throw new RaftSimError('E_WRITE', { source: path, found, expected: 'a new file', message });
  }
}

/** Runs `go` and returns its output. Throws RaftSimError E_USAGE if it fails. */
function go({ directory, env }: Workspace, args: readonly string[], hint = ''): string {
  const options = { cwd: directory, env: { ...process.env, ...env }, encoding: 'utf8' } as const;
  const { status, signal, stdout, stderr, error } = spawnSync('go', args, options);
  if (status === 0) return stdout;
  const details = { source: 'etcdPeer', expected: `that 'go ${args[0]}' succeeds` };
  if (error !== undefined) {
    const found = describeSystemError(error);
    throw new RaftSimError('E_USAGE', {
      ...details,
      found,
      message: `etcdPeer: cannot run 'go': ${found}`,
      hint: 'Install Go 1.18 or later, and put it on the PATH.',
    });
  }
  const found = stderr.trim().replaceAll(/\s*\n\s*/g, ' | ') || `status ${status ?? signal}`;
  const message = `etcdPeer: 'go ${args[0]}' failed in ${directory}: ${found}`;
  throw new RaftSimError('E_USAGE', { ...details, found, message, hint });
}
