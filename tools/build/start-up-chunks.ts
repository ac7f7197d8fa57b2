/**
 * Merges the modules that the command line loads as it starts into a few chunks. Each command is
 * imported on demand, so the bundler would split them into more than a hundred, by the commands that
 * use them. Node takes longer to open that many files than to replay a seed.
 */
import { isAbsolute } from 'node:path';
import type { ChunkingContext } from 'rolldown';

/** Absolute paths of modules. */
type Roots = readonly string[];

/**
 * Returns a function that names the chunk of a module, or returns null if `startUp` does not import
 * it. Two modules share a chunk only if they agree in all of these:
 *
 * - which of the sets of `users` import them, so that a set loads nothing that none of its members does;
 * - whether they need Node or another package, so that portable entry points stay portable.
 *
 * A module has at least the users and at most the needs of one that imports it, so chunks form no cycle.
 */
export function startUpChunks(
  startUp: Roots,
  users: readonly Roots[],
): (id: string, context: ChunkingContext) => string | null {
  let imported: readonly ReadonlySet<string>[] | undefined;
  return (id, context) => {
    imported ??= [startUp, ...users].map((roots) => importsOf(roots, context));
    if (!imported[0]!.has(id) || users.some((roots) => roots.includes(id))) return null;
    const isPortable = [...importsOf([id], context)].every((each) => isAbsolute(each));
    const traits = [...imported.map((modules) => modules.has(id)), isPortable];
    return `start-${Number.parseInt(traits.map(Number).join(''), 2).toString(36)}`;
  };
}

/** `roots` and everything that they import statically, directly or not. */
function importsOf(roots: Roots, context: ChunkingContext): ReadonlySet<string> {
  const found = new Set(roots);
  for (const id of found) {
    for (const imported of context.getModuleInfo(id)?.importedIds ?? []) found.add(imported);
  }
  return found;
}
