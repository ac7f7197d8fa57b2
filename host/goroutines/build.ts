/**
 * Compiles an adapter with the user's copy of a library. The build uses copies of all packages outside
 * Go's own, in a vendor directory, so it changes no file of the user's.
 */
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { RaftSimError } from '../../lib/errors.ts';
import { findCached } from '../toolchain/cache.ts';
import {
  announceBuild,
  compilationKey,
  compile,
  compileFailure,
  OUR_FAULT,
  type Compilation,
} from '../toolchain/compile.ts';
import { findGo, type GoContext } from '../toolchain/go.ts';
import { packagePath } from '../../lib/node/package-version.ts';
import {
  findLibrary,
  findWorkspace,
  goFilesIn,
  listPackages,
  sourceFiles,
  type GoPackage,
  type Workspace,
} from '../toolchain/packages.ts';
import {
  analyseGo,
  importEdit,
  schedulingEdits,
  type GoFile,
} from '../toolchain/scheduling-points.ts';
import { applyEdits, importsOf, tokenise, type Edit } from '../toolchain/tokens.ts';
import {
  guestCompilation,
  REVISION,
  sharedFiles,
  storeGuest,
  WASM,
  type Insertions,
} from './compilation.ts';
import { findApplication, STAGED_GLUE } from './glue.ts';
import { FOREIGN, Ports, type CompileError, type Sources } from './ports.ts';
import { ADAPTER, type FileNames } from './stacks.ts';
import { traceEdits } from './trace-points.ts';

/** What an adapter needs for one version of its library. */
export interface Preparation {
  /** Files for the library's package, by name, such as one that reads private fields. */
  readonly added?: Readonly<Record<string, string>>;
  /** Changes the build's copy of each file of that package, without adding a line. @internal */
  readonly edit?: (source: string) => string;
  /** Build tags. */
  readonly tags?: readonly string[];
}

export interface BuildRequest extends GoContext {
  /** The absolute path of the adapter's directory. It may be absent if the glue is an adapter too. */
  readonly adapter: string | undefined;
  /** The absolute path of the file that connects an application, in that application's package. */
  readonly application?: string | undefined;
  /** The library's import path. */
  readonly library: string;
  readonly prepare?: ((libraryDirectory: string) => Preparation) | undefined;
}

export interface Build {
  /** The path of the WebAssembly module. */
  readonly program: string;
  /** The absolute paths of the files that reports name, by their paths in stack traces. */
  readonly files: Readonly<Record<string, string>>;
  /** What crashes and stalls call those files and the adapter's, by the same paths. */
  readonly names: FileNames;
  /** The absolute paths of the application's files, if there is one. */
  readonly applicationFiles: ReadonlySet<string> | undefined;
  /** The absolute paths of all sources but Go's own. */
  readonly sources: readonly string[];
}

/** The import path of guest/sim. */
const SIM = 'raftsim/sim';
/** The language of guest/sim and of packages outside a module, and the defaults of their runtime. */
const [GOPATH_LANGUAGE, GOPATH_DEFAULTS] = ['1.21', '1.20'];

/** Servers share no generator here, so a constant seed would give them all the same timeouts. */
const MAIN =
  '//go:debug randseednop=1\n//go:debug randautoseed=1\npackage main\n\nfunc main() {}\n';

type Files = readonly (readonly [name: string, content: string | Uint8Array])[];

/**
 * Throws RaftSimError: E_USAGE if Go, the library or a package is missing, E_SYNTAX if they do not
 * compile, and E_WRITE if the build cannot be stored.
 */
