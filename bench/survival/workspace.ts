/** The working folder, in which each version of a subject is a user's project. */
import { spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { BUGS } from './bugs.ts';
import { REFACTORINGS } from './refactorings.ts';
import { sources, type Subject } from './subjects.ts';

/** The name that stands for no refactoring, and for no bug. */
export const NONE = 'none';

/** The most runs in which a bug is sought. */
const SEARCH_RUNS = 5000;
/** The runs that a version without a bug must pass. */
const PASSING_RUNS = 100;

export const regressionOf = (bug: string): string => `scenarios/regressions/${bug}.json`;

export class Workspace {
  readonly folder: string;
  private readonly build: string;

  /** Makes the projects in `folder` import the built package `build`. Both paths are absolute. */
  constructor(folder: string, build: string) {
    this.folder = folder;
    this.build = build;
    const link = join(folder, 'node_modules/raft-sim');
    mkdirSync(join(folder, 'node_modules'), { recursive: true });
    rmSync(link, { force: true });
    symlinkSync(build, link);
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }\n');
    writeFileSync(join(folder, 'api.js'), "export * from 'raft-sim/regression';\n");
  }

  /** Writes a version with the regressions that are saved of `saved`, and returns its folder. */
  project(subject: Subject, refactoring: string, bug: string, saved: readonly string[]): string {
    const folder = join(this.folder, subject, refactoring, bug);
    write(folder, subject, refactoring, bug);
    for (const name of saved)
      cpSync(join(this.origin(subject, name), 'scenarios'), join(folder, 'scenarios'), {
        recursive: true,
      });
    return folder;
  }

  /** Returns whether a campaign, without any regression, finds a violation in a version. */
  fails(subject: Subject, refactoring: string, bug: string): boolean {
    const folder = join(this.folder, 'campaigns', subject, refactoring, bug);
    write(folder, subject, refactoring, bug);
    return this.fuzz(folder, bug === NONE ? PASSING_RUNS : SEARCH_RUNS, '--no-shrink');
  }

  /** Finds a bug and saves its shrunk failure, unless that is done. Throws if either step fails. */
  save(subject: Subject, bug: string): void {
    const folder = this.origin(subject, bug);
    if (existsSync(join(folder, regressionOf(bug)))) return;
    console.error(`Finding ${subject}/${bug}`);
    write(folder, subject, NONE, bug);
    if (!this.fuzz(folder, SEARCH_RUNS)) throw new Error(`fuzz does not find the bug in ${folder}`);
    const files = readdirSync(join(folder, 'failures'));
    // `fuzz` does not shrink a failure of a class's trial run.
    if (!files.includes('.shrunk')) {
      const failure = files.find((file) => file.endsWith('.json'))!;
      this.command(folder, ['shrink', join('failures', failure)], [0]);
    }
    // `save` takes the newest failure, which is the shrunk one.
    this.command(folder, ['save', '--as', bug], [0]);
  }

  /** Returns whether a campaign finds a violation. Throws if it has no verdict. */
  private fuzz(folder: string, runs: number, ...options: string[]): boolean {
    const campaign = ['--scenario', 'adaptive-5', '--runs', String(runs), '--jobs', '1'];
    return this.command(folder, ['fuzz', ...campaign, ...options], [0, 1]) === 1;
  }

  private origin(subject: Subject, bug: string): string {
    return join(this.folder, 'saved', subject, bug);
  }

  private command(cwd: string, words: readonly string[], expected: readonly number[]): number {
    const line = [join(this.build, 'dist/cli/main.js'), ...words, '--peer', 'peer.ts'];
    const { status, stdout, stderr } = spawnSync(process.execPath, line, { cwd, encoding: 'utf8' });
    const log = join(cwd, `${words[0]}.log`);
    writeFileSync(log, stdout + stderr);
    if (status === null || !expected.includes(status))
      throw new Error(`${words[0]} ended with ${status}: see ${log}`);
    return status;
  }
}

function write(folder: string, subject: Subject, refactoring: string, bug: string): void {
  const patches = [BUGS[subject][bug] ?? {}, REFACTORINGS[refactoring] ?? {}];
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  for (const [file, text] of Object.entries(sources(subject, patches)))
    writeFileSync(join(folder, file), text);
}
