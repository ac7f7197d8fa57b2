import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import type { Effect, LogEntry } from '../../contract/peer.ts';
import { Disk } from './disk.ts';
import { sizeOf } from './blobs.ts';

const entry = (term: number, command: number): LogEntry => ({ term, command });

function append(token: number, after: number, ...entries: LogEntry[]): Effect {
  return { type: 'appendEntries', token, after, entries };
}

describe('writes become durable in order', () => {
  test('each after its latency, never before an earlier one', () => {
    const disk = new Disk();
    expect(disk.submit([append(1, 0, entry(1, 1))], 1, 100, 50)).toBe(150);
    expect(disk.submit([append(2, 1, entry(1, 2))], 2, 110, 10)).toBe(150);
    expect(disk.load().entries).toEqual([]);
    expect(disk.complete()).toBe(1);
    expect(disk.load().entries).toEqual([entry(1, 1)]);
    expect(disk.complete()).toBe(2);
    expect(disk.durableToken).toBe(2);
    expect(disk.complete()).toBe(0);
  });

  test('an append after an earlier index truncates the log', () => {
    const disk = new Disk();
    disk.submit([append(1, 0, entry(1, 1), entry(1, 2), entry(1, 3))], 1, 0, 0);
    disk.submit([append(2, 1, entry(2, 9))], 2, 0, 0);
    disk.complete();
    disk.complete();
    expect(disk.load().entries).toEqual([entry(1, 1), entry(2, 9)]);
  });

  test('a snapshot drops the prefix, and the rest too if it disagrees', () => {
    const agreeing = new Disk();
    const write = append(1, 0, entry(1, 1), entry(1, 2), entry(1, 3));
    const snapshot = { index: 2, term: 1, data: 'x' };
    agreeing.submit([write, { type: 'saveSnapshot', token: 2, snapshot }], 2, 0, 0);
    agreeing.complete();
    expect(agreeing.load()).toEqual({ term: 0, votedFor: 0, snapshot, entries: [entry(1, 3)] });
    const disagreeing = new Disk();
    const other = { index: 2, term: 4, data: 'x' };
    disagreeing.submit([write, { type: 'saveSnapshot', token: 2, snapshot: other }], 2, 0, 0);
    disagreeing.complete();
    expect(disagreeing.load().entries).toEqual([]);
  });
});

describe('custom peer files', () => {
  const save = (token: number, key: string, data: unknown): Effect => {
    return { type: 'saveBlob', token, key, data };
  };
  const more = (token: number, data: string | Uint8Array | readonly unknown[]): Effect => {
    return { type: 'saveBlob', token, key: 'log', data, append: true };
  };

  test('are absent until written, and are replaced whole', () => {
    const disk = new Disk();
    expect(disk.load()).not.toHaveProperty('blobs');
    disk.submit([save(1, 'vote', { term: 1 }), save(2, '__proto__', 'odd')], 2, 0, 0);
    disk.complete();
    disk.submit([save(3, 'vote', { term: 2 })], 3, 0, 0);
    const before = disk.clone();
    disk.complete();
    expect(Object.entries(disk.load().blobs!)).toEqual([
      ['vote', { term: 2 }],
      ['__proto__', 'odd'],
    ]);
    before.crash({ writes: 0, torn: { parts: 0, entries: 9 } });
    expect(before.load().blobs).toMatchObject({ vote: { term: 1 } });
  });

  test.each([
    ['text', 'ab', 'cd', 'abc'],
    ['lists', [1, 2], [3, 4], [1, 2, 3]],
    ['bytes', Uint8Array.of(1, 2), Uint8Array.of(3, 4), Uint8Array.of(1, 2, 3)],
  ])('of %s: a crash keeps a prefix of the appended data', (_kind, first, second, torn) => {
    const disk = new Disk();
    disk.submit([more(1, first)], 1, 0, 0);
    disk.complete();
    disk.submit([more(2, second)], 2, 0, 0);
    disk.crash({ writes: 0, torn: { parts: 0, entries: 1 } });
    expect(disk.load().blobs).toEqual({ log: torn });
  });

  test('an append must match the type of the blob: durable, pending or from this step', () => {
    const disk = new Disk();
    const [text, list] = [more(9, 'a'), more(9, [1])];
    expect([text, list, more(9, {} as never)].map((each) => disk.canAppend([each], 0))).toEqual([
      true,
      true,
      false,
    ]);
    expect(disk.canAppend([text, list], 1)).toBe(false);
    disk.submit([text], 9, 0, 0);
    expect([text, list].map((each) => disk.canAppend([each], 0))).toEqual([true, false]);
    disk.complete();
    expect([text, list].map((each) => disk.canAppend([each], 0))).toEqual([true, false]);
    expect(disk.canAppend([save(10, 'log', []), list], 1)).toBe(true);
  });
});