export function buildAdapter(request: BuildRequest): Build {
  const { source, library } = request;
  const context = { source, directory: request.directory, env: { ...request.env, ...WASM } };
  const found = findGo(context);
  const workspace = findWorkspace({ ...context, env: { ...context.env, ...found.env } });
  const {
    added = {},
    tags = [],
    edit,
  } = request.prepare?.(libraryDirectory(workspace, library)) ?? {};
  const allTags = [...(found.tagsFlag.split('=')[1]?.split(',') ?? []), ...tags];
  const toolchain = { ...found, tagsFlag: `-tags=${allTags.join(',')}` };
  const glue =
    request.application === undefined ? undefined : findApplication(workspace, request.application);
  const adapter = [...readAdapter(request), ...(glue === undefined ? [] : [glue.importer])];
  const texts = [...adapter.map(([, text]) => text), ...Object.values(added), glue?.text ?? ''];
  const imports = texts.flatMap((text) =>
    importsOf(tokenise(text)).map((each) => each.text.slice(1, -1)),
  );
  const roots = new Set([library, ...imports.filter((path) => path !== SIM)]);
  const listed = listPackages(workspace, ['-deps', toolchain.tagsFlag, '--', ...roots]);
  const packages = listed.filter(
    ({ Standard, GoFiles, IgnoredGoFiles }) =>
      Standard !== true && (GoFiles ?? (glue && IgnoredGoFiles)) !== undefined,
  );
  const own = packages.find(({ ImportPath }) => stagedPath(ImportPath) === library);
  // This throws if the library is missing.
  if (own === undefined) libraryDirectory(workspace, library);
  const isOwn = (each: GoPackage): boolean =>
    each === own ||
    (each.Module === undefined
      ? each.ImportPath.startsWith(`${library}/`)
      : each.Module.Path === own?.Module?.Path);
  const glued = packages.find(({ ImportPath }) => ImportPath === glue?.path);
  const isApplication = (each: GoPackage): boolean =>
    each === glued ||
    (!isOwn(each) &&
      glued !== undefined &&
      each.Module?.Main === true &&
      each.GoFiles !== undefined);
  const isNamed = (each: GoPackage): boolean => isOwn(each) || isApplication(each);
  // With this path, the adapter may import internal packages.
  const parent = glue?.path ?? library;
  const main = parent.startsWith('gopkg.in/') ? 'adapter' : `${parent}/raftsim_adapter`;
  const ports = new Ports(workspace, toolchain.tagsFlag, listed, SIM);
  const sourcesOf = (each: GoPackage): Sources => {
    const files: Sources = ports
      .sourcesOf(each)
      .map(([name, text]) => [name, each === own && edit ? edit(text) : text]);
    return each === glued ? glue!.join(files) : files;
  };
  /** The files with all insertions, which each round of porting would otherwise repeat. */
  const staged = new Map<GoPackage, Files>();

  const compilationOf = (insertions: Insertions): Compilation => {
    const tree = new Map<string, string | Uint8Array>(
      moduleFiles(workspace, main, toolchain.version, packages, glued),
    );
    const isKept = (each: GoPackage): boolean =>
      insertions === 'all' && !ports.changed.includes(each);
    const due = new Map(
      packages
        .filter((each) => !isKept(each) || !staged.has(each))
        .map((each) => [each, sourcesOf(each)]),
    );
    const parsed = insertions === 'none' ? [] : [...due.values()].flat();
    const syntax = analyseGo(parsed, toolchain.root);
    for (const each of packages) {
      const level = insertions === 'all' && !isNamed(each) ? 'scheduling' : insertions;
      const files = due.has(each)
        ? packageFiles(each, due.get(each)!, level, isApplication(each), syntax)
        : staged.get(each)!;
      if (isKept(each)) staged.set(each, files);
      for (const [name, content] of files) tree.set(`${vendored(each)}/${name}`, content);
    }
    for (const [name, text] of Object.entries(added)) tree.set(`vendor/${library}/${name}`, text);
    for (const [name, text] of [...adapter, ['raftsim_main.go', MAIN] as const])
      tree.set(name, text);
    for (const [name, text] of [
      ...goFilesIn(packagePath('host/goroutines/guest/sim')),
      ...sharedFiles('sim'),
    ])
      tree.set(`vendor/${SIM}/${name}`, text);
    const guest = guestCompilation({ ...workspace, env: request.env }, toolchain, tree, '.');
    // Without this flag, the compiler stops after ten errors.
    const flags = ports.changed.map(({ ImportPath }) => `-gcflags=${ImportPath}=-e`);
    return { ...guest, command: [...guest.command, ...flags] };
  };
  const key = compilationKey(compilationOf('none'), REVISION);
  const compileNow = (): string => {
    announceBuild(glue?.path ?? library, toolchain);
    for (const each of packages) if (each.GoFiles === undefined) ports.portDependency(each, []);
    let compiled = compile(compilationOf('all'));
    // A package is compiled only once its imports are, so each round may find further ones.
    for (let isRepeated = glue !== undefined; isRepeated && 'messages' in compiled;) {
      const { messages } = compiled;
      isRepeated = false;
      for (const each of packages) {
        const errors = errorsIn(each, messages);
        if (errors.length === 0 || (isOwn(each) && each !== glued)) continue;
        if (
          isApplication(each)
            ? ports.portApplication(each, errors)
            : ports.portDependency(each, errors)
        )
          isRepeated = true;
      }
      if (isRepeated) compiled = compile(compilationOf('all'));
    }
    if ('messages' in compiled) {
      // Without our insertions, the compiler's messages are about the user's own text.
      const unedited = compile(compilationOf('none'));
      if ('messages' in unedited) {
        const failed = packages.find((each) => errorsIn(each, unedited.messages).length > 0);
        const advice =
          glue === undefined || failed === undefined
            ? 'The library and the adapter must compile with GOOS=wasip1 GOARCH=wasm.'
            : `The package ${ports.describe(failed)} must compile with GOOS=wasip1 GOARCH=wasm. Move code that the simulation does not need to a file with \`//go:build !wasip1\`.`;
        throw compileError(request, listed, unedited.messages, advice);
      }
      compiled = compile(compilationOf('scheduling'));
      if ('messages' in compiled) throw compileError(request, listed, compiled.messages, OUR_FAULT);
      process.stderr.write(
        `warning: reports will not name the lines that change the view or reply, because ${library} does not compile with the calls that trace them. This is a bug in raft-sim.\n`,
      );
    }
    return storeGuest(key, compiled.program);
  };
  const namesOf = (each: GoPackage): readonly string[] =>
    each === glued ? [...each.GoFiles!, glue!.name] : (each.GoFiles ?? []);
  const applicationFiles = packages
    .filter(isApplication)
    .flatMap((each) => namesOf(each).map((name) => join(each.Dir!, name)));
  const files = packages.filter(isNamed).flatMap((each) =>
    namesOf(each).map((name) => {
      const path = stagedPath(each.ImportPath);
      const [module, version] = moduleOf(path);
      const compiled = each === glued && name === glue!.name ? STAGED_GLUE : name;
      return [
        `${module}@${version}${path.slice(module.length)}/${compiled}`,
        join(each.Dir!, name),
      ];
    }),
  );
  return {
    program: findCached(key) ?? compileNow(),
    files: Object.fromEntries(files) as Build['files'],
    names: Object.fromEntries([
      ...files.map(([path, file]) => [path, basename(file!)]),
      ...adapter.map(([name]) => [`${main}/${name}`, `${ADAPTER}${name}`]),
    ]) as FileNames,
    applicationFiles: glue && new Set(applicationFiles),
    sources: [
      ...sourceFiles(packages),
      ...readAdapter(request).map(([name]) => join(request.adapter!, name)),
      ...(request.application === undefined ? [] : [request.application]),
    ],
  };
}

