/** Builds the working tree and other git revisions, so that benchmarks can compare them. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';

export const ROOT = resolve(import.meta.dirname, '..');

/** Outside the clone, where tests, linters and the other tree's imports cannot find each other. */
const CACHE = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'raft-sim-bench');

/** A source tree with its dependencies installed and its package built. */
export interface Build {
  readonly name: string;
  readonly directory: string;
}

function run(directory: string, program: string, ...args: string[]): void {
  execFileSync(program, args, { cwd: directory, stdio: 'inherit' });
}

let workingTree: Build | undefined;

/** Builds the working tree, once per process. */
export function buildWorkingTree(): Build {
  if (workingTree === undefined) run(ROOT, 'npm', 'run', '-s', 'build');
  return (workingTree ??= { name: 'working tree', directory: ROOT });
}

/**
 * Builds a revision with its own dependencies, and keeps the result for the next call. Throws Error if
 * git does not know the revision or it does not build.
 */
export function buildRevision(revision: string): Build {
  const args = ['rev-parse', '--verify', '--end-of-options', `${revision}^{commit}`];
  const { status, stdout } = spawnSync('git', args, { cwd: ROOT, encoding: 'utf8' });
  if (status !== 0) throw new Error(`git knows no revision '${revision}'`);
  const commit = stdout.trim();
  const directory = join(CACHE, commit);
  const marker = join(directory, '.built');
  if (!existsSync(marker)) {
    console.error(`Building ${revision} in ${directory}`);
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(directory, { recursive: true });
    run(ROOT, 'git', 'archive', '--output', join(directory, 'source.tar'), commit);
    run(directory, 'tar', '-xf', 'source.tar');
    run(directory, 'npm', 'ci', '--silent');
    run(directory, 'npm', 'run', '-s', 'build');
    writeFileSync(marker, '');
  }
  return { name: revision, directory };
}
