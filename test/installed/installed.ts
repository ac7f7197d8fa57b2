/** Packs the package and installs it into a fresh folder, as a user would. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { PACKAGE } from '../program.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { IS_RELEASE } from '../tier.ts';

/** The folder of the tarball. All test files share it, and it is removed after the last. */
const PACKED = join(PACKAGE, 'packed');

/** A user's shell has these variables too. npm and Go need them behind a proxy with its own certificate. */
const OF_THE_MACHINE =
  /^(?:PATH|HOME|TMPDIR|NODE_EXTRA_CA_CERTS|SSL_CERT_(?:FILE|DIR)|GOPROXY|(?:HTTPS?|NO)_PROXY)$/i;

const OF_WINDOWS = /^(?:SystemRoot|ComSpec|PATHEXT|TE?MP|USERPROFILE|(?:LOCAL)?APPDATA)$/i;

/** Except for a release, npm does not ask the registry about a package that it has in its cache. */
const OF_NPM = IS_RELEASE ? {} : { npm_config_prefer_offline: 'true' };

/** A folder in which the package is installed. */
export class User {
  readonly folder: string;
  /** Variables to add or replace in each command. */
  readonly env: Record<string, string> = {};

  constructor(folder: string) {
    this.folder = folder;
  }

  /** Runs a shell command without the environment variables of the enclosing npm and Jest. */
  run(command: string, cwd = this.folder): SpawnSyncReturns<string> {
    const kept = Object.entries(process.env).filter(
      ([name]) => OF_THE_MACHINE.test(name) || OF_WINDOWS.test(name),
    );
    const env = { ...Object.fromEntries(kept), NO_COLOR: '1', ...OF_NPM, ...this.env };
    const maxBuffer = 64 * 1024 * 1024;
    return spawnSync(command, { cwd, env, shell: true, encoding: 'utf8', maxBuffer });
  }

  /** Runs a command and returns its stdout. Throws Error unless it exits with 0. */
  succeed(command: string, cwd?: string): string {
    const { status, stdout, stderr } = this.run(command, cwd);
    if (status !== 0) throw new Error(`${command} ended with ${status}:\n${stdout}${stderr}`);
    return stdout;
  }
}

/** Installs the package, and `others` from the registry, into a new folder. */
export async function newUser(...others: readonly string[]): Promise<User> {
  const user = new User(temporaryFolder());
  const packages = [await tarball(), ...others].join(' ');
  user.succeed(`npm install --prefer-offline --no-audit --no-fund ${packages}`);
  return user;
}

/** Packing builds the project in place, so the first caller packs and the others wait. */
export async function tarball(): Promise<string> {
  const done = join(PACKED, 'done');
  if (mkdirSync(PACKED, { recursive: true }) === undefined) {
    while (!existsSync(done)) await new Promise((elapsed) => setTimeout(elapsed, 200));
  } else {
    try {
      const scripts = process.env['PREBUILT'] === '1' ? '--ignore-scripts' : '';
      new User(resolve('.')).succeed(`npm pack ${scripts} --pack-destination ${PACKED}`);
    } finally {
      mkdirSync(done);
    }
  }
  return join(
    PACKED,
    readdirSync(PACKED).find((name) => name.endsWith('.tgz'))!,
  );
}
