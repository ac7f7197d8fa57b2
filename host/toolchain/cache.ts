/**
 * The cache of compiled programs. A file is named `KEY-DIGEST.EXTENSION`, where DIGEST is that of its
 * content. So a damaged file is noticed, and a file that is in use is never overwritten with another.
 * Several processes may use the cache at once.
 */
import { createHash, randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { RaftSimError } from '../../lib/errors.ts';
import { describeSystemError } from '../../lib/node/system-errors.ts';
import { cacheFolder } from '../../lib/node/cache-folder.ts';

/** The least recently used programs are deleted beyond this size, unless used within a day. */
const MAX_BYTES = 512 << 20;
const DAY_MS = 86_400_000;

export function cacheDirectory(): string {
  return cacheFolder('go', homedir());
}

/** A digest of `parts`, such as everything from which a program is built. */
export function cacheKey(parts: Iterable<string | Uint8Array>): string {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(`${part.length}:`).update(part);
  return hash.digest('hex').slice(0, 16);
}

/** Returns the path of the intact program that was stored under `key`, or null. */
export function findCached(key: string): string | null {
  const cache = cacheDirectory();
  for (const name of fs.existsSync(cache) ? fs.readdirSync(cache) : []) {
    if (!name.startsWith(`${key}-`)) continue;
    const path = join(cache, name);
    try {
      if (!name.startsWith(`${key}-${cacheKey([fs.readFileSync(path)])}`)) continue;
      touch(path);
      return path;
    } catch {
      // Another process has deleted it.
    }
  }
  return null;
}

/** Stores an executable file, and returns its path. Throws RaftSimError E_WRITE if the cache cannot be written. */
export function storeCached(key: string, extension: string, content: Uint8Array): string {
  const path = join(cacheDirectory(), `${key}-${cacheKey([content])}${extension}`);
  const partial = join(cacheDirectory(), `partial-${randomUUID()}`);
  writing(path, () => {
    fs.mkdirSync(dirname(path), { recursive: true });
    fs.writeFileSync(partial, content, { mode: 0o755 });
    fs.renameSync(partial, path);
  });
  prune();
  return path;
}

/** Runs `action`, and reports its error as RaftSimError E_WRITE about the path `source`. */
export function writing<T>(source: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    const found = describeSystemError(error);
    throw new RaftSimError('E_WRITE', {
      source,
      found,
      expected: 'a directory for compiled programs',
      message: `cannot write ${source}: ${found}`,
      hint: 'Set XDG_CACHE_HOME to a directory that can be written.',
    });
  }
}

/** Marks a program as recently used. A read-only cache still works. */
function touch(path: string): void {
  try {
    fs.utimesSync(path, new Date(), new Date());
  } catch {}
}

/** Also deletes what a build left behind when its machine stopped. */
function prune(): void {
  const cache = cacheDirectory();
  const entries = fs.readdirSync(cache).flatMap((name) => {
    const status = fs.statSync(join(cache, name), { throwIfNoEntry: false });
    return status === undefined ? [] : [{ name, size: status.size, usedMs: status.mtimeMs }];
  });
  let bytes = 0;
  for (const { name, size, usedMs } of entries.toSorted((a, b) => b.usedMs - a.usedMs)) {
    bytes += size;
    // A campaign that is still running may start a program again.
    const isRecent = Date.now() - usedMs < DAY_MS && bytes <= 4 * MAX_BYTES;
    if (!isRecent && (bytes > MAX_BYTES || /^(?:build|partial)-/.test(name)))
      fs.rmSync(join(cache, name), { recursive: true, force: true });
  }
}
