/**
 * Recognises solutions of the 6.824 lab. Every command that is given no peer asks about the
 * current folder, so this needs neither Go nor the lab's code.
 */
import { readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { findUpwards } from '../../lib/node/find-upwards.ts';
import { namesIn } from '../../project/config/find-config.ts';

export interface LabPackage {
  /** The folder of a Go package or the file of a TypeScript solution, relative to the current folder. */
  readonly path: string;
  readonly hasRaft: boolean;
  readonly hasTests: boolean;
}

/** Every package that a student writes for Raft or a service imports the course's network or its tester. */
const COURSE_IMPORT = /^\s*(?:import\s+)?(?:[\w.]+\s+)?"(?:[^"\n]*\/)?(?:labrpc|tester1|kvtest1)"/m;

/** Returns the package in `path`, or null unless it is one of the lab with a Raft or tests. */
export function labPackageIn(path: string): LabPackage | null {
  const files = namesIn(path).filter((name) => /^[^._].*\.go$/.test(name));
  const texts = files.map((name) => readIfFile(join(path, name)));
  const hasRaft = texts.some((text) => /^func Make\(/m.test(text));
  const hasTests = files.some((name) => name.endsWith('_test.go'));
  const isOfLab = (hasRaft || hasTests) && texts.some((text) => COURSE_IMPORT.test(text));
  // Reports and stored files name the package by this path, which says more than a dot.
  const shown = relative('.', path) || `../${basename(resolve())}`;
  return isOfLab ? { path: shown, hasRaft, hasTests } : null;
}

/** Lists the solutions in the current folder, just below it and in a `src` there, and those of the course's checkout that holds it. */
export function labPackagesNearby(): readonly LabPackage[] {
  const network = findUpwards('.', 'labrpc/labrpc.go') ?? findUpwards('.', 'src/labrpc/labrpc.go');
  const module = findUpwards('.', 'go.mod');
  // Since 2025, some packages lie within others.
  const course = network === null ? [] : entriesOf(dirname(dirname(network)));
  const near = ['.', ...entriesOf('.')].flatMap((path) => [path, ...entriesOf(join(path, 'src'))]);
  const siblings = module === null ? [] : entriesOf(dirname(module));
  const folders = [...near, ...siblings, ...course, ...course.flatMap(entriesOf)];
  return [
    ...[...new Set(folders.map((path) => resolve(path)))].flatMap(
      (path) => labPackageIn(path) ?? [],
    ),
    ...near
      .flatMap(entriesOf)
      .flatMap((path) => (isLabScript(path) ? { path, hasRaft: true, hasTests: false } : [])),
  ];
}

/** Whether `path` is a module that imports the lab's types and defines a server. */
function isLabScript(path: string): boolean {
  const text = /(?<!\.(?:test|spec|d))\.[cm]?[jt]s$/.test(path) ? readIfFile(path) : '';
  return /['"]raft-sim\/lab['"]/.test(text) && /^\s*(?:public )?getState\b.*(?:\{|=>)/m.test(text);
}

function entriesOf(folder: string): readonly string[] {
  return namesIn(folder).map((name) => join(folder, name));
}

function readIfFile(path: string): string {
  try {
    return statSync(path).isFile() ? readFileSync(path, 'utf8') : '';
  } catch {
    // If the other files make this a package of the lab, its build reports the error.
    return '';
  }
}
