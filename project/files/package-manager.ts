/** The package manager of the user's project, which printed commands must name. */
import { existsSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { findUpwards, foldersUp } from '../../lib/node/find-upwards.ts';

/** How each runs an installed program, adds a development dependency and marks its projects. */
const MANAGERS = {
  npm: { exec: 'npx', add: 'npm install --save-dev', lockFile: 'package-lock.json' },
  pnpm: { exec: 'pnpm exec', add: 'pnpm add --save-dev', lockFile: 'pnpm-lock.yaml' },
  yarn: { exec: 'yarn run', add: 'yarn add --dev', lockFile: 'yarn.lock' },
} as const;

type Name = keyof typeof MANAGERS;
const NAMES = Object.keys(MANAGERS) as Name[];

export type PackageManager = { readonly name: Name } & (typeof MANAGERS)[Name];

/**
 * The manager that the nearest `packageManager` field or lock file names, at or above `directory`.
 * A new project has neither, and gets the one that started this process.
 */
export function packageManagerOf(directory = '.'): PackageManager {
  const agent = process.env['npm_config_user_agent'] ?? '';
  const name =
    foldersUp(directory).values().map(declaredIn).find(Boolean) ??
    NAMES.find((each) => agent.startsWith(`${each}/`)) ??
    'npm';
  return { name, ...MANAGERS[name] };
}

function declaredIn(directory: string): Name | undefined {
  const manifest = join(directory, 'package.json');
  const text = existsSync(manifest) ? readFileSync(manifest, 'utf8') : '';
  const [, field] = /"packageManager"\s*:\s*"(\w+)@/.exec(text) ?? [];
  return (
    NAMES.find((each) => each === field) ??
    NAMES.find((each) => existsSync(join(directory, MANAGERS[each].lockFile)))
  );
}

/** The words that start the installed raft-sim in `directory`. */
export function installedCommand(directory = '.'): string {
  const { name, exec } = packageManagerOf(directory);
  if (name !== 'npm') return `${exec} raft-sim`;
  // `--no` stops npx from downloading a package of the same name, and `--` stops it from taking
  // `--help` as its own option. PowerShell would swallow `--` on the way to npx.ps1.
  return `${process.platform === 'win32' ? 'npx.cmd' : 'npx'} --no -- raft-sim`;
}

/** Whether a package manager finds raft-sim from `directory`, because a project there has it. */
export function isInstalledAt(directory: string): boolean {
  return ['node_modules/.bin/raft-sim', '.pnp.cjs'].some((name) => findUpwards(directory, name));
}

/** Whether the user's shell finds raft-sim. What npx adds to the PATH lasts only for its command. */
export function isOnPath(): boolean {
  return (process.env['PATH'] ?? '')
    .split(delimiter)
    .some((each) => each !== '' && !each.includes('_npx') && existsSync(join(each, 'raft-sim')));
}
