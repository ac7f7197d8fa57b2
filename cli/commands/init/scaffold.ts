/**
 * Writes the files of a new project and completes its package.json. The files come from
 * cli/templates, where they are type-checked and formatted like any other source.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import { describeValue, RaftSimError, describeSystemError } from '../../../lib/errors.ts';

/** `pure`: a peer of pure functions. `lab`: a class in the style of MIT's 6.824 lab. */
export const TEMPLATES = ['pure', 'lab'] as const;
export type Template = (typeof TEMPLATES)[number];

export interface Scaffold {
  /** The paths of the new files. */
  readonly written: readonly string[];
  /** The keys changed in an existing package.json, such as `scripts.test`. */
  readonly updatedKeys: readonly string[];
  /** Whether package.json lists raft-sim as a dependency. */
  readonly dependsOnRaftSim: boolean;
}

/** This is not a template file, because npm omits `.gitignore` from packages. */
const GITIGNORE = 'node_modules/\nfailures/\nresults/\n';

/**
 * Writes the template into `directory`. It replaces no file, and keeps the module type of an
 * existing project: a CommonJS project gets `.mts` files.
 *
 * Throws RaftSimError before it writes anything: E_USAGE for a conflicting file or script, E_SYNTAX
 * or E_SCHEMA for an invalid package.json. Throws E_WRITE if a file cannot be written.
 */
export function writeScaffold(template: Template, directory: string): Scaffold {
  const manifestPath = join(directory, 'package.json');
  const oldText = existsSync(manifestPath) ? readFileSync(manifestPath, 'utf8') : null;
  const old = oldText === null ? null : parseManifest(oldText, manifestPath);
  const isModule = usesModules(directory, old);
  const files = readTemplate(template, isModule).map(({ name, text }) => {
    return { path: join(directory, name), text };
  });
  const { manifest, changed, conflicts } = completeManifest(old, template, isModule);
  const taken = [
    ...files.map(({ path }) => path).filter((path) => existsSync(path)),
    ...conflicts.map((key) => `${manifestPath} (${key})`),
  ];
  if (taken.length > 0) {
    throw new RaftSimError('E_USAGE', {
      source: 'init',
      found: taken.join(', '),
      expected: 'a folder without them',
      message: `init would overwrite ${taken.join(', ')}`,
      hint: 'Nothing was written. Move them, or choose another folder with --directory.',
    });
  }
  const indent = /^[ \t]+(?=")/m.exec(oldText ?? '')?.[0] ?? '  ';
  const manifestText = `${JSON.stringify(manifest, null, indent)}\n`;
  if (old === null) files.push({ path: manifestPath, text: manifestText });
  const gitignore = join(directory, '.gitignore');
  if (!existsSync(gitignore)) files.push({ path: gitignore, text: GITIGNORE });
  for (const { path, text } of files) write(path, text, 'wx');
  if (old !== null && changed.length > 0) write(manifestPath, manifestText, 'w');
  return {
    written: files.map(({ path }) => path),
    updatedKeys: old === null ? [] : changed,
    dependsOnRaftSim: raftSimDependency(manifest) !== undefined,
  };
}

/** The root of the running copy of raft-sim: a checkout or an installed package. */
export function libraryRoot(): string {
  return ['../../../', '../../../../']
    .map((up) => resolve(fileURLToPath(new URL(up, import.meta.url))))
    .find((root) => existsSync(join(root, 'cli/templates')))!;
}

function readTemplate(template: Template, isModule: boolean): { name: string; text: string }[] {
  return [template, 'common'].flatMap((folderName) => {
    const folder = join(libraryRoot(), 'cli/templates', folderName);
    return readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => join(parentPath, name).slice(folder.length + 1))
      .toSorted()
      .map((name) => {
        const text = readFileSync(join(folder, name), 'utf8');
        if (isModule) return { name, text };
        return {
          name: name.replace(/\.ts$/, '.mts'),
          text: text.replaceAll("'./raft.ts'", "'./raft.mts'"),
        };
      });
  });
}

/** Whether the project consists of ES modules. Only a project without sources is made one. */
function usesModules(directory: string, manifest: Manifest | null): boolean {
  if (manifest?.type !== undefined) return manifest.type === 'module';
  if (!hasSources(directory)) return true;
  if (manifest !== null) return false;
  // The new package.json will hide the enclosing one, so it must repeat that one's type.
  return readManifest(findUpwards(directory, 'package.json'))?.type === 'module';
}

