/**
 * Builds the Go adapter in host/go against the user's copy of etcd/raft. In a Go module the adapter
 * is compiled as if it were a package of that module, so the module's requirements, replacements and
 * vendor directory apply, and none of its files change.
 */
import { readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { getEnvironmentData } from 'node:worker_threads';
import { shareWithWorkers } from '../../lib/node/inheritance.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { cacheDirectory, findCached, storeCached } from '../toolchain/cache.ts';
import { compilationKey, compile, type Compilation } from '../toolchain/compile.ts';
import { findGo } from '../toolchain/go.ts';
import { packagePath } from '../../lib/node/package-version.ts';
import {
  findLibrary,
  findWorkspace,
  goFilesIn,
  listPackages,
  sourceFiles,
  sourceKey,
  type Workspace,
} from '../toolchain/packages.ts';

/** The import paths of etcd/raft 3.4, 3.5, and 3.6 or later. The adapter's sources use the first. */
const LIBRARIES = [
  'go.etcd.io/etcd/raft',
  'go.etcd.io/etcd/raft/v3',
  'go.etcd.io/raft/v3',
] as const;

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

/** The files for each minor version. They are selected here: `-tags` would replace the user's tags. */
const API_FILES = {
  4: ['api_34.go', 'api_values.go'],
  5: ['api_34.go', 'api_values.go'],
  6: ['api_36.go', 'api_values.go'],
  7: ['api_37.go'],
};

type Minor = keyof typeof API_FILES;

export interface Build {
  /** The path of the executable. */
  readonly program: string;
  /** The version 3.`minor` whose API the library has. */
  readonly minor: Minor;
  /** The directory of the library's package. */
  readonly library: string;
  /** The files of the library and of its dependencies outside Go's own. */
  readonly files: readonly string[];
}

/**
 * Builds the adapter, or reuses a cached build or that of the thread that started this one. Throws
 * RaftSimError: E_USAGE if Go or the library is missing or the build fails, and E_WRITE if the cache
 * cannot be written.
 */
export function buildAdapter(request: BuildRequest): Build {
  const key = `raft-sim etcd ${JSON.stringify(request)}`;
  const build = (getEnvironmentData(key) as Build | undefined) ?? buildNow(request);
  shareWithWorkers(key, build);
  return build;
}

function buildNow({ directory, env, library: wanted }: BuildRequest): Build {
  const workspace = findWorkspace({ source: 'etcdPeer', directory, env });
  const { ImportPath: library } = findLibrary(
    workspace,
    wanted === undefined ? LIBRARIES : [wanted],
    wanted ?? 'etcd/raft',
    "Require your version in a Go module (`go mod init`, `go get`), or install Debian's golang-etcd-server-dev and use a directory outside any module.",
  );
  const packages = listPackages(workspace, ['-deps', library]);
  const minor = minorOf(library, sourceFiles(packages.slice(-1)));
  const compilation = adapterCompilation(workspace, library, minor);
  const key = compilationKey(compilation, sourceKey(packages));
  const program = findCached(key) ?? storeCached(key, '', compileAdapter(compilation));
  return { program, minor, library: packages.at(-1)!.Dir!, files: sourceFiles(packages) };
}

/** Reads the library's `files`, because a fork may have any import path and version number. */
function minorOf(library: string, files: readonly string[]): Minor {
  const text = files.map((file) => readFileSync(file, 'utf8')).join('\n');
  if (/^\tCommittedEntries +\[\]\*/m.test(text)) return 7;
  if (/^\tAsyncStorageWrites +bool/m.test(text)) return 6;
  return library.endsWith('/v3') ? 5 : 4;
}

/** The adapter exists only in the overlay: in the user's module, or else in a GOPATH of its own. */
function adapterCompilation(workspace: Workspace, library: string, minor: Minor): Compilation {
  const { module, env } = workspace;
  const gopath = join(cacheDirectory(), 'gopath');
  const [ownPath, root] =
    module === null
      ? [PACKAGE, join(gopath, 'src', PACKAGE)]
      : [`${module.path}/${VIRTUAL_DIRECTORY}`, join(module.root, VIRTUAL_DIRECTORY)];
  return {
    ...workspace,
    env: module === null ? { ...env, GOPATH: gopath + delimiter + env['GOPATH'] } : env,
    toolchain: findGo(workspace),
    command: ['build', '-buildvcs=false'],
    target: `${ownPath}/etcd`,
    overlay: new Map(
      ['', 'etcd'].flatMap((folder) =>
        goFilesIn(join(packagePath('host/go'), folder))
          .filter(([name]) => !name.startsWith('api_') || API_FILES[minor].includes(name))
          .map(([name, text]) => [join(root, folder, name), adapted(text, library, ownPath)]),
      ),
    ),
  };
}

function compileAdapter(compilation: Compilation): Uint8Array {
  const compiled = compile(compilation);
  if ('program' in compiled) return compiled.program;
  const found = compiled.messages.replaceAll(/\s*\n\s*/g, ' | ');
  throw new RaftSimError('E_USAGE', {
    source: 'etcdPeer',
    found,
    expected: "that 'go build' succeeds",
    message: `etcdPeer: 'go build' failed in ${compilation.directory}: ${found}`,
    hint: 'The adapter needs the API of etcd/raft 3.4 to 3.7.',
  });
}

/** Gives a source of the adapter the import paths that the build needs. */
function adapted(text: string, library: string, ownPath: string): string {
  return text
    .replace(/^\/\/go:build .*etcd.*/, '')
    .replaceAll(`"${LIBRARIES[0]}`, () => `"${library}`)
    .replaceAll(`"${PACKAGE}"`, () => `"${ownPath}"`);
}
