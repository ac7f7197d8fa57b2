/** The rules of the crash model, one by one. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { sized } from '../../test/tier.ts';
import { OpenFiles } from './open-files.ts';
import { drawPowerLoss, simplerPowerLosses } from './power-loss.ts';
import { OPEN, type Change, type PowerLoss, type Syscall } from './syscalls.ts';
import { Volume } from './volume.ts';
import { ciTest } from '../../test/tiered-test.ts';

/**
 * Runs commands such as `append /a text`, `write /a text 0`, `sync /a` and `rename /a /b`, each with its
 * own descriptor, and returns their journal. `kill` starts a new process.
 */
function journalOf(...commands: string[]): Change[] {
  const journal: Change[] = [];
  let files = new OpenFiles(new Volume());
  for (const tag of commands) {
    const [op, path = '', text = '', position] = tag.split(' ');
    const call = (given: Syscall): number => {
      const { result, changes } = files.call({ ...given, tag });
      journal.push(...changes);
      return 'value' in result ? (result.value as number) : -1;
    };
    const open = (flags: number): number => call({ op: 'open', path, flags });
    const extra = { append: OPEN.O_APPEND, replace: OPEN.O_TRUNC, write: 0, osync: OPEN.O_SYNC }[
      op!
    ];
    if (extra !== undefined) {
      const fd = open(OPEN.O_WRONLY | OPEN.O_CREAT | extra);
      call({ op: 'write', fd, bytes: text, position: Number(position ?? 0) });
      call({ op: 'close', fd });
    } else if (op === 'sync') call({ op: 'fsync', fd: open(0) });
    else if (op === 'datasync') call({ op: 'fdatasync', fd: open(0) });
    else if (op === 'truncate')
      call({ op: 'ftruncate', fd: open(OPEN.O_RDWR), size: Number(text) });
    else if (op === 'kill') files = new OpenFiles(new Volume(journal));
    else call({ op, path, to: text } as Syscall);
  }
  return journal;
}

const textOf = (volume: Volume): string =>
  volume
    .list()
    .map(({ path, contents }) => `${path}=${contents().replaceAll('\0', '0')}`)
    .join(' ');

function after(journal: readonly Change[], loss: PowerLoss): string {
  return textOf(new Volume([...journal, { op: 'power', loss }]));
}

/** All states that a power loss can leave after the commands. */
function outcomes(...commands: string[]): string[] {
  const journal = journalOf(...commands);
  const volume = new Volume(journal);
  const found = Array.from({ length: 600 }, (_, word) =>
    after(journal, drawPowerLoss(volume, word, 'overwritten')),
  );
  return [...new Set(found)].sort();
}

const OLD = ['replace /a old', 'sync /a'];

