/** Overlapping and failing calls, reordered sectors and damage, on one file. */
import { describe, expect, test } from '@jest/globals';
import { chooseDamage } from './damage.ts';
import { OpenFiles } from './open-files.ts';
import { drawPowerLoss, simplerPowerLosses } from './power-loss.ts';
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
  return { files, journal, volume: files.volume, call, write, sync, outcomes, damaged };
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
  expect(outcomes('overwritten')).toEqual(new Set(['ab', 'ab_', 'abc']));
  expect(volume.unsyncedNames).toHaveLength(1);
});

test('overwritten sectors survive in any order', () => {
  const { write, outcomes } = fileWith('a'.repeat(1_024));
  write('b'.repeat(1_024), 0);
  expect(outcomes('overwritten')).toEqual(new Set(['a', 'b', 'ab', 'ba']));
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

describe('the sectors that later ones overtake', () => {
  /** Every list of stale ranges that a power loss draws, as text. */
  function staleRanges(volume, reordering) {
    const losses = Array.from({ length: 300 }, (_, word) =>
      drawPowerLoss(volume, word, reordering),
    );
    const lists = losses.flatMap(
      ({ files }) => files?.[0].stale?.map((range) => range.join('-')).join() ?? [],
    );
    return [...new Set(lists)].toSorted((a, b) => a.localeCompare(b));
  }

  // A pair is the position and the length of a write, and a number is a truncation.
  test.each([
    [2_048, [[1_000, 100]], 'overwritten', ['1024-1536', '512-1024']],
    [2_048, [[512, 512]], 'all', []],
    [512, [[500, 100]], 'overwritten', ['0-512', '512-600']],
    [512, [[500, 100]], 'all', ['0-512', '512-1024']],
    [500, [[500, 100]], 'overwritten', []],
    [
      0,
      [
        [0, 600],
        [0, 1],
      ],
      'overwritten',
      ['0-600', '512-600'],
    ],
    [0, [[0, 600]], 'all', ['0-512', '512-1024']],
    [5, [[5, 3]], 'all', ['5-6', '5-7', '5-8']],
    [5, [], 'all', []],
    [2_048, [[0, 1_024], 2_000], 'all', []],
    [2_048, [0, [0, 1_024]], 'overwritten', []],
  ])('of %i synced bytes, after %j and with %s, are %j', (size, changes, reordering, expected) => {
    const { volume, call, write } = fileWith('a'.repeat(size));
    for (const each of changes) {
      if (typeof each === 'number') call({ op: 'ftruncate', size: each });
      else write('b'.repeat(each[1]), each[0]);
    }
    expect(staleRanges(volume, reordering)).toEqual(expected);
  });

  test('keep what they had at the last truncation, and the volume lists the affected writes', () => {
    const { volume, call, write } = fileWith('aaaaaaaaa');
    write('bbb', 0);
    call({ op: 'ftruncate', size: 8 });
    write('cdefg', 1);
    write('hi', 6);
    volume.apply({
      op: 'power',
      loss: {
        files: [
          {
            path: '/f',
            lost: 0,
            stale: [
              [4, 5],
              [0, 2],
            ],
          },
        ],
      },
    });
    expect(volume.list()[0].contents()).toBe('bbdeaghi');
    expect(volume.damage).toMatchObject([
      { change: { bytes: 'cdefg' }, keptBytes: 3, zeros: false, isOvertaken: true },
    ]);
  });

  test('shrink to no loss, to a lost write, and to one range', () => {
    const [first, second] = [
      [0, 512],
      [512, 1_024],
    ];
    const loss = (...stale) => ({ files: [{ path: '/f', lost: 0, stale }] });
    const plain = [{}, { files: [{ path: '/f', lost: 1 }] }];
    expect(simplerPowerLosses(loss(first))).toEqual(plain);
    expect(simplerPowerLosses(loss(first, second))).toEqual([...plain, loss(first), loss(second)]);
  });
});

test.each([
  ['bb', 511, true],
  ['bb', 510, false],
  ['ab', 511, false],
  ['bbb', 1_022, true],
  ['bbb', 1_023, false],
])(
  'whether writing %s at %i overwrites synced bytes across two sectors: %p',
  (bytes, at, expected) => {
    const { volume, journal, write } = fileWith('a'.repeat(1_023));
    expect(volume.straddles(journal.at(-1))).toBe(false);
    write(bytes, at);
    expect(volume.straddles(journal.at(-1))).toBe(expected);
  },
);

test.each([
  ['fsync', 0, 'a\0'],
  ['fdatasync', 0, 'a\0'],
  ['fsync', 50, 'ac'],
  ['close', 0, 'ac'],
])('a failed %s that keeps %i percent leaves %j', (op, keptPercent, contents) => {
  const { files, volume, call, write } = fileWith('ab');
  call({ op: 'ftruncate', size: 1 });
  write('c', 1);
  expect(files.call({ op, fd: 3 }, undefined, { code: 'EIO', keptPercent }).result).toEqual({
    errno: 'EIO',
  });
  expect([volume.list()[0].contents(), files.isDirty(3), files.isDirty(9)]).toEqual([
    contents,
    contents === 'ac',
    false,
  ]);
});

describe('damage', () => {
  test('counts its bit through all records but the last, and then begins again', () => {
    const { journal, write, sync } = fileWith('aa');
    for (const record of ['b', 'cc', 'd']) {
      write(record);
      sync();
    }
    expect([0, 15, 17, 26, 35, 44].map((bit) => chooseDamage(journal, bit))).toEqual(
      [
        [0, 1],
        [1, 128],
        [2, 2],
        [3, 4],
        [4, 8],
        [0, 16],
      ].map(([at, mask]) => ({ path: '/f', inode: 3, at, mask })),
    );
  });

  test.each([
    ['is synced', ({ write }) => write('b'), [0, 1]],
    [
      'ends at a truncation',
      ({ write, call }) => [write('b'), write('c'), call({ op: 'ftruncate', size: 3 })],
      [0, 1],
    ],
    ['follows a crash', ({ write, journal }) => [journal.push(null), write('b')], [0, 1]],
    [
      'was unsynced in a crash',
      ({ write, journal }) => [write('b'), journal.push(null)],
      [undefined],
    ],
    ['has only zeros', ({ write }) => write('\0\0'), [undefined]],
    ['overlaps it', ({ write }) => write('bb', 1), [undefined]],
    [
      'began before its sync',
      ({ write, volume }) => write('b', null, volume.clock - 1),
      [undefined],
    ],
  ])('of a record, if the next one %s', (_, append, expected) => {
    const file = fileWith('aa');
    append(file);
    file.sync();
    expect(file.damaged()).toEqual(expected);
  });

  test('needs a sync that began after the next record', () => {
    const { volume, write, sync, damaged } = fileWith('aa');
    const began = volume.clock;
    write('b');
    sync(began);
    expect(damaged()).toEqual([undefined]);
  });

  test('depends on the renames and the writes of that file alone', () => {
    const { call, damaged } = fileWith('ab');
    call({ op: 'open', path: '/g', flags: OPEN.O_RDWR | OPEN.O_CREAT });
    call({ op: 'rename', path: '/f', to: '/state' });
    call({ op: 'write', fd: 4, bytes: 'cde', position: null });
    expect([damaged(), damaged(true)]).toEqual([[undefined], [0, 1]]);
  });

  /** The file `abcd`, whose `c` reads as `C`, and the file `wxyz` as descriptor 4. */
  function withFlippedBit() {
    const { files, call } = fileWith('abcd');
    files.damaged = { path: '/f', inode: 3, at: 2, mask: 0x20 };
    call({ op: 'open', path: '/g', flags: OPEN.O_RDWR | OPEN.O_CREAT });
    call({ op: 'write', fd: 4, bytes: 'wxyz', position: 0 });
    const read = (position, length, fd = 3) =>
      files.call({ op: 'read', fd, position, length }).result.value;
    return { call, read };
  }

  test('shows in each read that covers its byte', () => {
    const { read } = withFlippedBit();
    expect([read(0, 4), read(0, 2), read(2, 1), read(3, 1), read(0, 4, 4)]).toEqual([
      'abCd',
      'ab',
      'C',
      'd',
      'wxyz',
    ]);
  });

  test.each([
    [{ op: 'write', bytes: 'x', position: 1 }, 'axCd'],
    [{ op: 'write', bytes: 'x', position: 2 }, 'abxd'],
    [{ op: 'write', bytes: 'x', position: 3 }, 'abCx'],
    [{ op: 'ftruncate', size: 3 }, 'abC\0'],
    [{ op: 'ftruncate', size: 2 }, 'ab\0\0'],
    [{ op: 'ftruncate', size: 0, fd: 4 }, 'abCd'],
    [{ op: 'fsync' }, 'abCd'],
  ])('lasts until its byte is replaced: %j gives %j', (change, expected) => {
    const { call, read } = withFlippedBit();
    call(change);
    call({ op: 'ftruncate', size: 4 });
    expect(read(0, 4)).toBe(expected);
  });
});
