/** The package as users get it: packed, and installed into a folder of its own. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { PACKAGE } from '../program.ts';
import { temporaryFolder } from '../temporary-folder.ts';

/** Shared by all suites of a run of the tests, and removed after it. */
const PACKED = join(PACKAGE, 'packed');

/** A folder in which the package is installed. */
export class User {
  readonly folder: string;

  constructor(folder: string) {
    this.folder = folder;
  }

  /** Runs a command as a user's shell does: without the settings of the npm and the Jest that run this. */
  run(command: string, cwd = this.folder): SpawnSyncReturns<string> {
    const { PATH, HOME, TMPDIR } = process.env;
    const env = { PATH, HOME, TMPDIR, NO_COLOR: '1' };
    const maxBuffer = 64 * 1024 * 1024;
    return spawnSync(command, { cwd, env, shell: true, encoding: 'utf8', maxBuffer });
  }

  /** The output of a command that must end with 0. */
  succeed(command: string, cwd?: string): string {
    const { status, stdout, stderr } = this.run(command, cwd);
    if (status !== 0) throw new Error(`${command} ended with ${status}:\n${stdout}${stderr}`);
    return stdout;
  }
}

/** A new folder with the package, beside `others` from the registry. */
export async function newUser(...others: readonly string[]): Promise<User> {
  const user = new User(temporaryFolder());
  const packages = [await tarball(), ...others].join(' ');
  user.succeed(`npm install --prefer-offline --no-audit --no-fund ${packages}`);
  return user;
}

/** Packing builds the project in place, so only the suite that comes first may do it. */
async function tarball(): Promise<string> {
  const done = join(PACKED, 'done');
  if (mkdirSync(PACKED, { recursive: true }) === undefined) {
    while (!existsSync(done)) await new Promise((elapsed) => setTimeout(elapsed, 200));
  } else {
    try {
      new User(resolve('.')).succeed(`npm pack --pack-destination ${PACKED}`);
    } finally {
      mkdirSync(done);
    }
  }
  return join(
    PACKED,
    readdirSync(PACKED).find((name) => name.endsWith('.tgz'))!,
  );
}
