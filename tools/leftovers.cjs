/**
 * Finds what a run of the tests has left in the checkout, including files that Git ignores.
 *
 * This is CommonJS so that both Node and Jest load it without transpiling.
 */
const { lstatSync, readdirSync } = require('node:fs');
const { posix } = require('node:path');

/** @typedef {ReadonlyMap<string, number>} Listing The time of each path's last change, in ms. */

/** Caches and builds go to these folders, and are meant to stay. */
const KEPT = /(?:^|\/)node_modules$|^(?:\.git|dist|examples\/raft-rs\/target)$/;

/**
 * Lists the files and folders below `root`.
 *
 * @param {string} root
 * @returns {Listing}
 */
function listCheckout(root) {
  const listing = new Map();
  const folders = ['.'];
  for (const folder of folders) {
    for (const name of readdirSync(posix.join(root, folder))) {
      const path = posix.join(folder, name);
      if (KEPT.test(path)) continue;
      const stats = lstatSync(posix.join(root, path));
      listing.set(path, stats.mtimeMs);
      if (stats.isDirectory()) folders.push(path);
    }
  }
  return listing;
}

/**
 * Returns the new paths, and the saved failures that were written again. Other changed files do not
 * count, because a developer may edit them during the run.
 *
 * @param {Listing} before
 * @param {Listing} after
 * @returns {string[]}
 */
function leftSince(before, after) {
  return [...after.keys()].filter((path) =>
    path.startsWith('failures/') ? before.get(path) !== after.get(path) : !before.has(path),
  );
}

module.exports = { leftSince, listCheckout };
