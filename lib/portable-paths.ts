/**
 * Keeps the folders of this machine out of failures and files. Users commit those, and one failure must have
 * the same text and identity in every checkout. In a browser, nothing changes.
 */
/* oxlint-disable no-restricted-globals -- the folders affect only how a path is written, never a run */
import { libraryFolder } from './source-locations.ts';

interface Process {
  readonly env: Readonly<Record<string, string | undefined>>;
  cwd?(): string;
}

const host = (): Process | undefined => (globalThis as { readonly process?: Process }).process;

const ABSOLUTE = /^(?:[A-Za-z]:)?[/\\]/;

/** The first step of an absolute path is its drive, which is empty on Unix. */
const stepsOf = (path: string): string[] => path.replace(/[/\\]+$/, '').split(/[/\\]+/);

/** Returns an absolute `path` from the working directory. A path on another drive stays as it is. */
export function relativePath(path: string): string {
  const cwd = host()?.cwd?.();
  if (cwd === undefined || !ABSOLUTE.test(path)) return path;
  const [from, to] = [stepsOf(cwd), stepsOf(path)];
  let shared = 0;
  while (shared < from.length && from[shared] === to[shared]) shared++;
  if (shared === 0) return path;
  return [...from.slice(shared).fill('..'), ...to.slice(shared)].join('/') || '.';
}

/** Returns the origin of a peer as files store it. */
export function withRelativeFile<P extends { readonly file?: string | undefined }>(peer: P): P {
  return peer.file === undefined ? peer : { ...peer, file: relativePath(peer.file) };
}

/** What may precede a path or its URL within a text, including an escaped line break. */
const START = String.raw`(?<=^|[\s'"\x60([{<=,;:|]|\\[nt])(?:file://(?:/(?=[A-Za-z]:))?)?`;

/** The folders of any other source line, such as one in the library of Python or Go. */
const FOREIGN_SOURCE = new RegExp(
  String.raw`${START}(?:[A-Za-z]:)?(?:[/\\][^\s/\\'"():]+)+(?=[/\\][\w.-]+\.(?:[cm]?[jt]sx?|py|go|s|rs|c|cc|cpp|h|zig)(?::\d|", line \d))`,
  'g',
);

/**
 * Rewrites the absolute paths in `text`. A path in or near the working directory becomes relative, and others
 * begin with `node_modules/raft-sim`, `~` or `$TMPDIR`. Any other source line keeps only its file's name. The
 * remaining paths stay, because they may be those of a URL or of a simulated disk.
 *
 * A reader must be able to open the paths in `usable`, so those become relative wherever they are.
 */
export function portableText(text: string, usable: readonly string[] = []): string {
  const process = host();
  if (process?.cwd === undefined || !/[/\\]/.test(text)) return text;
  let result = text;
  for (const [folder, name] of namedFolders(process.cwd(), process.env, usable)) {
    const steps = stepsOf(folder)
      .map(patternOf)
      .join(String.raw`(?:/|\\+)`);
    const pattern = String.raw`${START}${steps}(?:([/\\]+)(?=[^\s'"])|(?![\w-]|\.\w))`;
    result = result.replaceAll(new RegExp(pattern, 'g'), (_, slash?: string) =>
      slash === undefined ? name : name === '.' ? '' : name + slash,
    );
  }
  return result.replaceAll(FOREIGN_SOURCE, '...');
}

/** Matches the name of a folder, also as a URL spells it. */
function patternOf(step: string): string {
  const spellings = [step, encodeURI(step).replaceAll(/[#?]/g, encodeURIComponent)];
  return `(?:${[...new Set(spellings)].map((each) => RegExp.escape(each)).join('|')})`;
}

const relatively = (path: string): readonly [string, string] => [path, relativePath(path)];

/** The folders that texts do not show, each with what replaces it. A folder comes before those that hold it. */
function namedFolders(
  cwd: string,
  env: Process['env'],
  usable: readonly string[],
): (readonly [folder: string, name: string])[] {
  const steps = stepsOf(cwd);
  // A folder at the top, such as /data, says too little about whose paths are in it.
  const above = steps.map((_, count) => steps.slice(0, count).join('/')).slice(3);
  const library = libraryFolder() ?? '';
  const isInLibrary = stepsOf(library).every((step, at) => step === steps[at]);
  const temporary = env['TMPDIR'] ?? env['TEMP'] ?? '';
  // Of two names for one folder, the first counts.
  return [
    ...[cwd, ...usable].map(relatively),
    [isInLibrary ? '' : library, 'node_modules/raft-sim'] as const,
    [env['HOME'] ?? env['USERPROFILE'] ?? '', '~'] as const,
    // On macOS, the real path of the temporary folder begins with /private.
    ...[temporary, `/private${temporary || '/tmp'}`, '/tmp'].map((it) => [it, '$TMPDIR'] as const),
    ...above.map(relatively),
  ]
    .filter(([folder]) => ABSOLUTE.test(folder) && stepsOf(folder).length > 1)
    .toSorted(([a], [b]) => stepsOf(b).length - stepsOf(a).length);
}
