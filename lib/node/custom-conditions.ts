/**
 * A workspace's packages may export their sources under a condition, which `customConditions` in a
 * tsconfig selects. A bundle that ignored it would test their last build instead.
 */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, resolve, sep } from 'node:path';
import type { OnResolveArgs, Plugin, PluginBuild, ResolveResult } from 'esbuild';
import type * as Tsconfig from 'get-tsconfig';
import type * as Jsonc from 'jsonc-parser';
import { loadOnDemand } from './on-demand.ts';

type Project = Tsconfig.TsConfigResult;

const tsconfig = (): typeof Tsconfig => loadOnDemand('get-tsconfig') as typeof Tsconfig;
const isInstalled = (path: string): boolean => path.split(sep).includes('node_modules');

/**
 * Applies the conditions of the files `entries`, or else those of the importing file. Installed packages
 * keep their builds, which cannot be stale, and often name sources that they do not ship.
 */
export function customConditions(entries: readonly string[]): Plugin {
  let ofEntries: readonly Project[] | undefined;
  const cache: Tsconfig.Cache = new Map();
  const conditionsOf = (importer: string): readonly string[] | undefined => {
    ofEntries ??= entries.flatMap((entry) => {
      const file = realpathSync(entry);
      const projects = projectsAbove(file, cache);
      return [...including(file, projects), ...projects];
    });
    return declaredBy(ofEntries) ?? declaredBy(including(importer, projectsAbove(importer, cache)));
  };
  return {
    name: 'custom-conditions',
    setup(build) {
      build.onResolve({ filter: /^[^./][^:]*$/ }, async (wanted) => {
        if (isInstalled(wanted.resolveDir)) return undefined;
        const conditions = conditionsOf(resolve(wanted.resolveDir, wanted.importer)) ?? [];
        if (conditions.length === 0) return undefined;
        const { path, namespace, sideEffects } = await resolveWith(conditions, build, wanted);
        return namespace === 'file' && !isInstalled(path) ? { path, sideEffects } : undefined;
      });
    },
  };
}

function declaredBy(projects: readonly Project[]): readonly string[] | undefined {
  return projects.map(({ config }) => config.compilerOptions?.customConditions).find(Array.isArray);
}

function including(file: string, projects: readonly Project[]): Project[] {
  return projects.filter((each) => tsconfig().createFilesMatcher(each)(file) !== undefined);
}

/** The nearest tsconfig.json, and the projects that it references, except those of other packages. */
function projectsAbove(file: string, cache: Tsconfig.Cache): Project[] {
  const nearest = tsconfig().findTsconfig(dirname(file));
  const paths = new Set(nearest === undefined ? [] : [resolve(nearest)]);
  const projects: Project[] = [];
  for (const path of paths) {
    const config = readProject(path, cache);
    const isAbove = file.startsWith(dirname(path) + sep) || projects.length === 0;
    if (!isAbove && including(file, [{ path, config }]).length === 0) continue;
    projects.push({ path, config });
    for (const { path: target } of config.references ?? []) {
      const other = resolve(path, '..', target, target.endsWith('.json') ? '' : 'tsconfig.json');
      if (existsSync(other)) paths.add(other);
    }
  }
  return projects;
}

function readProject(path: string, cache: Tsconfig.Cache): Project['config'] {
  try {
    return tsconfig().parseTsconfig(path, cache);
  } catch {
    // If the file that it extends is missing, esbuild also uses the remaining options.
    const { parse } = loadOnDemand('jsonc-parser') as typeof Jsonc;
    const { extends: _, ...own } = Object(
      parse(readFileSync(path, 'utf8')),
    ) as Tsconfig.TsConfigJson;
    return own;
  }
}

/** The conditions of a build are fixed, so this asks an empty build that has the further ones. */
async function resolveWith(
  further: readonly string[],
  { esbuild, initialOptions }: PluginBuild,
  { path, importer, resolveDir, kind }: OnResolveArgs,
): Promise<ResolveResult> {
  const { platform = 'browser', mainFields, conditions = ['module'] } = initialOptions;
  let found: ResolveResult;
  const setup = (empty: PluginBuild): void =>
    empty.onStart(async () => {
      found = await empty.resolve(path, { importer, resolveDir, kind });
    });
  await esbuild.build({
    platform,
    ...(mainFields && { mainFields }),
    conditions: [...conditions, ...further],
    plugins: [{ name: 'resolve', setup }],
    write: false,
    logLevel: 'silent',
  });
  return found!;
}
