/** Makes the cached build that `npm run raft-sim` runs. See cache.js for how it is found. */
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join, relative } from 'node:path';
import type { Plugin } from 'rolldown';
import { bundle } from './bundle.ts';
import { buildDirectory, CACHE, INPUT_LIST } from './cache.js';
import { moduleIndex } from './module-index.ts';

/** Files that affect the build although no source imports them. */
const SETTINGS = ['package.json', 'tsconfig.source.json', 'node_modules/rolldown/package.json'];

/** An outdated build stays this long, because a running campaign may still load from it. */
const KEEP_MS = 7 * 24 * 3_600_000;

/** Builds the checkout at `root` and returns the directory. Processes may call it concurrently. */
export async function buildCheckout(root: string): Promise<string> {
  const cache = join(root, CACHE);
  mkdirSync(cache, { recursive: true });
  removeUnused(cache);

  // The digest covers the very text that was compiled, even if a file is saved meanwhile.
  const contents = new Map<string, string>();
  const read = (path: string): string => {
    if (!contents.has(path)) contents.set(path, readFileSync(join(root, path), 'utf8'));
    return contents.get(path)!;
  };
  const recorder: Plugin = {
    name: 'record-inputs',
    load: (id) => (id.startsWith('\0') ? null : read(relative(root, id))),
  };
  const scripts = readdirSync(join(root, 'tools/build')).map((name) => `tools/build/${name}`);
  for (const path of [...SETTINGS, ...scripts]) read(path);

  const draft = mkdtempSync(join(cache, 'draft-'));
  try {
    await bundle({
      root,
      directory: draft,
      form: 'checkout',
      plugins: [moduleIndex(root), recorder],
    });
    writeFileSync(join(draft, 'package.json'), '{ "type": "module" }\n');
    const inputs = [...contents.keys()].toSorted();
    writeFileSync(join(draft, 'inputs'), inputs.join('\n'));
    renameSync(join(draft, 'inputs'), join(root, INPUT_LIST));
    const directory = buildDirectory(root, inputs, read);
    publish(draft, directory);
    return directory;
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}

/** A rename is atomic, so no process sees half a build. */
function publish(draft: string, directory: string): void {
  // A temporary directory is private, but any user who can read the checkout must be able to run it.
  chmodSync(draft, 0o755);
  try {
    renameSync(draft, directory);
  } catch (error) {
    // Another process has built the same sources first.
    if (!existsSync(directory)) throw error;
  }
}

function removeUnused(cache: string): void {
  for (const name of readdirSync(cache)) {
    const stats = statSync(join(cache, name), { throwIfNoEntry: false });
    if (stats !== undefined && Date.now() - stats.mtimeMs > KEEP_MS) {
      rmSync(join(cache, name), { recursive: true, force: true });
    }
  }
}
