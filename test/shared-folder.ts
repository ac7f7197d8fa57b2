/** Folders that are costly to prepare, and that several test files need. They are removed after the last file. */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const POLL_MS = 200;

/**
 * Returns the folder `name`. The first caller of a run fills it with `prepare`, and the other workers wait for that.
 * If `prepare` throws, so does every caller.
 */
export function sharedFolder(name: string, prepare: (folder: string) => void): string {
  const folder = join(process.env['TEST_SCRATCH']!, name);
  const outcome = `${folder}.outcome`;
  if (mkdirSync(folder, { recursive: true }) !== undefined) {
    let failure = '';
    try {
      prepare(folder);
    } catch (error) {
      failure = `Cannot prepare '${name}': ${String(error)}`;
    }
    writeFileSync(`${outcome}.partial`, failure);
    renameSync(`${outcome}.partial`, outcome);
  }
  while (!existsSync(outcome))
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, POLL_MS);
  const failure = readFileSync(outcome, 'utf8');
  if (failure !== '') throw new Error(failure);
  return folder;
}
