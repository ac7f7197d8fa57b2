/**
 * Ports the packages of an application that do not compile for GOOS=wasip1. The compiler's errors move
 * a dependency through these stages, each of which leaves less of it running:
 *
 * 1. It gets its files for GOOS=js. Many loggers predate wasip1, but support WebAssembly in that way.
 * 2. The functions with errors panic.
 * 3. It becomes a stub: those of its declarations for Linux that compile, with functions that all panic.
 *    That suits a database such as BoltDB, which only holds the stores that the adapter replaces.
 *
 * In the application itself, only a function that uses a missing system call panics. While packages are
 * initialised, a function that would panic returns zero values instead.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { listPackages, type GoPackage, type Workspace } from '../toolchain/packages.ts';
import { withoutBodies, withoutDeclarations, withoutImports } from './stubs.ts';

/** The texts of a package's Go files, by name. */
export type Sources = readonly (readonly [name: string, text: string])[];

export interface CompileError {
  readonly file: string;
  readonly line: number;
  readonly text: string;
}

/** Ends the name of a file for another system, because a name such as bolt_linux.go would exclude it. */
export const FOREIGN = '_raftsim_port.go';

const SYSTEMS = {
  js: { GOOS: 'js' },
  linux: { GOOS: 'linux', GOARCH: 'amd64', CGO_ENABLED: '1' },
};

const UNUSED_IMPORT = /imported (?:as \S+ )?and not used/;
const SYSTEM_CALL = /\b(?:syscall|unix)"?\.[A-Z]/;

export class Ports {
  private readonly workspace: Workspace;
  private readonly tagsFlag: string;
  /** All packages of the build, including Go's own, by import path. */
  private readonly listed: ReadonlyMap<string, GoPackage>;
  private readonly sim: string;
  private readonly ported = new Map<GoPackage, Sources>();
  private readonly stubs = new Set<GoPackage>();

  /** `sim` is the import path of guest/sim. */
  constructor(workspace: Workspace, tagsFlag: string, listed: readonly GoPackage[], sim: string) {
    this.workspace = workspace;
    this.tagsFlag = tagsFlag;
    this.listed = new Map(listed.map((each) => [each.ImportPath, each]));
    this.sim = sim;
  }

  get changed(): readonly GoPackage[] {
    return [...this.ported.keys()];
  }

  sourcesOf(each: GoPackage): Sources {
    return this.ported.get(each) ?? read(each);
  }

  /** Names a package, the nearest one of the user's that imports it, and those between them. */
  describe(each: GoPackage): string {
    const chains = new Map([[each, each.ImportPath]]);
    for (const [imported, chain] of chains) {
      if (imported.Module?.Main === true) return imported === each ? chain : `${chain},`;
      for (const other of this.listed.values()) {
        if (!chains.has(other) && other.Imports?.includes(imported.ImportPath) === true)
          chains.set(other, `${chain}, which ${other.ImportPath} imports`);
      }
    }
    return each.ImportPath;
  }

  /** Takes a dependency that has `errors`, or no files, one step further. Returns false if there is none. */
  portDependency(each: GoPackage, errors: readonly CompileError[]): boolean {
    if (this.stubs.has(each)) return this.edit(each, errors, withoutDeclarations);
    return this.useJs(each, errors) || this.emptyFunctions(each, errors) || this.stub(each);
  }

  /** Ports a package as {@link portDependency} does, but corrects only errors about system calls. */
  portApplication(each: GoPackage, errors: readonly CompileError[]): boolean {
    const isOurs = ({ text }: CompileError): boolean =>
      UNUSED_IMPORT.test(text) ? this.ported.has(each) : SYSTEM_CALL.test(text);
    return this.useJs(each, errors) || this.emptyFunctions(each, errors.filter(isOurs));
  }

  /** An imported package may compile, and yet lack a name because its file for this system is missing. */
  private useJs(each: GoPackage, errors: readonly CompileError[]): boolean {
    const lacking = (each.Imports ?? [])
      .flatMap((path) => this.listed.get(path) ?? [])
      .filter(({ Name }) => errors.some(({ text }) => text.startsWith(`undefined: ${Name}.`)));
    return [...lacking, each].some((own) => {
      if (own.Standard === true || own.Module?.Main === true || this.ported.has(own)) return false;
      const js = this.listFor('js', own);
      const isNew = js.GoFiles?.some((name) => own.GoFiles?.includes(name) !== true) === true;
      if (!isNew || js.Imports?.every((path) => this.canImport(path)) === false) return false;
      this.ported.set(own, asForeign(read(js), /^\/\/(?:go:build| \+build) .*/gm));
      return true;
    });
  }

  private emptyFunctions(each: GoPackage, errors: readonly CompileError[]): boolean {
    const reason = `this function of ${this.reasonOf(each)}`;
    return this.edit(each, errors, (text, lines) => withoutBodies(text, lines, reason, this.sim));
  }

  private stub(each: GoPackage): true {
    const files = asForeign(read(this.listFor('linux', each)), /^\t?\/\/(?:go:| \+build).*/gm);
    const reason = this.reasonOf(each);
    const stubOf = (text: string): string =>
      withoutBodies(
        withoutImports(text, (path) => !this.canImport(path)),
        'all',
        reason,
        this.sim,
      );
    this.stubs.add(each);
    this.ported.set(
      each,
      files.map(([name, text]) => [name, stubOf(text)]),
    );
    return true;
  }

  /** Drops the unused imports, and passes the lines of other errors to `remove`. Returns whether a file changed. */
  private edit(
    each: GoPackage,
    errors: readonly CompileError[],
    remove: (source: string, lines: readonly number[]) => string,
  ): boolean {
    const before = this.sourcesOf(each);
    const after = before.map(([name, source]) => {
      const own = errors.filter(({ file }) => file === name);
      if (own.length === 0) return [name, source] as const;
      const unused = own.filter(({ text }) => UNUSED_IMPORT.test(text)).map(({ line }) => line);
      const others = own.map(({ line }) => line).filter((line) => !unused.includes(line));
      return [
        name,
        remove(
          withoutImports(source, (_, line) => unused.includes(line)),
          others,
        ),
      ] as const;
    });
    const isChanged = after.some(([, text], i) => text !== before[i]![1]);
    if (isChanged) this.ported.set(each, after);
    return isChanged;
  }

  private reasonOf(each: GoPackage): string {
    return `${this.describe(each)} does not compile for GOOS=wasip1, so a simulation cannot call it; let the glue use a substitute in memory`;
  }

  private canImport(path: string): boolean {
    const isStandard = !/^(?:[^/]*\.|C$|syscall\/js$|runtime\/cgo$)/.test(path);
    return isStandard || this.listed.has(path);
  }

  private listFor(system: keyof typeof SYSTEMS, { ImportPath }: GoPackage): GoPackage {
    const env = { ...this.workspace.env, ...SYSTEMS[system] };
    return listPackages({ ...this.workspace, env }, [this.tagsFlag, '--', ImportPath])[0]!;
  }
}

function read({ Dir = '', GoFiles = [], CgoFiles = [] }: GoPackage): Sources {
  return [...GoFiles, ...CgoFiles].map((name) => [name, readFileSync(join(Dir, name), 'utf8')]);
}

function asForeign(files: Sources, directives: RegExp): Sources {
  return files.map(([name, text]) => [
    name.replace(/\.go$/, FOREIGN),
    text.replaceAll(directives, ''),
  ]);
}
