/**
 * Chooses a bit to damage. A log can tell damage from a torn end only by a later record, so a byte
 * qualifies only if it was durable before another write began, which is durable and still whole.
 *
 * A file that was synced and then renamed has no torn end, so all of it may qualify. That excludes a
 * compacted log, whose name has been written to in place: its reader must expect a torn end.
 */
import type { Change } from './syscalls.ts';
import { Volume } from './volume.ts';

export interface DamagedByte {
  readonly path: string;
  readonly inode: number;
  readonly at: number;
  readonly mask: number;
}

/** The times of a write are readings of `Volume.clock`. */
interface Written {
  readonly at: number;
  readonly end: number;
  readonly began: number;
  readonly ended: number;
  synced: number;
  /** Whether it shows that the file goes on. Zeros do not. */
  readonly isEvidence: boolean;
}

/** A null in `journal` marks a crash or a failed call. Returns null if no byte qualifies. */
export function chooseDamage(
  journal: Iterable<Change | null>,
  bit: number,
  inRenamed = false,
): DamagedByte | null {
  const volume = new Volume();
  const writes = new Map<number, Written[]>();
  /** When each file was last renamed, and the names under which files were written. */
  const renamed = new Map<number, number>();
  const writtenInPlace = new Set<string>();
  const keep = (inode: number, stays: (write: Written) => boolean): void =>
    void writes.set(inode, writes.get(inode)?.filter(stays) ?? []);
  for (const change of journal) {
    if (change === null) {
      for (const inode of writes.keys()) keep(inode, ({ synced }) => synced < Infinity);
      continue;
    }
    const now = volume.clock;
    volume.apply(change);
    if (change.op === 'truncate') {
      keep(change.inode, ({ end }) => end <= change.size);
    } else if (change.op === 'rename') {
      for (const [path, file] of volume.files())
        if (path === change.to) renamed.set(file.number, now);
    } else if (change.op === 'sync') {
      for (const each of writes.get(change.inode) ?? [])
        if (each.ended < (change.began ?? now)) each.synced = Math.min(each.synced, now);
    } else if (change.op === 'write') {
      const { inode, at, bytes, began = now } = change;
      for (const [path, file] of volume.files())
        if (file.number === inode) writtenInPlace.add(path);
      const end = at + bytes.length;
      const isEvidence = bytes !== '\0'.repeat(bytes.length);
      keep(inode, (each) => each.end <= at || each.at >= end);
      writes.get(inode)!.push({ at, end, began, ended: now, synced: Infinity, isEvidence });
    }
  }
  const ranges = volume.files().flatMap(([path, { number: inode }]) => {
    const all = writes.get(inode) ?? [];
    const last = all.findLast(({ synced, isEvidence }) => synced < Infinity && isEvidence);
    const sealed = inRenamed && !writtenInPlace.has(path) ? (renamed.get(inode) ?? 0) : 0;
    return all
      .filter(({ synced }) => synced < Math.max(last?.began ?? 0, sealed))
      .map(({ at, end }) => ({ path, inode, at, end }));
  });
  let offset = (bit >> 3) % ranges.reduce((sum, { at, end }) => sum + end - at, 0);
  for (const { path, inode, at, end } of ranges) {
    if (at + offset < end) return { path, inode, at: at + offset, mask: 1 << (bit & 7) };
    offset -= end - at;
  }
  return null;
}
