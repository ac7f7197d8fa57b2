/** Finds the files in stored/, and the code that each of them needs; see stored/README.md. */
import { cpSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { GO_ENVIRONMENT } from '../../lab/go/testing/go.ts';
import { installFrameworks } from '../http/programs.ts';
import { PACKAGE } from '../program.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { writeFiles } from '../write-files.ts';
import { runInFolder } from '../command-in-folder.ts';

export const CONFIG = 'raft-sim.config.ts';
export const STORED: string = resolve('test/compatibility/stored');

export const read = (path: string): string => readFileSync(resolve(STORED, path), 'utf8');
export const json = (path: string): unknown => JSON.parse(read(path));

/** The users' code, and what describes the stored files. raft-sim has written everything else. */
const NOT_WRITTEN = /\.(?:m?js|ts|go|sh)$|\/(?:go\.mod|go\.sum|package\.json|runs\.txt)$|^README/;

interface StoredFile {
  /** The path in stored/. */
  readonly name: string;
  readonly format: string | undefined;
  /** The file's JSON, or the first line of a trace. */
  readonly head: unknown;
}

/** Every file that raft-sim has written. */
export const FILES: readonly StoredFile[] = readdirSync(STORED, {
  recursive: true,
  encoding: 'utf8',
})
  .filter((name) => !NOT_WRITTEN.test(name) && statSync(join(STORED, name)).isFile())
  .toSorted()
  .map((name) => {
    const text = name.endsWith('.jsonl') ? read(name).split('\n')[0]! : read(name);
    const head = JSON.parse(text) as { readonly format?: string };
    const format = name.endsWith('.itf') ? 'itf' : head.format?.replace('raft-sim/', '');
    return { name, format, head };
  });

export const filesOf = (...formats: readonly string[]): readonly StoredFile[] =>
  FILES.filter(({ format = '' }) => formats.includes(format));

export const filesIn = (folder: string, ...formats: readonly string[]): readonly StoredFile[] =>
  filesOf(...formats).filter(({ name }) => dirname(name) === folder);

/** The folder in which the command ran that wrote `name`. */
export const projectOf = (name: string): string =>
  /^[^/]+(?:\/project\b|\/projects\/[^/]+)?/.exec(name)![0];

/** A project that matches a pattern also has the sources of the same project in that folder. */
const SHARED: readonly (readonly [RegExp, string])[] = [
  [/^58558b5f\/projects\/(?:pure|class|express|lab|go)$/, '01fc6386'],
  [/^05839f2f\/projects\/liveness$/, 'd3c11a21'],
  [/\/(?:clock|go|go-tests)$/, 'cd654d90'],
  [/\/disk$/, '0.8.0'],
  [/\/files$/, '0.7.0'],
];

function isSource(path: string): boolean {
  if (!statSync(path).isDirectory()) return NOT_WRITTEN.test(path);
  const names = basename(path) === 'regressions' ? [] : readdirSync(path);
  return names.some((name) => isSource(join(path, name)));
}

/**
 * Copies `project` with its sources, beside the projects that it may import, and installs `raft-sim` for it.
 * Returns the copy.
 */
export function copyProject(project: string): string {
  const root = writeFiles(temporaryFolder(), { 'package.json': { type: 'module' } });
  const copy = join(root, project);
  const others = join(STORED, project, 'projects');
  cpSync(join(STORED, project), copy, { recursive: true, filter: (path) => path !== others });
  cpSync(join(STORED, 'idle-raft.ts'), join(copy, 'idle-raft.ts'));
  const options = { recursive: true, force: false, filter: isSource };
  if (project.includes('/projects/'))
    cpSync(join(STORED, dirname(project)), dirname(copy), options);
  for (const [, release] of SHARED.filter(([pattern]) => pattern.test(project)))
    cpSync(join(STORED, release, 'projects', basename(project)), copy, options);
  mkdirSync(join(root, 'node_modules'));
  const install = (name: string, path: string): void =>
    symlinkSync(path, join(root, 'node_modules', name));
  install('raft-sim', PACKAGE);
  install('express', resolve('node_modules/express'));
  // The stored properties are written for version 4.
  install('fast-check', resolve('node_modules/fast-check-4'));
  if (basename(project) === 'koa') install('koa', join(installFrameworks(), 'node_modules/koa'));
  return copy;
}

/** The options that select the peer in `file`. The built-in peer and that of a configuration need none. */
export const peerOption = (file: string | undefined): string[] =>
  file === undefined || file === CONFIG ? [] : ['--peer', file];

interface Outcome {
  readonly code: number | null;
  readonly out: string;
  /** Both streams, without line breaks. */
  readonly text: string;
}

/** Runs the built program in `cwd`. */
export async function cli(
  cwd: string,
  words: string,
  ...more: readonly string[]
): Promise<Outcome> {
  const args = [...words.split(' '), ...more];
  const { code, out, err } = await runInFolder(args, { cwd, env: GO_ENVIRONMENT });
  return { code, out, text: `${out} ${err}`.replaceAll(/\s+/g, ' ') };
}
