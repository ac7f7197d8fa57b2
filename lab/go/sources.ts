/**
 * Reads a solution: the package with `Make`, and the packages of the student's module that it
 * imports. The course's tester is left out. Editions are told apart by what the files contain.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import type { GoPackage } from '../../host/toolchain/packages.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { describeSystemError } from '../../lib/node/system-errors.ts';
import type { Edition } from '../api/guest.ts';
import { LAB_TESTS } from '../suite/index.ts';
import {
  closing,
  codeOf,
  importsOf,
  testsIn,
  tokenise,
  type Token,
} from '../../host/toolchain/tokens.ts';
import { isDirectory } from '../../lib/node/file-kind.ts';
import { findUpwards } from '../../lib/node/find-upwards.ts';

export interface SourceFile {
  /** Absolute. */
  readonly path: string;
  readonly text: string;
  readonly tokens: readonly Token[];
  /** The tokens, separated by spaces, for matching declarations. */
  readonly code: string;
  /** Its imports of other directories and of the packages that we replace. */
  readonly imports: readonly (readonly [Token, Target])[];
}

export type Target = { readonly directory: string } | { readonly replaced: 'labrpc' | 'labgob' };

export interface Package {
  readonly directory: string;
  readonly files: readonly SourceFile[];
  /** The files that belong to the course's tester. */
  readonly tester: readonly SourceFile[];
  /** The relative paths of the files that it embeds. */
  readonly embedded: readonly string[];
  /** Whether build constraints exclude one of its files. */
  readonly hasIgnored: boolean;
}

/** Says which Go files of a directory build constraints exclude, and which files the others embed. */
export type Selection = (directory: string) => Pick<GoPackage, 'IgnoredGoFiles' | 'EmbedFiles'>;

export interface Sources {
  /** The package with `Make` comes first. */
  readonly packages: readonly Package[];
  /** The student's go.mod. The skeleton of 2020 has none. */
  readonly module: GoModule | null;
  /** Whether a package imports something that is neither the student's nor Go's. */
  readonly hasDependencies: boolean;
  readonly edition: Edition;
  /** The GOROOT of the Go that compiles them. */
  readonly goRoot: string;
}

export interface GoModule {
  readonly root: string;
  readonly name: string;
  readonly text: string;
}

/** The modules of a go.work file, as pairs of module path and directory. */
type LocalModules = readonly (readonly [name: string, root: string])[];

/** Imports that need a process or a C compiler. */
const UNSUPPORTED = ['C', 'os/exec', 'os/signal', 'plugin'];

/**
 * `given` is the directory as the user wrote it, and `goRoot` is GOROOT. The modules in `local` are
 * read like the student's own. Throws RaftSimError: E_FILE
 * if it cannot be read, and E_SCHEMA if it has no `Make` or an import that cannot be provided.
 */
export function readSources(
  given: string,
  goRoot: string,
  select: Selection = () => ({}),
  local: LocalModules = [],
): Sources {
  const directory = resolve(given);
  const module = findModule(directory);
  const packages: Package[] = [];
  let hasDependencies = false;
  const queue = new Set([directory]);
  for (const each of queue) {
    const present = readGoFiles(each, each === directory ? given : each);
    const { IgnoredGoFiles: ignored = [], EmbedFiles: embedded = [] } = select(each);
    const all = present.filter(({ path }) => !ignored.includes(basename(path)));
    const tester = all.filter((file) => isTester(file, all));
    const own = all.filter((file) => !tester.includes(file));
    if (each === directory) requireMake(given, own);
    const files = own.map((file): SourceFile => {
      const imports = importsOf(file.tokens).flatMap((token) => {
        const target = resolveImport(token, file, module, goRoot, local);
        if (target === 'dependency') hasDependencies = true;
        if (typeof target === 'string') return [];
        if ('directory' in target) queue.add(target.directory);
        return [[token, target] as const];
      });
      return { ...file, imports };
    });
    packages.push({ directory: each, files, tester, embedded, hasIgnored: ignored.length > 0 });
  }
  return { packages, module, hasDependencies, edition: editionOf(packages), goRoot };
}

