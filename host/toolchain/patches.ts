/**
 * Patches Go's standard library in an overlay, so the installed Go is not modified. Patches use
 * private names, so each one is verified first.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { unsupportedGo, type Toolchain } from './go.ts';
import { packagePath } from '../../lib/node/package-version.ts';

/**
 * Text that must occur exactly once, and what replaces it. `$&` is that text. The head of a function,
 * up to its brace, stands for that function whatever its parameters are. If the replacement uses
 * package runtime, the import is added.
 */
export type Patch = readonly [anchor: string, replacement: string];

/** Patches by the usual path of their file below GOROOT/src. Code that has moved is searched for. */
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
  const read = (file: string): string =>
    overlay.get(file) ?? (existsSync(file) ? readFileSync(file, 'utf8') : '');
  for (const [path, list] of [...groups, COMMON].flatMap((group) => Object.entries(group))) {
    for (const [anchor, replacement] of list) {
      const site = findSite(join(toolchain.root, 'src', path), anchor, read);
      if (site === null)
        throw unsupportedGo(toolchain, `${path} does not contain "${anchor}" exactly once`);
      const text = read(site.file).replace(site.text, replacement);
      overlay.set(site.file, /\bruntime\.Sim/.test(replacement) ? withRuntime(text) : text);
    }
  }
  const all = { 'runtime/raftsim_streams.go': 'host/toolchain/guest/streams.go', ...added };
  for (const [path, own] of Object.entries(all))
    overlay.set(join(toolchain.root, 'src', path), readFileSync(packagePath(own), 'utf8'));
  return overlay;
}

/** Finds `anchor` in the file `usual`, or else in exactly one file to which it may have moved. */
function findSite(
  usual: string,
  anchor: string,
  read: (file: string) => string,
): { readonly file: string; readonly text: string } | null {
  const sitesIn = (file: string): { file: string; text: string }[] =>
    occurrences(read(file), anchor).map((text) => ({ file, text }));
  const own = sitesIn(usual);
  const sites = own.length > 0 ? own : relativesOf(usual).flatMap(sitesIn);
  return sites.length === 1 ? sites[0]! : null;
}

/** A function that moves to another package is exported, which changes the case of its name. */
function occurrences(text: string, anchor: string): readonly string[] {
  const exact = text.split(anchor).length - 1;
  const [, receiver, name] = /^func (?:\(\w+ \*?(\w+)\) )?(\w+)\(.*\{$/.exec(anchor) ?? [];
  if (exact > 0 || name === undefined) return Array.from({ length: exact }, () => anchor);
  const method = receiver === undefined ? '' : `\\(\\w+ \\*?${receiver}\\) `;
  const head = `^func ${method}${name}\\(.*? \\{(?=\\s)`;
  return text.match(new RegExp(head, 'gm')) ?? text.match(new RegExp(head, 'gim')) ?? [];
}

/** The other files of a package. Go is also splitting its runtime into internal/runtime/. */
function relativesOf(file: string): readonly string[] {
  const directory = dirname(file);
  const parts = directory.replace(/(?<=[/\\]src[/\\])runtime$/, join('internal', 'runtime'));
  return [...filesIn(directory, false), ...(parts === directory ? [] : filesIn(parts, true))];
}

function filesIn(folder: string, recursive: boolean): readonly string[] {
  return (existsSync(folder) ? readdirSync(folder, { encoding: 'utf8', recursive }) : [])
    .filter((name) => /(?<!_test)\.go$/.test(name))
    .map((name) => join(folder, name));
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
