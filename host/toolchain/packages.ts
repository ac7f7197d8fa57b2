/** Asks `go list` where the user's packages are, and which files belong to them. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { devNull } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { RaftSimError } from '../../lib/errors.ts';
import { cacheKey } from './cache.ts';
import { runGo, type GoContext } from './go.ts';

/** Where Debian's packages install Go sources. */
const SYSTEM_GOPATH = '/usr/share/gocode';

/** How to run `go` so that it finds the user's packages. */
export interface Workspace extends GoContext {
  /** The root directory and the path of the Go module; null in GOPATH mode. */
  readonly module: { readonly root: string; readonly path: string } | null;
}

/**
 * Returns the module that contains `context.directory`. Outside a module it selects GOPATH mode,
 * with Debian's sources last. Throws RaftSimError E_USAGE if the directory or Go is missing.
 */
export function findWorkspace(context: GoContext): Workspace {
  const { source, directory, env } = context;
  if (statSync(directory, { throwIfNoEntry: false })?.isDirectory() !== true) {
    const details = { path: 'directory', found: directory, expected: 'an existing directory' };
    throw new RaftSimError('E_USAGE', { source, ...details });
  }
  const hint = 'Install Go, and put it in PATH.';
  const [manifest = '', gopath = ''] = runGo(context, ['env', 'GOMOD', 'GOPATH'], hint).split('\n');
  if (manifest === '' || manifest === devNull || manifest === 'NUL') {
    const GOPATH = [gopath, SYSTEM_GOPATH].filter((path) => path !== '').join(delimiter);
    return { source, directory, env: { ...env, GO111MODULE: 'off', GOPATH }, module: null };
  }
  const { Module } = JSON.parse(runGo(context, ['mod', 'edit', '-json', manifest])) as {
    readonly Module: { readonly Path: string };
  };
  return { source, directory, env, module: { root: dirname(manifest), path: Module.Path } };
}

type Named = { readonly Path: string; readonly Version?: string };

/** The fields of go.mod and go.work that are used, as Go prints them. */
interface Manifest {
  readonly Module?: Named;
  readonly Use?: readonly { readonly DiskPath: string }[] | null;
  readonly Replace?: readonly { readonly Old: Named; readonly New: Named }[] | null;
}

/**
 * Returns the modules that a go.work file takes from local directories, as pairs of module path and
 * directory. There are none outside such a workspace. Throws RaftSimError as `runGo` does.
 */
export function workspaceModules(context: GoContext): readonly (readonly [string, string])[] {
  const file = runGo(context, ['env', 'GOWORK']).trim();
  if (file === '' || file === 'off') return [];
  const read = (kind: string, path: string): Manifest =>
    JSON.parse(runGo(context, [kind, 'edit', '-json', path])) as Manifest;
  const { Use, Replace } = read('work', file);
  const used = (Use ?? []).map(({ DiskPath }) => {
    const root = resolve(dirname(file), DiskPath);
    return [read('mod', join(root, 'go.mod')).Module!.Path, root] as const;
  });
  const replaced = (Replace ?? [])
    .filter(({ New }) => New.Version === undefined)
    .map(({ Old, New }) => [Old.Path, resolve(dirname(file), New.Path)] as const);
  return [...used, ...replaced];
}

/** The fields of `go list -json` that are used. Go omits empty lists. Files are relative to `Dir`. */
export interface GoPackage {
  readonly ImportPath: string;
  readonly Name?: string;
  readonly Dir?: string;
  readonly Standard?: boolean;
  /** Set for a package as it is compiled into the tests of this import path. */
  readonly ForTest?: string;
  readonly Module?: {
    readonly Path: string;
    readonly Version?: string;
    readonly Main?: boolean;
    readonly Dir?: string;
    readonly GoVersion?: string;
    /** What go.mod puts in its place. A local directory has no version. */
    readonly Replace?: { readonly Version?: string };
  };
  readonly GoFiles?: readonly string[];
  readonly CgoFiles?: readonly string[];
  readonly SFiles?: readonly string[];
  readonly CFiles?: readonly string[];
  readonly HFiles?: readonly string[];
  readonly EmbedFiles?: readonly string[];
  readonly TestGoFiles?: readonly string[];
  readonly XTestGoFiles?: readonly string[];
  /** The files that build constraints exclude. */
  readonly IgnoredGoFiles?: readonly string[];
  readonly Imports?: readonly string[];
  /** Set if the package cannot be loaded. */
  readonly Error?: { readonly Err: string };
}