/** Returns the compiler's messages about the files of this package. */
function errorsIn(each: GoPackage, messages: string): readonly CompileError[] {
  return [...messages.matchAll(/^(\S+)\/([^\s/:]+):(\d+)(?::\d+)?: (.*)/gm)]
    .filter(([, folder]) => folder === vendored(each))
    .map(([, , file = '', line, text = '']) => ({ file, line: Number(line), text }));
}

function libraryDirectory(workspace: Workspace, library: string): string {
  const hint = `Run 'go get ${library}' in a Go module, or name another directory.`;
  return findLibrary(workspace, [library], library, hint).Dir!;
}

function readAdapter({ source, adapter }: BuildRequest): readonly (readonly [string, string])[] {
  if (adapter === undefined) return [];
  try {
    const files = goFilesIn(adapter);
    if (files.length > 0) return files;
  } catch {}
  throw new RaftSimError('E_USAGE', {
    source,
    path: 'adapter',
    found: adapter,
    expected: 'a directory with Go files',
  });
}

/** A package of a vendor directory in GOPATH has that directory in its import path. */
function stagedPath(importPath: string): string {
  return importPath.replace(/^.*\/vendor\//, '');
}

function vendored({ ImportPath }: GoPackage): string {
  return `vendor/${stagedPath(ImportPath)}`;
}

/**
 * Returns the module and the version that stand for a package. Each package is a module of its own,
 * to keep its version of the language, unless Go forbids its path as that of a module.
 */
function moduleOf(path: string): readonly [module: string, version: string] {
  const module =
    /^gopkg\.in\/.*?\.v\d+/.exec(path)?.[0] ??
    path.replace(/(?:\/v(?:1|0[\d.]*|\d+\.[\d.]*))+$/, '');
  return [module, `v${/(?:^gopkg\.in\/.*\.|\/)v(\d+)$/.exec(module)?.[1] ?? 0}.0.0`];
}

function moduleFiles(
  { module }: Workspace,
  main: string,
  goVersion: string,
  packages: readonly GoPackage[],
  glued: GoPackage | undefined,
): readonly [string, string][] {
  const listings = new Map<string, string>();
  for (const { ImportPath, Module } of [{ ImportPath: SIM }, ...packages] as readonly GoPackage[]) {
    const path = stagedPath(ImportPath);
    const name = moduleOf(path).join(' ');
    const declared = Module === undefined ? GOPATH_LANGUAGE : (Module.GoVersion ?? '1.16');
    // The glue needs generics. The meaning of older code first changes in 1.22.
    const isRaised = ImportPath === glued?.ImportPath && Number(declared.split('.')[1]) < 21;
    const language = isRaised ? '1.21' : declared;
    listings.set(
      name,
      `${listings.get(name) ?? `# ${name}\n## explicit; go ${language}\n`}${path}\n`,
    );
  }
  // Timers behave as in the user's own program.
  const manifest = module === null ? '' : readFileSync(join(module.root, 'go.mod'), 'utf8');
  const defaults = /^\s*go\s+(1\.[2-9]\d)/m.exec(manifest)?.[1] ?? GOPATH_DEFAULTS;
  const lines = [
    `module ${main}`,
    `go ${/[\d.]+(?:rc\d+)?/.exec(goVersion)![0]}`,
    `godebug default=go${defaults}`,
    ...[...listings.keys()].map((name) => `require ${name}`),
  ];
  return [
    ['go.mod', `${lines.join('\n')}\n`],
    ['vendor/modules.txt', [...listings.values()].join('')],
  ];
}

function packageFiles(
  each: GoPackage,
  own: Sources,
  insertions: Insertions,
  isApplication: boolean,
  syntax: ReadonlyMap<string, GoFile>,
): Files {
  const { Dir = '', SFiles = [], HFiles = [], EmbedFiles = [] } = each;
  const { ImportMap = {} } = each as { readonly ImportMap?: Readonly<Record<string, string>> };
  const edited = own.map(([name, text]): [string, string] => {
    if (insertions === 'none' && Object.keys(ImportMap).length === 0) return [name, text];
    const tokens = tokenise(text);
    // A mark at the start of a branch must precede a scheduling point there.
    const edits: Edit[] =
      insertions === 'all' ? [...traceEdits(syntax.get(text)!.nodes, { isApplication })] : [];
    if (insertions !== 'none')
      edits.push(
        ...schedulingEdits(syntax.get(text)!, `${basename(Dir)}/${name}`, (kind) =>
          kind === 'wait' ? 'Point()' : null,
        ),
      );
    if (edits.length > 0) edits.push(importEdit(tokens, SIM));
    for (const { at, text: quoted } of importsOf(tokens)) {
      const target = ImportMap[quoted.slice(1, -1)];
      if (target !== undefined)
        edits.push({ at, length: quoted.length, text: `"${stagedPath(target)}"` });
    }
    return [name, applyEdits(text, edits)];
  });
  const others = [...SFiles, ...HFiles, ...EmbedFiles];
  return [...others.map((name) => [name, readFileSync(join(Dir, name))] as const), ...edited];
}

function compileError(
  { source, adapter, application }: BuildRequest,
  listed: readonly GoPackage[],
  messages: string,
  hint: string,
): RaftSimError {
  const missing = listed.find(
    (each) =>
      each.Error !== undefined &&
      (application === undefined || each.IgnoredGoFiles === undefined) &&
      messages.includes(each.ImportPath),
  );
  if (missing !== undefined) {
    const found = missing.Error!.Err.replaceAll(/\s+/g, ' ');
    const importer = listed.findLast(({ Imports }) => Imports?.includes(missing.ImportPath));
    const by = importer === undefined ? '' : `, which ${importer.ImportPath} imports`;
    return new RaftSimError('E_USAGE', {
      source,
      found,
      expected: 'packages that Go can load for GOOS=wasip1',
      message: `${source}: cannot load ${missing.ImportPath}${by}: ${found}`,
      hint: "Run 'go mod tidy' or 'go mod download' in the module. A package must build for GOOS=wasip1, without cgo.",
    });
  }
  const directories = new Map([
    ['.', adapter ?? '.'],
    ...listed.map((each) => [vendored(each), each.Dir] as const),
  ]);
  const found = messages
    .replaceAll(/(\S+)\/([^\s/]+\.go)\b/g, (all, folder: string, name: string) => {
      if (name === STAGED_GLUE) return application!;
      const directory = directories.get(folder);
      return directory === undefined ? all : join(directory, name.replace(FOREIGN, '.go'));
    })
    .replaceAll(/\s*\n\s*/g, '; ');
  return compileFailure(source, found, hint);
}
