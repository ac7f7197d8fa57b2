/**
 * Makes every module of the library reachable in the cached build. A peer in a checkout may import
 * any source file by its path, and must get the instance that the simulator uses.
 * lib/node/library.ts reads the two files that this adds.
 */
import { join } from 'node:path';
import type { Plugin, PluginContext } from 'rolldown';
import type { ModuleIndex } from '../../lib/node/library.ts';
import { publicEntries } from './bundle.ts';

const ID = '\0modules';

/** Adds `modules.js`, which re-exports everything under unique names, and its index. */
export function moduleIndex(root: string): Plugin {
  const entries: ModuleIndex['entries'] = Object.fromEntries(
    publicEntries(root).map((path) => [join(root, path), path.replace(/\.ts$/, '.js')]),
  );
  return {
    name: 'module-index',
    buildStart() {
      this.emitFile({ type: 'chunk', id: ID, fileName: 'modules.js', preserveSignature: 'strict' });
    },
    resolveId: { filter: { id: new RegExp(`^${ID}$`) }, handler: (id) => id },
    async load(id) {
      if (id !== ID) return null;
      const modules: Record<string, Record<string, string>> = {};
      const lines: string[] = [];
      for (const [file, names] of await exportsByModule(this, Object.keys(entries))) {
        // The names that `export *` covers are unknown here. Such an index holds no state, so a
        // peer gets a copy of it whose imports lead to the shared modules.
        if (names.includes('*')) continue;
        const aliases = names.map((name) => [name, `m${lines.length}_${name}`] as const);
        modules[file] = Object.fromEntries(aliases);
        const list = aliases.map((pair) => pair.join(' as ')).join(', ');
        lines.push(`export { ${list} } from ${JSON.stringify(file)};`);
      }
      const index: ModuleIndex = { entries, modules };
      this.emitFile({ type: 'asset', fileName: 'modules.json', source: JSON.stringify(index) });
      return lines.join('\n');
    },
  };
}

/** The exported names of `entries` and of all sources that they import. */
async function exportsByModule(
  context: PluginContext,
  entries: readonly string[],
): Promise<ReadonlyMap<string, readonly string[]>> {
  const found = new Map<string, readonly string[]>();
  const files = new Set(entries);
  for (const id of files) {
    const { exports, importedIds } = await context.load({ id, resolveDependencies: true });
    found.set(id, exports);
    for (const imported of importedIds) if (imported.endsWith('.ts')) files.add(imported);
  }
  return found;
}
