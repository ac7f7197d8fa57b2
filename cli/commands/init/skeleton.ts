/** The files that a new project starts with. They are real ones, in templates/: type-checked, formatted and run like all others. */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { RaftSimError } from '../../../lib/errors.ts';
import { describeSystemError } from '../../../lib/system-error.ts';
import { completePackage } from './package-json.ts';

/** `pure`: a peer of pure functions. `lab`: a class in the style of MIT's 6.824 lab. */
export const KINDS = ['pure', 'lab'] as const;
export type Kind = (typeof KINDS)[number];

const PACKAGE = 'package.json';
/** npm leaves files of this name out of packages, so it is no template. */
const IGNORED = 'node_modules/\nfailures/\nresults/\n';

export interface WrittenSkeleton {
  /** Paths of the files, the peer first. */
  readonly files: readonly string[];
  /** Whether the project has raft-sim among its dependencies. */
  readonly hasRaftSim: boolean;
}

/**
 * Writes the skeleton into `directory`. Replaces no file; a package.json gets what it lacks. Throws RaftSimError: E_USAGE if
 * anything is in the way, before it writes, and E_WRITE if a file cannot be written.
 */
export function writeSkeleton(kind: Kind, directory: string): WrittenSkeleton {
  const templates = templatesFolder();
  // A package.json beside the peer would hide ours, by which the compiler finds raft-sim.
  const folders = [kind, 'common', join('packages', kind)].map((name) => join(templates, name));
  const files = folders.flatMap((folder) =>
    filesIn(folder).map((name) => ({
      path: join(directory, name),
      isPackage: name === PACKAGE,
      text: readFileSync(join(folder, name), 'utf8'),
    })),
  );
  const packagePath = join(directory, PACKAGE);
  const existing = existsSync(packagePath) ? readFileSync(packagePath, 'utf8') : null;
  const wanted = files.find(({ isPackage }) => isPackage)!.text;
  const completed = completePackage(existing, wanted, packagePath);
  const others = files.filter(({ isPackage }) => !isPackage);
  const taken = others.map(({ path }) => path).filter((path) => existsSync(path));
  const inTheWay = [...taken, ...completed.inTheWay];
  if (inTheWay.length > 0) {
    throw new RaftSimError('E_USAGE', {
      source: 'init',
      found: `${inTheWay.join(', ')} in the way`,
      expected: 'a folder without them',
      hint: 'Nothing was written. Move them away, or name another folder with --directory.',
    });
  }
  for (const { path, text } of others) write(path, text, 'wx');
  write(packagePath, completed.text, existing === null ? 'wx' : 'w');
  const ignored = join(directory, '.gitignore');
  // Whoever has one knows what to keep.
  if (!existsSync(ignored)) write(ignored, IGNORED, 'wx');
  return {
    files: [...others.map(({ path }) => path), packagePath],
    hasRaftSim: completed.hasRaftSim,
  };
}

/** Beside the sources; the package has them in the same place, outside of what is built. */
function templatesFolder(): string {
  const places = ['../../templates', '../../../../cli/templates'].map((place) =>
    fileURLToPath(new URL(place, import.meta.url)),
  );
  return places.find((place) => existsSync(place))!;
}

function filesIn(folder: string): readonly string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name).slice(folder.length + 1))
    .toSorted();
}

function write(path: string, text: string, flag: 'w' | 'wx'): void {
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text, { flag });
  } catch (error) {
    const found = describeSystemError(error);
    throw new RaftSimError('E_WRITE', {
      source: path,
      found,
      expected: 'a file that can be written',
    });
  }
}
