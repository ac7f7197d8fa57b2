/** Finds the import of the user's that has brought a package into a bundle, so that advice can name it. */
import { existsSync, readFileSync } from 'node:fs';
import type { Plugin } from 'esbuild';

/** The package that contains a file, or undefined if the file is the user's own. */
export function packageOf(file: string): string | undefined {
  return /.*node_modules[/\\]((?:@[^/\\]+[/\\])?[^/\\]+)/.exec(file)?.[1]?.replace('\\', '/');
}

/** Matches the folder of the package that contains a file. */
export const PACKAGE = /^.*node_modules[/\\](?:@[^/\\]+[/\\])?[^/\\]+/;

/** Whether `file` is part of a native addon that the package of `importer` declares as optional. */
export function isOptionalAddon(file: string, importer: string): boolean {
  const manifest = `${PACKAGE.exec(importer)?.[0]}/package.json`;
  if (!existsSync(`${PACKAGE.exec(file)?.[0]}/binding.gyp`) || !existsSync(manifest)) return false;
  const declared = JSON.parse(readFileSync(manifest, 'utf8')) as Record<string, object>;
  return Object.hasOwn(declared['optionalDependencies'] ?? {}, packageOf(file)!);
}

/** The package that an import names. */
const nameIn = (path: string): string => packageOf(`node_modules/${path}`)!;

/** Maps the name of a package to what the user's own file imports. */
export type ImportedAs = Readonly<Record<string, string>>;

/** The plugin records the imports itself, because a build that fails has no metafile. */
export function trackPackages(): { readonly plugin: Plugin; importedAs(): ImportedAs } {
  const imports = new Map<string | undefined, Set<string>>();
  const importsOf = (name?: string): string[] => [...(imports.get(name) ?? [])].toSorted();
  return {
    plugin: {
      name: 'packages',
      setup(build) {
        build.onResolve({ filter: /^[^./]/, namespace: 'file' }, ({ path, importer }) => {
          if (importer !== '') imports.getOrInsert(packageOf(importer), new Set()).add(path);
          return undefined;
        });
      },
    },
    importedAs() {
      const roots = new Map(importsOf().map((path) => [nameIn(path), path]));
      // The loop also visits the packages that it adds.
      for (const [name, root] of roots) {
        for (const next of importsOf(name).map(nameIn)) if (!roots.has(next)) roots.set(next, root);
      }
      return Object.fromEntries(roots);
    },
  };
}