test('a failed write fails all later pending writes, but not the next new one', () => {
  const disk = new Disk();
  disk.submit([append(1, 0, entry(1, 1))], 1, 0, 0);
  disk.complete();
  expect(disk.refuse()).toBe(0);
  disk.submit([append(2, 1, entry(1, 2)), append(3, 2, entry(1, 3))], 3, 0, 9);
  disk.submit([append(4, 0, entry(2, 4))], 4, 0, 9);
  expect(disk.refuse()).toBe(2);
  expect(disk.load().entries).toEqual([entry(1, 1)]);
  expect([disk.durableToken, disk.pendingWrites]).toEqual([4, 0]);
  disk.submit([append(5, 1, entry(2, 5))], 5, 20, 1);
  expect(disk.complete()).toBe(5);
  expect(disk.load().entries).toEqual([entry(1, 1), entry(2, 5)]);
});

describe('a crash', () => {
  const pending = (): Disk => {
    const disk = new Disk();
    disk.submit([append(1, 0, entry(1, 1))], 1, 0, 0);
    disk.complete();
    disk.submit([append(2, 1, entry(1, 2), entry(1, 3), entry(1, 4))], 2, 0, 9);
    disk.submit(
      [
        { type: 'saveHardState', token: 3, term: 2, votedFor: 3 },
        append(4, 3, entry(2, 5), entry(2, 6)),
      ],
      4,
      0,
      9,
    );
    return disk;
  };
  const full = [entry(1, 1), entry(1, 2), entry(1, 3), entry(2, 5), entry(2, 6)];

  test('keeps durable data, whatever happens to the rest', async () => {
    await fc.assert(
      fc.property(fc.integer(), fc.constantFrom('keep', 'lose', 'tear'), (word, mode) => {
        const disk = pending();
        disk.crash(disk.drawSurvival(mode, word));
        expect(disk.load().entries[0]).toEqual(entry(1, 1));
        expect(disk.durableToken).toBe(0);
        expect(disk.pendingWrites).toBe(0);
      }),
    );
  });

  test('loses a suffix of the unfinished writes, never one in the middle', () => {
    const outcomes = new Set<string>();
    for (let word = 0; word < 300; word++) {
      const disk = pending();
      const { lost, torn } = disk.crash(disk.drawSurvival('lose', Math.imul(word, 0x9e3779b1)));
      outcomes.add(JSON.stringify({ lost, torn, log: disk.log.entries.length, term: disk.term }));
    }
    expect([...outcomes].sort()).toEqual([
      '{"lost":0,"torn":false,"log":5,"term":2}',
      '{"lost":1,"torn":false,"log":4,"term":0}',
      '{"lost":2,"torn":false,"log":1,"term":0}',
    ]);
  });

  test('may tear the first lost write: a prefix of its entries, in order, survives', () => {
    const logs = new Set<string>();
    for (let word = 0; word < 3_000; word++) {
      const disk = pending();
      disk.crash(disk.drawSurvival('tear', Math.imul(word, 0x9e3779b1)));
      const { entries, term } = disk.load();
      const commands = entries.map(({ command }) => command).join();
      logs.add(`${commands} t${term}`);
    }
    expect([...logs].sort()).toEqual([
      '1 t0',
      '1,2 t0',
      '1,2,3 t0',
      '1,2,3 t2',
      '1,2,3,4 t0',
      '1,2,3,4 t2',
      '1,2,3,5 t2',
      '1,2,3,5,6 t2',
    ]);
  });

  test('loses nothing in mode keep', () => {
    const disk = pending();
    expect(disk.crash(disk.drawSurvival('keep', 12345))).toEqual({ lost: 0, torn: false });
    expect(disk.load()).toMatchObject({ term: 2, votedFor: 3, entries: full });
  });
});

test('a clone has every scalar of its original', () => {
  const disk = new Disk();
  // A checkpoint lies between steps, where `previous` is always null.
  const scalars = Object.keys(disk).filter(
    (name) => name !== 'previous' && Object(disk[name]) !== disk[name],
  );
  const values = Object.fromEntries(scalars.map((name) => [name, `the ${name}`]));
  expect(scalars).toContain('hasFailed');
  expect(Object.assign(disk, values).clone()).toMatchObject(values);
});

test('a blob is measured in characters, bytes or records, and other data as JSON', () => {
  expect(['abc', Uint8Array.of(1, 2), [{}], { a: 1n }, undefined].map(sizeOf)).toEqual([
    3, 2, 1, 9, 0,
  ]);
});

test('a tear beyond the end of a write interrupts its last file call', () => {
  const disk = new Disk(false, true);
  disk.files = { crashed: (_loss, interrupted) => ({ interrupted }) };
  const file = { call: 'fsync', after: null };
  disk.submit([{ type: 'saveBlob', token: 1, key: 'wal', data: '', file }], 1, 0, 0);
  disk.crash({ writes: 0, torn: { parts: 5, entries: 0 } });
  expect(disk.files).toEqual({ interrupted: 'fsync' });
});
