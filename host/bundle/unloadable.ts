/**
 * As in Node, a `require` or an `import()` of what cannot be loaded fails only when it runs.
 *
 * A name that is computed at run time is never found.
 */
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import type { Message, Plugin } from 'esbuild';
import { builtInOf, explainErrors, specifierOf } from './errors.ts';
import type { ModuleSet } from './modules.ts';
import { packageOf, type ImportedAs } from './packages.ts';
import type { GuestBuild } from './script.ts';
import { sitesIn } from './feature-tests.ts';

interface Replacement {
  /** Returns the statement that stands for the module. It takes the code of Node's error. */
  readonly statement: (code: string) => string;
  /** This is true if only an `import()` needs it. The bundler's own stand-in serves a guarded `require`. */
  readonly isOnlyImported: boolean;
}

/** The replacement for each such module, by its importer and its name. */
export type Unloadable = ReadonlyMap<string, Replacement>;

const GUARDED = 'ignored-dynamic-import';

/** With this `logOverride`, the bundler names each `require` or `import()` that it leaves because it is guarded. */
export const GUARDED_IMPORTS = { [GUARDED]: 'warning' } as const;

/** Returns an error for each guarded `import()` that is left in the bundle, because a realm has no loader for it. */
export function guardedImports({ warnings, metafile }: GuestBuild['guest']): Message[] {
  return warnings.flatMap((warning) => {
    const name = warning.id === GUARDED ? specifierOf(warning) : '';
    const isLeft = metafile.inputs[warning.location?.file ?? '']?.imports.some(
      ({ path, kind, external }) => path === name && kind === 'dynamic-import' && external === true,
    );
    return isLeft === true ? { ...warning, text: `Could not resolve "${name}"` } : [];
  });
}

/** Makes each `import()` whose argument is computed fail like such a `require`. No line moves. */
export function withoutImportCalls(script: string): string {
  if (!/(?<![\w$.])import\(/.test(script)) return script;
  const calls = (sitesIn(script, 0) ?? []).filter(({ node }) => node.type === 'ImportExpression');
  return calls
    .map(({ node }) => node.start)
    .toSorted((a, b) => b - a)
    .reduce((text, at) => `${text.slice(0, at)}raftSim.${text.slice(at)}`, script);
}

const keyOf = (importer: string, name: string): string => JSON.stringify([importer, name]);

/** A module may be installed and yet fail to bundle, such as an addon or a package without a build for browsers. */
function isAbsent(importer: string, name: string): boolean {
  try {
    createRequire(importer).resolve(name);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'MODULE_NOT_FOUND';
  }
}

/** Finds the modules at which the errors of a build point. Each keeps the advice of its error. */
export function findUnloadable(errors: readonly Message[], importedAs: ImportedAs): Unloadable {
  const found = new Map<string, Replacement>();
  for (const error of errors) {
    const name = specifierOf(error);
    if (name === '') continue;
    const { problems, advice } = explainErrors([error], importedAs);
    const [problem] = problems.keys();
    const sentence = JSON.stringify([`${problem}.`, ...advice].join(' ').slice(0, -1));
    const importer = resolve(error.location!.file);
    // Code may catch only what fails on Node too.
    const isGap = builtInOf(error) !== null || !isAbsent(importer, name);
    found.set(keyOf(importer, name), {
      statement: (code) =>
        isGap
          ? `raftSim.misuse(${sentence})`
          : `raftSim.require(${JSON.stringify(name)}, ${sentence}, '${code}')`,
      isOnlyImported: error.id === GUARDED,
    });
  }
  return found;
}

/** If a class's `set` has a fallback for one of Node's modules, only the use of a missing member fails. */
export const failingWhenLoaded = (unloadable: Unloadable, set?: ModuleSet): Plugin => ({
  name: 'unloadable modules',
  setup(build) {
    if (unloadable.size === 0) return;
    build.onResolve({ filter: /./ }, ({ importer, path, kind }) => {
      const key = keyOf(importer, path);
      const replacement = unloadable.get(key);
      if (kind === 'import-statement' || replacement === undefined) return undefined;
      if (replacement.isOnlyImported && kind !== 'dynamic-import') return undefined;
      const name = path.replace(/^node:/, '');
      // While a package loads, any caller may catch the failure and take a fallback, on which its runs depend.
      const mayBeCaught = packageOf(importer) !== undefined && !replacement.isOnlyImported;
      if (set !== undefined && Object.hasOwn(set.fallbacks, name) && (set.isLast || !mayBeCaught))
        return { path: name, namespace: 'ours' };
      const number = [...unloadable.keys()].indexOf(key);
      const code = kind === 'dynamic-import' ? 'ERR_MODULE_NOT_FOUND' : 'MODULE_NOT_FOUND';
      return {
        path: `${number}-${kind}.cjs`,
        namespace: 'unloadable',
        pluginData: replacement.statement(code),
      };
    });
    build.onLoad({ filter: /./, namespace: 'unloadable' }, ({ pluginData }) => ({
      contents: `'use strict'; module.exports = ${pluginData as string};`,
    }));
  },
});
