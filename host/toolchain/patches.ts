/**
 * Patches Go's standard library in an overlay, so the installed Go is not modified. Patches use
 * private names, so each one is verified first.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { shippedPath, unsupportedGo, type Toolchain } from './go.ts';

/**
 * Text that must occur exactly once, and what replaces it. `$&` is that text. If the replacement
 * uses package runtime, the import is added.
 */
export type Patch = readonly [anchor: string, replacement: string];

/** Patches by the path of their file below GOROOT/src. */
export type Patches = Readonly<Record<string, readonly Patch[]>>;

/** What every deterministic runtime needs. guest/streams.go declares the names that they use. */
const COMMON: Patches = {
  'runtime/select.go': [['cheaprandn(', 'SimOrder.Below(']],
  'runtime/traceback.go': [['func isSystemGoroutine(', 'func uncachedIsSystemGoroutine(']],
};

/**
 * Returns the overlay for a deterministic runtime, by absolute path: the common patches, `groups`,
 * and the files `added`. These map a path below GOROOT/src to one in this project. Throws
 * RaftSimError E_USAGE if a patch does not apply.
 */
export function patchLibrary(
  toolchain: Pick<Toolchain, 'version' | 'root'>,
  groups: readonly Patches[],
  added: Readonly<Record<string, string>>,
): Map<string, string> {
  const overlay = new Map<string, string>();
  for (const [path, list] of [...groups, COMMON].flatMap((group) => Object.entries(group))) {
    const file = join(toolchain.root, 'src', path);
    for (const [anchor, replacement] of list) {
      const before = overlay.get(file) ?? readLibraryFile(toolchain, path);
      if (before.split(anchor).length !== 2)
        throw unsupportedGo(toolchain, `${path} does not contain "${anchor}" exactly once`);
      const text = before.replace(anchor, replacement);
      overlay.set(file, /\bruntime\.Sim/.test(replacement) ? withRuntime(text) : text);
    }
  }
  const all = { 'runtime/raftsim_streams.go': 'host/toolchain/guest/streams.go', ...added };
  for (const [path, own] of Object.entries(all))
    overlay.set(join(toolchain.root, 'src', path), readFileSync(shippedPath(own), 'utf8'));
  return overlay;
}

/** Imports package runtime if the file does not. No line is added. */
function withRuntime(text: string): string {
  if (/(?:^\s*|import )"runtime"/m.test(text)) return text;
  return text.replace(/^package \w+/m, '$&; import "runtime"');
}

/** Reads the file at `path` below GOROOT/src. Throws RaftSimError E_USAGE if it cannot. */
export function readLibraryFile(
  toolchain: Pick<Toolchain, 'version' | 'root'>,
  path: string,
): string {
  const absolute = join(toolchain.root, 'src', path);
  try {
    return readFileSync(absolute, 'utf8');
  } catch {
    throw unsupportedGo(toolchain, `${absolute} cannot be read`);
  }
}
