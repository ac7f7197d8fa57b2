import { describe, expect, test } from '@jest/globals';
import type { Effect } from '../../contract/peer.ts';
import { Disk } from '../node/disk.ts';
import { crashOutcomes } from './survivals.ts';

const hardState = (token: number, term: number): Effect => ({
  type: 'saveHardState',
  token,
  term,
  votedFor: 1,
});

const append = (token: number, after: number, ...commands: readonly number[]): Effect => ({
  type: 'appendEntries',
  token,
  after,
  entries: commands.map((command) => ({ term: 2, command })),
});

/** A disk that holds entries 10 and 11, with these writes pending. */
function diskWith(...writes: readonly (readonly Effect[])[]): Disk {
  const disk = new Disk();
  disk.submit([append(1, 0, 10, 11)], 1, 0, 0);
  disk.complete();
  for (const effects of writes) disk.submit(effects, 2, 0, 0);
  return disk;
}

/** `2 10 11`: the term and the entries of each outcome. */
function outcomes(disk: Disk): string[] {
  return crashOutcomes(disk).different.map(({ durable: { term, entries } }) =>
    [term, ...entries.map(({ command }) => command)].join(' '),
  );
}

describe('possible disk states after a crash', () => {
  test('without pending writes', () => {
    expect(outcomes(diskWith())).toEqual(['0 10 11']);
    expect(crashOutcomes(diskWith()).ways).toBe(1);
  });

  test('of a multi-part write: none, all, and every prefix', () => {
    const disk = diskWith([hardState(2, 5), append(3, 1, 20, 21)]);
    expect(outcomes(disk).toSorted()).toEqual(
      ['0 10 11', '5 10 11', '5 10', '5 10 20', '5 10 20 21'].toSorted(),
    );
    expect(crashOutcomes(disk).ways).toBe(5);
    expect(disk.pendingWrites).toBe(1);
  });

  test('of several writes: some of the oldest, and a prefix of the next one', () => {
    const disk = diskWith([hardState(2, 5)], [append(3, 2, 20, 21)], [hardState(4, 6)]);
    expect(outcomes(disk).toSorted()).toEqual(
      ['0 10 11', '5 10 11', '5 10 11 20', '5 10 11 20 21', '6 10 11 20 21'].toSorted(),
    );
  });

  test('identical disk states count once', () => {
    const disk = diskWith([append(2, 1, 11)], [hardState(3, 0)]);
    expect(outcomes(disk)).toHaveLength(3);
    expect(crashOutcomes(disk).ways).toBe(4);
  });

  test('of an append to a file: every prefix', () => {
    const appended: Effect = {
      type: 'saveBlob',
      token: 3,
      key: 'log',
      data: ['a', 'b', 'c'],
      append: true,
    };
    const disk = diskWith([{ type: 'saveBlob', token: 2, key: 'vote', data: 1 }, appended]);
    const files = crashOutcomes(disk).different.map(({ durable }) => JSON.stringify(durable.blobs));
    expect(files.toSorted()).toEqual([
      '{"vote":1,"log":["a","b","c"]}',
      '{"vote":1,"log":["a","b"]}',
      '{"vote":1,"log":["a"]}',
      '{"vote":1}',
      undefined,
    ]);
  });

  test('each survival produces its disk state', () => {
    const disk = diskWith([hardState(2, 5), append(3, 1, 20, 21, 22)], [append(4, 4, 30)]);
    for (const { survival, durable } of crashOutcomes(disk).different) {
      const crashed = disk.clone();
      crashed.crash(survival);
      expect(crashed.load()).toEqual(durable);
    }
  });
});
