/** Describes the files of a hosted class for the debuggers. */
import type { StoredFiles } from '../contract/peer.ts';

/** For example `{ '/raft.wal': '120 bytes, 40 unsynced' }`. */
export function describeFiles(files: StoredFiles | null): Record<string, string> {
  const described: Record<string, string> = {};
  for (const { path, size, unsyncedBytes } of files?.list() ?? []) {
    const unsynced = unsyncedBytes === 0 ? '' : `, ${unsyncedBytes} unsynced`;
    described[path] = `${size} ${size === 1 ? 'byte' : 'bytes'}${unsynced}`;
  }
  return described;
}