function readGoFiles(directory: string, source: string): readonly SourceFile[] {
  try {
    const names = readdirSync(directory).filter((name) => /^[^._].*\.go$/.test(name));
    return names.toSorted().map((name) => {
      const path = join(directory, name);
      const text = readFileSync(path, 'utf8')
        .replace(/^\uFEFF/, '')
        .replaceAll('\r\n', '\n');
      const tokens = tokenise(text);
      return { path, text, tokens, code: codeOf(tokens), imports: [] };
    });
  } catch (error) {
    const found = describeSystemError(error);
    const expected = 'a directory of Go files';
    const message = `${source}: cannot read ${expected}: ${found}`;
    throw new RaftSimError('E_FILE', { source, found, expected, message });
  }
}

export const DECLARES_PERSISTER = /\btype Persister struct \{/;
const DECLARES_MAKE = /(?:^|\n )func Make \(/;

/** Students have files named config.go and server.go too, so the content decides. */
function isTester(file: SourceFile, all: readonly SourceFile[]): boolean {
  const { path, code } = file;
  if (path.endsWith('_test.go')) return true;
  if (DECLARES_MAKE.test(code) || DECLARES_PERSISTER.test(code)) return false;
  // Since 2025 the Persister is in the tester's package, of which nothing else is needed.
  if (code.startsWith('package tester '))
    return all.some((each) => DECLARES_PERSISTER.test(each.code));
  return /\btype (?:rfsrv|Rfproxy) struct|\bfunc (?:make_config|makeConfig|makeTest) \( \w+ \* testing /.test(
    code,
  );
}

/** Throws RaftSimError as `readSources` does if `given` holds no `Make`. It needs no Go. */
export function requireSolution(given: string): void {
  requireMake(given, readGoFiles(resolve(given), given));
}

function requireMake(given: string, files: readonly SourceFile[]): void {
  if (files.some(({ code }) => DECLARES_MAKE.test(code))) return;
  const near = ['raft1', 'raft', 'src/raft1', 'src/raft', '../raft1', '../raft']
    .map((each) => join(given, each))
    .find((each) => resolve(each) !== resolve(given) && existsSync(join(each, 'raft.go')));
  throw new RaftSimError('E_SCHEMA', {
    source: given,
    found: files.length === 0 ? 'no Go files' : 'no function Make',
    expected: "the directory of a Raft in Go, with the lab's Make(peers, me, persister, applyCh)",
    hint:
      near === undefined
        ? 'For a peer in TypeScript, name its file. For Go, see docs/go-lab.md.'
        : `Did you mean ${near}?`,
  });
}

function findModule(directory: string): GoModule | null {
  const path = findUpwards(directory, 'go.mod');
  if (path === null) return null;
  const text = readFileSync(path, 'utf8');
  return { root: dirname(path), name: /^\s*module\s+"?([^\s"]+)/m.exec(text)?.[1] ?? '', text };
}

function resolveImport(
  token: Token,
  file: SourceFile,
  module: GoModule | null,
  goRoot: string,
  local: LocalModules,
): Target | 'standard' | 'dependency' {
  const path = token.text.slice(1, -1);
  const fail = (why: string): never => {
    const source = `${displayPath(file.path)}:${token.line}`;
    const message = `${source}: cannot import "${path}": ${why}`;
    throw new RaftSimError('E_SCHEMA', { source, found: path, expected: 'a package', message });
  };
  if (UNSUPPORTED.includes(path)) fail('a simulated server has no C library, processes or signals');
  const last = basename(path);
  if (last === 'labrpc' || last === 'labgob') return { replaced: last };
  const here = dirname(file.path);
  const isRelative = /^\.\.?(?:\/|$)/.test(path);
  if (!isRelative && isDirectory(join(goRoot, 'src', path))) return 'standard';
  // One module may lie within another, so the longest path counts.
  const [shared] = local
    .filter(([name]) => `${path}/`.startsWith(`${name}/`))
    .toSorted(([a], [b]) => b.length - a.length)
    .map(([name, root]) => join(root, path.slice(name.length)));
  if (shared !== undefined && isDirectory(shared)) return { directory: shared };
  const required = [...(module?.text ?? '').matchAll(/(\S+)\s+v\d\S*/g)].map(([, name]) => name);
  if (required.some((name) => `${path}/`.startsWith(`${name}/`))) return 'dependency';
  const isOwn = module !== null && `${path}/`.startsWith(`${module.name}/`);
  // Without a matching go.mod, the end of the path names a directory next to this one.
  const candidates = isRelative
    ? [resolve(here, path)]
    : isOwn
      ? [join(module.root, path.slice(module.name.length))]
      : path.split('/').map((_, i, parts) => join(here, '..', ...parts.slice(i)));
  const directory = candidates.find((each) => isDirectory(each) && each !== here);
  if (directory !== undefined) return { directory };
  return fail(
    isRelative || isOwn
      ? `there is no directory ${displayPath(candidates[0]!)}`
      : 'it is not in the standard library, and no go.mod requires it',
  );
}

/** A path relative to the current directory, if it is inside it. */
export function displayPath(path: string): string {
  const near = relative(process.cwd(), path);
  return near.split(sep)[0] === '..' || near === '' ? path : near;
}

/** The tests that later editions added. */
const ADDED_AFTER_2021 = /FollowerFailure|LeaderFailure|SnapshotAllCrash|SnapshotInit/;

/** Whether the file has a method `Snapshot` whose body mentions its last parameter. */
function usesSnapshot({ tokens }: SourceFile): boolean {
  return tokens.some(({ text }, i) => {
    if (text !== 'Snapshot' || tokens[i - 1]?.text !== ')' || tokens[i + 1]?.text !== '(')
      return false;
    const end = closing(tokens, i + 1);
    const slice = tokens.findIndex((each, at) => at > i && each.text === '[');
    const body = tokens.slice(end + 1, closing(tokens, end + 1));
    // A signature of another form is taken for a finished method, which is checked more strictly.
    return slice < 0 || slice > end || body.some((each) => each.text === tokens[slice - 1]!.text);
  });
}

/**
 * Returns the course's tests that `code` declares, under their names of 2022. Every edition has far more than ten, so
 * fewer are a student's own or a part of the course's, and the result is then empty.
 */
function courseTestsIn(code: string): readonly string[] {
  const names = testsIn(code).map((name) => name.replace(/3(?=[A-D]$)/, '2'));
  const present = LAB_TESTS.flatMap(({ name }) => (names.includes(name) ? name : []));
  return present.length > 10 ? present : [];
}

/** Returns the names of the Go tests in `directory` if it holds a Raft that lacks the course's, or else null. It needs no Go. */
export function testsBesidePort(directory: string): readonly string[] | null {
  const files = readGoFiles(resolve(directory), directory);
  const tests = files.filter(({ path }) => path.endsWith('_test.go'));
  // A build constraint may keep the course's tests from running.
  const certain = tests.filter(({ text }) => !/^\/\/ ?(?:go:|\+)build /m.test(text));
  const isRaft = [DECLARES_MAKE, /\bClientEnd\b/].every((sign) =>
    files.some(({ code }) => sign.test(code)),
  );
  const hasCourses = courseTestsIn(certain.map(({ code }) => code).join('\n')).length > 0;
  return isRaft && !hasCourses ? tests.flatMap(({ code }) => testsIn(code)) : null;
}

function editionOf(packages: readonly Package[]): Edition {
  const { files, tester } = packages[0]!;
  const own = packages.flatMap((each) => each.files.map(({ code }) => code)).join('\n');
  const course = tester.map(({ code }) => code).join('\n');
  const known = LAB_TESTS.map(({ name }) => name);
  const present = courseTestsIn(course);
  const hasSnapshots = files.some(({ code }) =>
    /\) Snapshot \( \w+ int , \w+ \[ \] byte \)/.test(code),
  );
  const reads = [...own.matchAll(/\bos \. (?:Getenv|LookupEnv) \( "(\w+)"/g)];
  const common = {
    usesSnapshots: files.some(usesSnapshot),
    ...(reads.length > 0 && { variables: [...new Set(reads.map(([, name]) => name!))] }),
  };
  const hasOldPersister =
    /\) SaveStateAndSnapshot \(/.test(own) && !/Persister \) Save \(/.test(own);
  if (present.length > 0) {
    const hasService = /\bfunc (?:make_config|makeConfig) /.test(course);
    const isLenient = hasService && !/\) ingestSnap \(/.test(course);
    const raftLab =
      present.filter((name) => testsIn(course).includes(name)).length * 2 < present.length ? 3 : 2;
    return { raftLab, tests: present, isLenient, ...common };
  }
  // The course's tests are absent, so the skeleton's features decide.
  const tests = known.filter(
    (name) =>
      (hasSnapshots || !hasOldPersister || !name.endsWith('2D')) &&
      !(hasOldPersister && ADDED_AFTER_2021.test(name)),
  );
  return { raftLab: hasOldPersister ? 2 : 3, tests, isLenient: hasOldPersister, ...common };
}
