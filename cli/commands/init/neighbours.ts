/** Keeps the files of a template out of the way of an existing project's compiler. */
import { dirname, join, relative, resolve, sep } from 'node:path';
import type * as GetTsconfig from 'get-tsconfig';
import type { ParseError } from 'jsonc-parser';
import { jsonc, readJsonBytes, textOf, withMember } from './json-file.ts';
import type { Revision } from './write-project.ts';
import { foldersUp } from '../../../lib/node/find-upwards.ts';
import { isFile } from '../../../lib/node/file-kind.ts';
import { loadOnDemand } from '../../../lib/node/on-demand.ts';
import { namesIn } from '../../../project/config/find-config.ts';

/**
 * Returns the revisions that exclude `paths` from each tsconfig that would compile one of them, with
 * options for which they were not written. It looks in `directory` and above it, as far as `root`.
 * `paths` maps each file to the file or folder that excludes it. All paths are absolute.
 * Throws as `readJsonBytes` does.
 */
export function excludeFromCompilers(
  paths: ReadonlyMap<string, string>,
  directory: string,
  root: string,
): Revision[] {
  return foldersUp(directory, root)
    .flatMap(listConfigs)
    .flatMap((config) => exclude(paths, config) ?? []);
}

function listConfigs(directory: string): string[] {
  return namesIn(directory)
    .filter((name) => /^tsconfig(?:\..+)?\.json$/.test(name))
    .map((name) => join(directory, name))
    .filter(isFile);
}

/** Adds to the configuration's `exclude`, and keeps its comments and its layout. */
function exclude(paths: ReadonlyMap<string, string>, path: string): Revision | null {
  const { createFilesMatcher, parseTsconfig } = loadOnDemand('get-tsconfig') as typeof GetTsconfig;
  const original = readJsonBytes(path);
  const errors: ParseError[] = [];
  const own: unknown = jsonc().parse(textOf(original), errors, { allowTrailingComma: true });
  // The project's compiler cannot read such a file either.
  if (errors.length > 0 || typeof own !== 'object' || own === null) return null;
  let config: GetTsconfig.TsConfigJsonResolved;
  try {
    config = parseTsconfig(path);
  } catch {
    // The configuration that it extends may not be installed yet.
    const { extends: _, ...rest } = own as GetTsconfig.TsConfigJson;
    config = rest;
  }
  const compiles = createFilesMatcher({ config, path });
  const added = new Set(
    [...paths]
      .filter(([file]) => compiles(file) !== undefined)
      .map(([, excluded]) => relative(dirname(path), resolve(excluded)).split(sep).join('/')),
  );
  if (added.size === 0) return null;
  if (!('exclude' in own && Array.isArray(own.exclude))) {
    // A new list replaces the inherited or the default one, so it must repeat that.
    const all = [...(config.exclude ?? []), ...added];
    // An insertion at the start leaves the comment after the last member where it is.
    return { path, original, content: withMember(original, ['exclude'], all, true) };
  }
  let content = original;
  for (const each of added) content = withMember(content, ['exclude', -1], each);
  return { path, original, content };
}
