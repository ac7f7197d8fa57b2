/**
 * Finds the cached build of a checkout. A build is named after the digest of the files that it was
 * made from, so after any edit the lookup misses. Modification times play no role.
 *
 * This is JavaScript because it runs before any loader.
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The directory of all builds, relative to the checkout. */
export const CACHE = 'node_modules/.cache/raft-sim';

/** The input files of the latest build, one per line. A new input needs an edit to an old one. */
export const INPUT_LIST = `${CACHE}/inputs.txt`;

/**
 * The directory of the build that is made from these files.
 *
 * @param {string} root The checkout. Builds contain its path.
 * @param {readonly string[]} inputs Paths relative to `root`.
 * @param {(path: string) => string} read Returns the contents of an input.
 * @returns {string}
 */
export function buildDirectory(root, inputs, read) {
  const hash = createHash('sha1').update(root);
  for (const path of inputs) hash.update(`\0${path}\0${read(path)}`);
  return join(root, CACHE, hash.digest('hex').slice(0, 20));
}

/**
 * The directory of the build that matches the sources, or null if there is none.
 *
 * @param {string} root
 * @returns {string | null}
 */
export function currentBuild(root) {
  const read = (/** @type {string} */ path) => readFileSync(`${root}/${path}`, 'utf8');
  try {
    const directory = buildDirectory(root, read(INPUT_LIST).split('\n'), read);
    return existsSync(directory) ? directory : null;
  } catch (error) {
    // Nothing has been built yet, or an input was deleted.
    if (/** @type {NodeJS.ErrnoException} */ (error).code === 'ENOENT') return null;
    throw error;
  }
}