/**
 * Runs `go list -e -json` with `args`, which are flags and patterns. A package that cannot be loaded
 * has an `Error`. Throws RaftSimError as `runGo` does.
 */
export function listPackages(context: GoContext, args: readonly string[]): readonly GoPackage[] {
  const objects = runGo(context, ['list', '-e', '-json', ...args]);
  return JSON.parse(`[${objects.replaceAll(/^\}\r?\n\{/gm, '},{')}]`) as GoPackage[];
}

/** The absolute paths of the files from which `packages` are compiled, except Go's own. */
export function sourceFiles(packages: readonly GoPackage[]): readonly string[] {
  const paths = packages
    // The main package of a test is generated.
    .filter(({ Standard, ImportPath }) => Standard !== true && !ImportPath.endsWith('.test'))
    .flatMap(({ Dir = '', GoFiles, CgoFiles, SFiles, CFiles, HFiles, EmbedFiles }) =>
      [GoFiles, CgoFiles, SFiles, CFiles, HFiles, EmbedFiles].flatMap((names = []) =>
        names.map((name) => join(Dir, name)),
      ),
    );
  return [...new Set(paths)];
}

/** Returns the name and the text of each file in `directory` that is Go but not a test. */
export function goFilesIn(directory: string): readonly (readonly [string, string])[] {
  return readdirSync(directory)
    .filter((name) => /(?<!_test)\.go$/.test(name))
    .toSorted()
    .map((name) => [name, readFileSync(join(directory, name), 'utf8')]);
}

/** A digest of the paths, language versions and content of {@link sourceFiles}. */
export function sourceKey(packages: readonly GoPackage[]): string {
  const versions = packages.map(({ Module }) => Module?.GoVersion ?? '').join();
  return cacheKey([
    versions,
    ...sourceFiles(packages).flatMap((path) => [path, readFileSync(path)]),
  ]);
}

/**
 * Returns the package among the import paths `candidates` that the workspace provides. `name` is what
 * errors call the library, and `hint` says how to get it. Throws RaftSimError E_USAGE if there is
 * none, or more than one.
 */
export function findLibrary(
  workspace: Workspace,
  candidates: readonly string[],
  name: string,
  hint: string,
): GoPackage {
  const listed = listPackages(workspace, ['-find', '--', ...candidates]);
  const found = listed.filter((each) => each.Error === undefined);
  if (found.length === 1) return found[0]!;
  const { source, module, env, directory } = workspace;
  const details = { source, path: 'library', expected: `one copy of ${name}` };
  if (found.length > 1) {
    throw new RaftSimError('E_USAGE', {
      ...details,
      found: found.map((each) => each.ImportPath).join(' and '),
      hint: 'Choose one with the option `library`.',
    });
  }
  const place =
    module === null
      ? `GOPATH (${env['GOPATH']}), and ${directory} is in no Go module`
      : `the Go module in ${module.root}`;
  // A module may require the library and still fail to load it, for example without go.sum.
  const cause = listed
    .map((each) => each.Error?.Err.replaceAll(/\s+/g, ' ') ?? '')
    .find((error) => !/provides package|providing|cannot find/.test(error));
  const message = `${source}: ${name} is not in ${place}${cause ? `: ${cause}` : ''}`;
  throw new RaftSimError('E_USAGE', { ...details, found: 'none', message, hint });
}