describe('a power loss', () => {
  ciTest.each([
    ['keeps a synced file and its name', OLD, ['/a=old']],
    ['treats fdatasync alike', ['write /a x', 'datasync /a'], ['/a=x']],
    ['keeps a write with O_SYNC', ['osync /a x'], ['/a=x']],
    ['may lose a closed file, or only its data', ['write /a xy'], ['', '/a=', '/a=xy']],
    [
      'may lose what a killed process wrote',
      [...OLD, 'write /a new', 'kill'],
      ['/a=new', '/a=old'],
    ],
    [
      'keeps that once the next process syncs it',
      [...OLD, 'write /a new', 'kill', 'sync /a'],
      ['/a=new'],
    ],
    [
      'may empty a file that is rewritten in place',
      [...OLD, 'replace /a new'],
      ['/a=', '/a=new', '/a=old'],
    ],
    ['may undo a truncation', [...OLD, 'truncate /a 1'], ['/a=o', '/a=old']],
    [
      'keeps a prefix of the changes of one file',
      [...OLD, 'write /a X 0', 'write /a Y 2'],
      ['/a=XlY', '/a=Xld', '/a=old'],
    ],
    [
      'tears an append at any byte, with or without zeros',
      [...OLD, 'append /a XY'],
      ['/a=old', '/a=old00', '/a=oldX', '/a=oldX0', '/a=oldXY'],
    ],
    [
      'treats files independently',
      ['osync /a 1', 'osync /b 1', 'write /a 2', 'write /b 2'],
      ['/a=1 /b=1', '/a=1 /b=2', '/a=2 /b=1', '/a=2 /b=2'],
    ],
    ['gets no data from the sync of a directory', ['write /a x', 'sync /'], ['/a=', '/a=x']],
    [
      'keeps the directories of a synced file',
      ['mkdir /d', 'mkdir /d/e', 'osync /d/e/a x'],
      ['/d/e/a=x'],
    ],
    [
      'may undo a rename, but only wholly',
      [...OLD, 'osync /t new', 'rename /t /a'],
      ['/a=new', '/a=old /t=new'],
    ],
    [
      'may undo it although the file is synced again',
      [...OLD, 'rename /a /b', 'sync /b'],
      ['/a=old', '/b=old'],
    ],
    [
      'may undo it although another directory is synced',
      [...OLD, 'rename /a /b', 'sync /tmp'],
      ['/a=old', '/b=old'],
    ],
    [
      'keeps it once its directory is synced',
      [...OLD, 'osync /t new', 'rename /t /a', 'sync /'],
      ['/a=new'],
    ],
    ['keeps a move whose source is synced', [...OLD, 'rename /a /tmp/a', 'sync /'], ['/tmp/a=old']],
    [
      'keeps a move whose target is synced',
      [...OLD, 'rename /a /tmp/a', 'sync /tmp'],
      ['/tmp/a=old'],
    ],
    [
      'may keep a rename without its data',
      [...OLD, 'write /t new', 'rename /t /a', 'sync /'],
      ['/a=', '/a=new'],
    ],
    ['may bring back an unlinked file', [...OLD, 'unlink /a'], ['', '/a=old']],
    [
      'keeps a prefix of the changes of names',
      [...OLD, 'osync /b x', 'unlink /a', 'unlink /b'],
      ['', '/a=old /b=x', '/b=x'],
    ],
    [
      'may lose data of a file that it brings back',
      [...OLD, 'write /a new', 'unlink /a'],
      ['', '/a=new', '/a=old'],
    ],
  ])('%s', (_, commands, expected) => {
    expect(outcomes(...commands)).toEqual(expected);
  });

  test('tears an overwrite only between sectors', () => {
    const found = outcomes(`osync /a ${'o'.repeat(1100)}`, `write /a ${'N'.repeat(600)} 500`);
    // The write has 12, 512 and 76 bytes in its three sectors, and any of these may survive.
    const kept = found.map((text) => text.replaceAll(/[^N]/g, '').length);
    expect(kept.toSorted((a, b) => a - b)).toEqual([0, 12, 76, 88, 512, 524, 588, 600]);
  });

  test('makes what it keeps durable', () => {
    const journal = [...journalOf('write /a x'), { op: 'power', loss: {} } as const];
    expect(after(journal, { names: 9, files: [{ path: '/a', lost: 9 }] })).toBe('/a=x');
  });

  test('can undo no more bytes than a file has', () => {
    const volume = new Volume(
      journalOf('write /a 123', 'write /a 456', 'write /a 78', 'append /a 9'),
    );
    expect(volume.list()).toMatchObject([{ size: 4, unsyncedBytes: 4 }]);
  });

  test('reports the changes that it has lost or torn, with their tags', () => {
    const volume = new Volume(
      journalOf(...OLD, 'append /a 12', 'append /a 345', 'append /a 6', 'rename /a /b'),
    );
    expect(volume.list()).toMatchObject([{ path: '/b', size: 9, unsyncedBytes: 6 }]);
    volume.apply({
      op: 'power',
      loss: { names: 1, files: [{ path: '/a', lost: 2, keptBytes: 99 }] },
    });
    expect(volume.damage.map(({ change, keptBytes }) => [change.tag, keptBytes])).toEqual([
      ['rename /a /b', 0],
      ['append /a 345', 2],
      ['append /a 6', 0],
    ]);
    expect(textOf(volume)).toBe('/a=old1234');
  });
});

ciTest('any outcome fits any volume, and simplifies to the one that loses nothing', async () => {
  const path = fc.constantFrom('/a', '/b', '/d', '/d/a', '/e', '/e/a', '/');
  const command = fc
    .tuple(
      fc.constantFrom(
        ...'append replace write sync truncate mkdir rmdir unlink rename rename'.split(' '),
      ),
      path,
      path,
    )
    .map(([op, first, second]) => `${op} ${first} ${op === 'truncate' ? second.length : second}`);
  const journals = fc
    .array(command, { maxLength: 30, size: 'max' })
    .map((commands) => journalOf(...commands));
  await fc.assert(
    fc.property(journals, journals, fc.integer(), (journal, other, word) => {
      let loss = drawPowerLoss(new Volume(other), word, 'overwritten');
      for (let steps = 0; Object.keys(loss).length > 0; steps++) {
        expect(steps).toBeLessThan(100);
        const volume = new Volume(journal);
        volume.apply({ op: 'power', loss });
        const isUnchanged = volume.damage.length === 0;
        if (isUnchanged) expect(textOf(volume)).toBe(textOf(new Volume(journal)));
        expect(drawPowerLoss(volume, word, 'overwritten')).toEqual({});
        loss = simplerPowerLosses(loss).at(-1)!;
      }
      expect(after(journal, loss)).toBe(textOf(new Volume(journal)));
    }),
    { seed: 1, numRuns: sized(100) },
  );
});
