/** Overlapping and failing calls, reordered sectors and damage, on one file. */
import { expect, test } from '@jest/globals';
import { chooseDamage } from './damage.ts';
import { OpenFiles } from './open-files.ts';
import { drawPowerLoss } from './power-loss.ts';
import { OPEN } from './syscalls.ts';
import { Volume } from './volume.ts';

/** A file that has `synced` durably. */
function fileWith(synced: string) {
  const files = new OpenFiles(new Volume());
  const journal = [];
  const call = (each, ...rest) => journal.push(...files.call({ fd: 3, ...each }, ...rest).changes);
  const write = (bytes, position = null, ...rest) =>
    call({ op: 'write', bytes, position }, ...rest);
  const sync = (...rest) => call({ op: 'fsync' }, ...rest);
  call({ op: 'open', path: '/f', flags: OPEN.O_RDWR | OPEN.O_CREAT });
  write(synced);
  sync();
  /** Each run of equal bytes is shown as one. */
  const outcomes = (reordering) =>
    new Set(
      Array.from({ length: 300 }, (_, word) => {
        const volume = new Volume(journal);
        volume.apply({ op: 'power', loss: drawPowerLoss(volume, word, reordering) });
        return volume
          .list()[0]
          .contents()
          .replaceAll(/(.)\1*/g, '$1')
          .replaceAll('\0', '_');
      }),
    );
  const damaged = (inRenamed) => [
    ...new Set([0, 8, 16, 24, 32].map((bit) => chooseDamage(journal, bit, inRenamed)?.at)),
  ];
  return { volume: files.volume, call, write, sync, outcomes, damaged };
}

test('a sync covers only the writes and names from before it began', () => {
  const { volume, call, write, sync, outcomes } = fileWith('a');
  call({ op: 'open', path: '/', flags: 0 });
  write('b');
  const began = volume.clock;
  write('c');
  call({ op: 'mkdir', path: '/d' });
  sync(began);
  call({ op: 'fsync', fd: 4 }, began);
  expect(outcomes('none')).toEqual(new Set(['ab', 'ab_', 'abc']));
  expect(volume.unsyncedNames).toHaveLength(1);
});

test('overwritten sectors survive in any order, except in stored runs', () => {
  const { write, outcomes } = fileWith('a'.repeat(1_024));
  write('b'.repeat(1_024), 0);
  expect(outcomes('overwritten')).toEqual(new Set(['a', 'b', 'ab', 'ba']));
  expect(outcomes('none')).not.toContain('ab');
});

test('an append has holes only if all sectors are reordered', () => {
  const { write, outcomes } = fileWith('a');
  write('b'.repeat(1_024));
  expect([outcomes('all').has('a_b'), outcomes('overwritten').has('a_b')]).toEqual([true, false]);
});

test('a failed write stores a prefix, and no retry restores what a failed sync has discarded', () => {
  const { write, sync, outcomes } = fileWith('a');
  write('bc', null, undefined, { code: 'ENOSPC', keptPercent: 50 });
  sync();
  write('d');
  sync(undefined, { code: 'EIO', keptPercent: 0 });
  sync();
  expect(outcomes('all')).toEqual(new Set(['ab_']));
});

test('damage spares the last synced batch, also after a truncation', () => {
  const { call, write, sync, damaged } = fileWith('aa');
  write('b');
  write('c');
  expect(damaged()).toEqual([undefined]);
  sync();
  expect(damaged()).toEqual([0, 1]);
  call({ op: 'ftruncate', size: 2 });
  expect(damaged()).toEqual([undefined]);
});

test('a file that was synced and then renamed may be damaged, until it is written in place', () => {
  const { call, write, damaged } = fileWith('ab');
  expect(damaged(true)).toEqual([undefined]);
  call({ op: 'rename', path: '/f', to: '/state' });
  expect([damaged(false), damaged(true)]).toEqual([[undefined], [0, 1]]);
  write('c');
  expect(damaged(true)).toEqual([undefined]);
});
