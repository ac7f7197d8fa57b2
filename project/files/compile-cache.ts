/** Node's cache of compiled modules. */
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import Module from 'node:module';
import { isAbsolute, join } from 'node:path';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { cacheFolder } from '../../lib/node/cache-folder.ts';

/** Deno lacks this function, and a test there starts the command line to complete a report. */
const { enableCompileCache } = Module as { enableCompileCache?: (directory: string) => unknown };

const KEY = 'raft-sim compile cache';

/** Node never removes an entry, and each command adds some for the temporary bundles of the user's code. */
const MAX_ENTRIES = 1_500;

/** Enables the cache for the command line and its workers, if the user has a cache directory. */
export function startCompileCache(): void {
  const directory = cacheFolder('node', process.env['HOME'] ?? '');
  if (enableCompileCache === undefined || !isAbsolute(directory)) return;
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    const entries = readdirSync(directory).flatMap((version) =>
      readdirSync(join(directory, version)),
    );
    if (entries.length > MAX_ENTRIES) rmSync(directory, { recursive: true });
  } catch {
    // Without the cache, the command only starts more slowly.
    return;
  }
  setEnvironmentData(KEY, directory);
  joinCompileCache();
}

/** Uses the cache in this thread, if the main thread has enabled it. */
export function joinCompileCache(): void {
  const directory = getEnvironmentData(KEY);
  if (typeof directory === 'string') enableCompileCache?.(directory);
}
