/** Finds the settings with which Go can load a package's tests, in any edition of the course. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, delimiter, dirname, join } from 'node:path';
import type { GoContext } from '../../host/toolchain/go.ts';
import { findWorkspace, listPackages, type GoPackage } from '../../host/toolchain/packages.ts';
import { HOST } from '../../host/toolchain/scheduling-points.ts';
import { importsOf, tokenise } from '../../host/toolchain/tokens.ts';
import { foldersUp } from '../../lib/node/find-upwards.ts';

export interface Layout {
  readonly context: GoContext;
  /** The package, its tests and all that they import. Some have an `Error` if no layout fits. */
  readonly packages: readonly GoPackage[];
}

/** Loads the tests in `context.directory`, and the packages `others`. */
export function loadTests(context: GoContext, others: readonly string[] = []): Layout {
  const packages = listPackages(context, ['-deps', '-test', '.']);
  const more = others.length === 0 ? [] : listPackages(context, ['-deps', ...others]);
  return { context, packages: [...packages, ...more] };
}

/** Returns the first layout in which every import is found, or else the most likely one. */
export function findLayout(context: GoContext): Layout {
  const workspace = findWorkspace(context);
  const { source, directory } = context;
  // Until 2020 the course used no modules. Relative imports work only outside GOPATH.
  const inGopath = (...roots: string[]): GoContext => {
    const GOPATH = [...roots, workspace.env['GOPATH'] ?? ''].filter(Boolean).join(delimiter);
    return { source, directory, env: { ...context.env, GO111MODULE: 'off', GOPATH } };
  };
  const roots = foldersUp(dirname(directory)).filter((each) => basename(each) === 'src');
  const candidates = [workspace, ...roots.map((each) => inGopath(dirname(each)))];
  if (workspace.module !== null) candidates.push(inGopath());
  let best: { readonly layout: Layout; readonly errors: number } | undefined;
  for (const candidate of candidates) {
    const layout = loadTests(candidate);
    const errors = layout.packages.filter((each) => each.Error !== undefined).length;
    if (errors === 0) return layout;
    if (best === undefined || errors < best.errors) best = { layout, errors };
  }
  return best!.layout;
}

/** A program that the tester of 2026 starts for each server. */
export interface Daemon {
  readonly name: string;
  readonly path: string;
  readonly imports: readonly string[];
  /** Its text as a file of the external test package `name`, which registers it. */
  readonly asTestFile: (name: string) => string;
}

/** Returns the daemons in main/ whose names occur in `sources`. */
export function findDaemons({ packages }: Layout, sources: readonly string[]): readonly Daemon[] {
  const tester = packages.find(({ Dir = '' }) => basename(Dir) === 'tester1')?.Dir;
  const directory = join(tester ?? '', '..', 'main');
  if (tester === undefined || !existsSync(directory)) return [];
  return readdirSync(directory).flatMap((file): Daemon[] => {
    const [path, name] = [join(directory, file), file.replace(/\.go$/, '')];
    if (!/^\w+\.go$/.test(file) || !sources.some((text) => text.includes(`"${name}"`))) return [];
    const text = readFileSync(path, 'utf8');
    if (!text.includes('InitDaemon(')) return [];
    const asTestFile = (packageName: string): string =>
      text
        .replace(/^package main\b/m, `package ${packageName}; import ${HOST} "runtime"`)
        .replace(
          /^func main\(/m,
          `func init() { ${HOST}.SimAddProgram("${name}", _${name}) }; func _${name}(`,
        );
    const imports = importsOf(tokenise(text)).map((token) => token.text.slice(1, -1));
    return [{ name, path, imports, asTestFile }];
  });
}
