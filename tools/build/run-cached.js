/** `npm run raft-sim`: runs the command line from the cached build, building it first if needed. */
import { utimes } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { currentBuild } from './cache.js';

/** The exit code for a failure of raft-sim itself. Node's default, 1, would mean a violation. */
const INTERNAL_ERROR = 70;
/** The exit code that makes `git bisect run` skip a commit that does not build. */
const SKIP_COMMIT = 125;

const root = resolve(import.meta.dirname, '../..');

/**
 * Builds in a child process, which keeps the TypeScript loader out of this one.
 *
 * @returns {Promise<string>} The directory of the build.
 */
async function build() {
  const { spawnSync } = await import('node:child_process');
  const args = ['--import', 'tsx', 'tools/build/main.ts', 'checkout'];
  const { status, stdout } = spawnSync(process.execPath, args, {
    cwd: root,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  if (status === 0) return stdout.trim();
  console.error('raft-sim: the checkout does not build. If a package is missing, run npm ci.');
  return process.exit(process.argv[2] === 'bisect' ? SKIP_COMMIT : INTERNAL_ERROR);
}

const directory = currentBuild(root) ?? (await build());
// Mark the build as used, because unused builds are deleted. A read-only checkout deletes none.
utimes(directory, new Date(), new Date(), () => {});
process.setSourceMapsEnabled(true);
await import(pathToFileURL(join(directory, 'cli/main.js')).href);
