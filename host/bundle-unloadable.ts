/** As in Node, a `require` or an `import()` of what cannot be loaded fails only when it runs. */
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import type { Message, Plugin } from 'esbuild';
import { builtInOf, explainErrors, specifierOf } from './bundle-errors.ts';
import type { ImportedAs } from './bundle-packages.ts';

/** The statement that stands for each such module, by its importer and its name. It takes the code of Node's error. */
export type Unloadable = ReadonlyMap<string, (code: string) => string>;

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
  const found = new Map<string, (code: string) => string>();
  for (const error of errors) {
    const name = specifierOf(error);
    if (name === '') continue;
    const { problems, advice } = explainErrors([error], importedAs);
    const [problem] = problems.keys();
    const sentence = JSON.stringify([`${problem}.`, ...advice].join(' ').slice(0, -1));
    const importer = resolve(error.location!.file);
    // Code may catch only what fails on Node too.
    const isGap = builtInOf(error) !== null || !isAbsent(importer, name);
    found.set(keyOf(importer, name), (code) =>
      isGap
        ? `raftSim.misuse(${sentence})`
        : `raftSim.require(${JSON.stringify(name)}, ${sentence}, '${code}')`,
    );
  }
  return found;
}

export const failingWhenLoaded = (unloadable: Unloadable): Plugin => ({
  name: 'unloadable modules',
  setup(build) {
    if (unloadable.size === 0) return;
    build.onResolve({ filter: /./ }, ({ importer, path, kind }) => {
      const key = keyOf(importer, path);
      if (kind === 'import-statement' || !unloadable.has(key)) return undefined;
      const number = [...unloadable.keys()].indexOf(key);
      const code = kind === 'dynamic-import' ? 'ERR_MODULE_NOT_FOUND' : 'MODULE_NOT_FOUND';
      return {
        path: `${number}-${kind}.cjs`,
        namespace: 'unloadable',
        pluginData: unloadable.get(key)!(code),
      };
    });
    build.onLoad({ filter: /./, namespace: 'unloadable' }, ({ pluginData }) => ({
      contents: `'use strict'; module.exports = ${pluginData as string};`,
    }));
  },
});
