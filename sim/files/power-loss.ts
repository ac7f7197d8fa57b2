/**
 * Draws the outcome of a power loss, applies it to a volume, and simplifies it for the shrinker.
 *
 * A power loss may tear the first write that it loses:
 *
 * - An append to a file that is not empty can end at any byte. The missing part may read as zeros.
 * - Any other write tears only between sectors of 512 bytes. A header that fits in one sector is therefore
 *   written atomically.
 * - If a write overwrites several sectors, they reach the disk in any order. If it holds both a header and
 *   a record, the header may survive while the record is lost.
 * - With the option `diskDamage`, appended sectors reach the disk in any order too, which leaves holes of
 *   zeros.
 *
 * In two respects the model is harsher than ext4 with its default settings. ext4 writes a file's data
 * before it renames the file. It also tears an append only between blocks, and without leaving zeros.
 */
import { another, below } from '../random/choose.ts';
import type { FileLoss, PowerLoss } from './syscalls.ts';
import { SECTOR } from './contents.ts';
import type { File, Volume } from './volume.ts';

/**
 * Which unsynced sectors of a file reach the disk in any order. With `overwritten`, the file grows only
 * as far as its new data is complete.
 */
export type Reordering = 'overwritten' | 'all';

type Range = readonly [start: number, end: number];

/**
 * Draws an outcome from a 32-bit word, without changing the volume. Any prefix of the names and of
 * each file can survive, but the outcomes that most often break storage code are the most likely.
 */
export function drawPowerLoss(volume: Volume, word: number, reordering: Reordering): PowerLoss {
  const draw = (count: number): number => below((word = another(word)), count);
  const style = (['everything', 'data', 'tear', 'any'] as const)[draw(4)]!;
  const pending = volume.unsyncedNames.length;
  const names = style === 'everything' ? pending : style === 'any' ? draw(pending + 1) : 0;
  const files: FileLoss[] = [];
  for (const [path, file] of volume.files(names)) {
    const { unsynced } = file;
    const stale = style === 'everything' ? [] : drawStale(file, reordering, draw);
    if (stale.length > 0) {
      files.push({ path, lost: 0, stale });
      continue;
    }
    const count = unsynced.length;
    const lost = style === 'any' ? draw(count + 1) : style === 'tear' ? Math.min(1, count) : count;
    const first = unsynced[count - lost];
    if (first === undefined) continue;
    const tears = first.op === 'write' && (style === 'tear' || (style === 'any' && draw(2) === 0));
    const keptBytes = tears ? draw(first.bytes.length) : 0;
    const zeros = tears && draw(3) === 0;
    files.push({ path, lost, ...(keptBytes > 0 && { keptBytes }), ...(zeros && { zeros }) });
  }
  return outcome(names, files);
}

/** Draws the ranges of a file that later ones overtake. An empty list leaves its writes in order. */
function drawStale(
  { unsynced, durable, current }: File,
  reordering: Reordering,
  draw: (count: number) => number,
): Range[] {
  const dirty = new Set<number>();
  let { size } = durable;
  let overwrites = false;
  let end = size;
  for (const change of unsynced) {
    if (change.op === 'truncate') {
      dirty.clear();
      end = size = change.size;
      continue;
    }
    const { at, bytes } = change;
    overwrites ||= at < end;
    end = Math.max(end, at + bytes.length);
    for (let start = at - (at % SECTOR); start < at + bytes.length; start += SECTOR)
      dirty.add(start);
  }
  if (dirty.size === 0 || (!overwrites && reordering !== 'all') || draw(3) === 0) return [];
  // Other sizes of earlier records would move the end of a sector to any byte of an append.
  if (!overwrites && size > 0 && draw(2) === 0) return [[size, size + 1 + draw(end - size)]];
  const starts = [...dirty].filter(() => draw(2) === 0);
  if (starts.length === dirty.size) return [];
  return starts.map((start) => [
    start,
    reordering === 'all' || start + SECTOR <= size ? start + SECTOR : current.size,
  ]);
}

function outcome(names: number, files: readonly FileLoss[]): PowerLoss {
  return { ...(names > 0 && { names }), ...(files.length > 0 && { files }) };
}

const fewer = (count: number): number[] =>
  [...new Set([0, 1, count >> 1, count - 1])].filter((each) => each >= 0 && each < count);

/** Lists simpler outcomes, the simplest first. Taking one again and again always ends at `{}`. */
export function simplerPowerLosses({ names = 0, files = [] }: PowerLoss): PowerLoss[] {
  const simpler = fewer(names).map((count) => outcome(count, files));
  for (const file of files) {
    const { path, lost, keptBytes = 0, zeros = false, stale = [] } = file;
    const variants = [
      ...(stale.length > 0 ? [[], [{ path, lost: 1 }]] : []),
      ...(stale.length > 1 ? stale.map((range) => [{ ...file, stale: [range] }]) : []),
      ...fewer(lost).map((count) => (count === 0 ? [] : [{ ...file, lost: count }])),
      ...(keptBytes > 0 ? [[{ path, lost, ...(zeros && { zeros }) }]] : []),
      ...(zeros ? [[{ path, lost, ...(keptBytes > 0 && { keptBytes }) }]] : []),
    ];
    for (const variant of variants) {
      const replaced = files.flatMap((each) => (each === file ? variant : [each]));
      simpler.push(outcome(names, replaced));
    }
  }
  return files.length + Math.min(1, names) > 1 ? [{}, ...simpler] : simpler;
}
