/**
 * The digest by which stored files identify a Go solution. It covers only the user's sources. If it covered the
 * compiled module, which includes our guest, an upgrade would look like a repair.
 */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, join, resolve, sep } from 'node:path';
import { cacheKey } from '../../host/toolchain/cache.ts';
import type { GoModule, Sources } from './sources.ts';

/** It is the same on every machine, wherever the solution lies and whichever line endings it has. */
export function digestOf({ packages, module, hasDependencies }: Sources): string {
  // The course's tester counts, because a build takes its constants and its list of tests.
  const own = packages.flatMap(({ directory, files, tester, embedded }) => [
    ...[...files, ...tester].flatMap(({ path, text }) => [basename(path), text]),
    ...embedded.flatMap((name) => [name, textOf(join(directory, name))]),
  ]);
  if (module === null) return cacheKey(own);
  const dependencies = hasDependencies ? localDependencies(module).flatMap(goFilesIn) : [];
  return cacheKey([...own, textOf(join(module.root, 'go.mod')), ...dependencies]);
}

/** The directories of the dependencies that the user can edit. The others have a version in go.mod. */
function localDependencies({ root, text }: GoModule): readonly string[] {
  const replaced = [...text.matchAll(/=>\s*"?((?:\.|\/|\w:)[^\s"]*)/g)].map(([, path]) => path!);
  return ['vendor', ...replaced].map((path) => resolve(root, path)).filter(existsSync);
}

/** The name and the text of each Go file below `directory`. */
function goFilesIn(directory: string): readonly string[] {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((name) => name.replaceAll(sep, '/'))
    .filter((name) => name.endsWith('.go'))
    .filter((name) => statSync(join(directory, name), { throwIfNoEntry: false })?.isFile())
    .toSorted()
    .flatMap((name) => [name, textOf(join(directory, name))]);
}

function textOf(path: string): string {
  return readFileSync(path, 'latin1').replaceAll('\r\n', '\n');
}
