/** A server's disk is one file. Each line holds a batch of writes and their checksum. */
import { access, constants, mkdir, open, realpath } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Durable, Effect, LogEntry } from 'raft-sim/raft';
import { continuesAfterChecksum, decode, encode, isIntact } from './encoding.ts';

export type Write = Extract<Effect, { type: 'saveHardState' | 'appendEntries' }>;

export interface Disk {
  /** The file had this content when it was opened. */
  readonly durable: Durable;
  /** This many bytes were cut off its end. */
  readonly tornBytes: number;
  /** Resolves once the writes are synced. Calls must not overlap. */
  append(writes: readonly Write[]): Promise<void>;
  close(): Promise<void>;
}

/** Opens or creates the file, and cuts off a torn end. Throws if an earlier line is damaged. */
export async function openDisk(path: string): Promise<Disk> {
  const file = await open(path, 'a+');
  const text = await file.readFile('latin1');
  const lines = text.split('\n').slice(0, -1);
  const durable = { term: 0, votedFor: 0, snapshot: null, entries: [] as LogEntry[] };
  let validBytes = 0;
  let validLines = 0;
  for (const line of lines) {
    if (!isIntact(line)) break;
    validLines += 1;
    validBytes += line.length + 1;
    for (const write of decode(line) as Write[]) {
      if (write.type === 'appendEntries')
        durable.entries.splice(write.after, Infinity, ...write.entries);
      else Object.assign(durable, { term: write.term, votedFor: write.votedFor });
    }
  }
  // Each line is synced before the next begins, so a crash can tear only the last.
  if (lines.slice(validLines).some(isIntact) || continuesAfterChecksum(text.slice(validBytes))) {
    await file.close();
    throw new Error(`line ${validLines + 1} of ${path} is damaged`);
  }
  await file.truncate(validBytes);
  // A killed process may have left lines that are only in the page cache.
  await file.sync();
  await syncDirectory(dirname(path));
  return {
    durable,
    tornBytes: text.length - validBytes,
    async append(writes) {
      await file.appendFile(`${encode(writes)}\n`);
      await file.sync();
    },
    close: () => file.close(),
  };
}

/**
 * Creates a directory durably. Another server may have just created a part of the path, so this syncs
 * every parent up to the first in which it could not have done so.
 */
export async function makeDirectory(path: string): Promise<void> {
  await mkdir(path, { recursive: true });
  for (let child = await realpath(path); dirname(child) !== child; child = dirname(child)) {
    try {
      await access(dirname(child), constants.R_OK | constants.W_OK);
    } catch {
      return;
    }
    await syncDirectory(dirname(child));
  }
}

/** The name of a new file is durable only once its directory is synced. */
async function syncDirectory(path: string): Promise<void> {
  const directory = await open(path);
  await directory.sync();
  await directory.close();
}
