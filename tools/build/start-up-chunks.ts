/**
 * Merges the modules that the command line loads as it starts into a few chunks. Each command is
 * imported on demand, so the bundler would split them into more than a hundred, by the commands that
 * use them. Node takes longer to open that many files than to replay a seed.
 */
import type { ChunkingContext } from 'rolldown';

/** Absolute paths of modules. */
type Roots = readonly string[];

/**
 * Returns a function that names the chunk of a module, or returns null if `startUp` does not import
 * it. Two modules share a chunk only if the same sets of `users` import them, so a set loads nothing
 * that none of its members imports. A module has all users of its importers, so chunks form no cycle.
 */
export function startUpChunks(
  startUp: Roots,
  users: readonly Roots[],
): (id: string, context: ChunkingContext) => string | null {
  let imported: readonly ReadonlySet<string>[] | undefined;
  return (id, context) => {
    imported ??= [startUp, ...users].map((roots) => importsOf(roots, context));
    if (!imported[0]!.has(id) || context.getModuleInfo(id)?.isEntry === true) return null;
    const bits = imported.map((modules) => Number(modules.has(id)));
    // There are more sets than a number has bits.
    return `start-${BigInt(`0b${bits.join('')}`).toString(36)}`;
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