/**
 * Whether a file below `directory` may depend on the module type. Scripts may lack an extension.
 */
function hasSources(directory: string): boolean {
  if (!existsSync(directory)) return false;
  try {
    return readdirSync(directory, { withFileTypes: true }).some((entry) => {
      const { name } = entry;
      if (name === 'node_modules' || name === '.git') return false;
      if (entry.isDirectory()) return hasSources(join(directory, name));
      return /\.[jt]sx?$|^[^.A-Z]+$/.test(name);
    });
  } catch {
    // A folder that cannot be listed may hold sources.
    return true;
  }
}

/** The nearest existing `name` in `directory` or above it; null if there is none. */
export function findUpwards(directory: string, name: string): string | null {
  for (let here = resolve(directory); ; here = dirname(here)) {
    if (existsSync(join(here, name))) return join(here, name);
    if (dirname(here) === here) return null;
  }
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
      message: `cannot write ${path}: ${found}`,
    });
  }
}

const table = z.record(z.string(), z.string()).optional();
const MANIFEST = z.looseObject({
  type: z.string().optional(),
  scripts: table,
  dependencies: table,
  devDependencies: table,
});
type Manifest = z.infer<typeof MANIFEST>;

const SCRIPTS = { 'raft-sim': 'raft-sim', typecheck: 'tsc', test: 'node run-tests.mjs' };
const SIMULATE = { pure: 'raft-sim fuzz --seeds 1..5000', lab: 'raft-sim lab --seeds 1..100' };
const DEV_DEPENDENCIES = { '@types/node': '^24.0.0', tsx: '^4.20.0', typescript: '^7.0.0' };

/** The test script that `npm init` writes. It may be replaced. */
const PLACEHOLDER_TEST = 'echo "Error: no test specified" && exit 1';

/** Adds what the template needs. `changed` and `conflicts` are keys such as `scripts.test`. */
function completeManifest(
  old: Manifest | null,
  template: Template,
  isModule: boolean,
): { manifest: Manifest; changed: string[]; conflicts: string[] } {
  const manifest: Manifest = old === null ? { private: true } : { ...old };
  const changed: string[] = [];
  const conflicts: string[] = [];
  if (isModule && manifest.type === undefined) {
    manifest.type = 'module';
    changed.push('type');
  }
  for (const [name, script] of Object.entries({ ...SCRIPTS, simulate: SIMULATE[template] })) {
    const existing = manifest.scripts?.[name];
    if (existing === script) continue;
    const isFree = existing === undefined || existing === PLACEHOLDER_TEST;
    (isFree ? changed : conflicts).push(`scripts.${name}`);
    manifest.scripts = { ...manifest.scripts, [name]: script };
  }
  for (const [name, range] of Object.entries(DEV_DEPENDENCIES)) {
    if (name in { ...manifest.dependencies, ...manifest.devDependencies }) continue;
    manifest.devDependencies = { ...manifest.devDependencies, [name]: range };
    changed.push(`devDependencies.${name}`);
  }
  return { manifest, changed, conflicts };
}

/** Where a project gets raft-sim from: a version range, a URL or `file:PATH`. */
export function raftSimDependency(manifest: Manifest | null): string | undefined {
  return manifest?.dependencies?.['raft-sim'] ?? manifest?.devDependencies?.['raft-sim'];
}

/** Reads the package.json of another project. Returns null if it is missing or invalid. */
export function readManifest(path: string | null): Manifest | null {
  try {
    return path === null ? null : parseManifest(readFileSync(path, 'utf8'), path);
  } catch {
    return null;
  }
}

function parseManifest(text: string, source: string): Manifest {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw new RaftSimError('E_SYNTAX', { source, found: 'no JSON', expected: 'a package.json' });
  }
  const { error } = MANIFEST.safeParse(value);
  // Return the original: the parsed copy has its keys in another order.
  if (error === undefined) return value as Manifest;
  throw new RaftSimError('E_SCHEMA', {
    source,
    path: error.issues[0]!.path.join('.'),
    found: describeValue(value),
    expected: 'a package.json',
  });
}
