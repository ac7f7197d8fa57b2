/** Packs the package and installs it into a fresh folder, as a user would. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { sharedFolder } from '../shared-folder.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { IS_RELEASE } from '../tier.ts';

/** A user's shell has these variables too. npm and Go need them behind a proxy with its own certificate. */
const OF_THE_MACHINE =
  /^(?:PATH|HOME|TMPDIR|NODE_EXTRA_CA_CERTS|SSL_CERT_(?:FILE|DIR)|GOPROXY|GOGC|(?:HTTPS?|NO)_PROXY)$/i;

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
export function newUser(...others: readonly string[]): User {
  const folder = temporaryFolder();
  if (others.length > 0) install(folder, others);
  else cpSync(plainInstallation(), folder, { recursive: true, verbatimSymlinks: true });
  return new User(folder);
}

/** The folder in which npm has installed only the package. All tests share it, so none may change it. */
export function plainInstallation(): string {
  return sharedFolder('installed', (folder) => install(folder, []));
}

function install(folder: string, others: readonly string[]): void {
  const packages = [tarball(), ...others].join(' ');
  new User(folder).succeed(`npm install --prefer-offline --no-audit --no-fund ${packages}`);
}

/** The path of the packed package. */
export function tarball(): string {
  const folder = sharedFolder('packed', (destination) => {
    const scripts = process.env['PREBUILT'] === '1' ? '--ignore-scripts' : '';
    new User(resolve('.')).succeed(`npm pack ${scripts} --pack-destination ${destination}`);
  });
  return join(folder, readdirSync(folder)[0]!);
}

/** Gives the properties that `init` has written to `folder` a fixed seed, and only a few runs. */
export function shortenProperties(folder: string): void {
  for (const name of readdirSync(folder).filter((each) => each.endsWith('.test.ts'))) {
    const text = readFileSync(join(folder, name), 'utf8');
    writeFileSync(join(folder, name), text.replaceAll(/numRuns: \d+/g, 'seed: 1, numRuns: 2'));
  }
}
