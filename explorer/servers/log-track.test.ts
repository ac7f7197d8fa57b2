import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import type { LogEntry, LogView } from '../../contract/peer.ts';
import { LogReader, EntryTable } from './reader.ts';
import { EntryPool, LogTrack } from './log-track.ts';
import { Packer } from '../columns/pack.ts';
import type { LogData } from '../data/run-data.ts';
import { Unpacker } from '../columns/unpack.ts';
import { ciTest } from '../../test/tiered-test.ts';

/** A log made of these entries. */
function logOf(snapshotIndex: number, terms: readonly number[]): LogView {
  const entries: LogEntry[] = terms.map((term, i) => ({ term, command: `c${snapshotIndex + i}` }));
  return {
    snapshotIndex,
    snapshotTerm: snapshotIndex === 0 ? 0 : 1,
    lastIndex: snapshotIndex + terms.length,
    lastTerm: terms.at(-1) ?? 0,
    entryAt: (index) => entries[index - snapshotIndex - 1],
  };
}

function dataOf(log: LogView): LogData {
  const entries = Array.from({ length: log.lastIndex - log.snapshotIndex }, (_, i) => {
    const { term, command } = log.entryAt(log.snapshotIndex + 1 + i)!;
    return { term, command: JSON.stringify(command) };
  });
  return { snapshotIndex: log.snapshotIndex, snapshotTerm: log.snapshotTerm, entries };
}

function readBack(logs: readonly LogView[]): LogReader {
  const pool = new EntryPool();
  const track = new LogTrack(pool);
  logs.forEach((log, moment) => track.add(log, moment));
  track.finish();
  const packer = new Packer();
  pool.pack(packer);
  track.pack(packer);
  const unpacker = new Unpacker(packer.finish());
  const entries = new EntryTable(unpacker);
  return new LogReader(unpacker, entries);
}

function expectSame(logs: readonly LogView[]): LogReader {
  const reader = readBack(logs);
  // Out of order: no read may depend on the previous one.
  const moments = logs.map((_, i) => i).sort((a, b) => ((a * 7919) % 101) - ((b * 7919) % 101));
  for (const moment of moments) {
    expect(reader.log(reader.versionAt(moment))).toEqual(dataOf(logs[moment]!));
  }
  return reader;
}

describe('log track', () => {
  test('reconstructs any log at any position', async () => {
    const log = fc.record({
      snapshotIndex: fc.nat({ max: 6 }),
      terms: fc.array(fc.integer({ min: 1, max: 3 }), { maxLength: 8 }),
    });
    await fc.assert(
      fc.property(fc.array(log, { minLength: 1, maxLength: 150 }), (all) => {
        expectSame(all.map(({ snapshotIndex, terms }) => logOf(snapshotIndex, terms)));
      }),
    );
  });

  ciTest('stores only the appended entries of a long log', () => {
    const terms: number[] = [];
    const logs = Array.from({ length: 120 }, (_, i) => {
      for (let k = 0; k < 10; k++) terms.push(1 + Math.floor(i / 20));
      return logOf(0, terms.slice());
    });
    const reader = expectSame(logs);
    expect(reader.kept[119]).toBe(1_190);
  });

  ciTest('detects a change far from the end of the log, even if the peer does not write it', () => {
    const terms = Array.from({ length: 1_000 }, () => 1);
    const logs = Array.from({ length: 100 }, (_, i) => {
      // The peer changes its third entry in place and then appends as usual.
      if (i === 40) terms[2] = 9;
      terms.push(2);
      return logOf(0, terms.slice());
    });
    const reader = expectSame(logs);
    expect(reader.kept[39]).toBe(1_039);
    expect(reader.kept[40]).toBe(2);
    expect(reader.kept[41]).toBe(1_041);
  });

  test('handles a log that is replaced from its first entry', () => {
    const long = (term: number): LogView =>
      logOf(
        0,
        Array.from({ length: 3_000 }, () => term),
      );
    expectSame([long(1), long(2), logOf(0, []), long(3), logOf(2_999, [3, 4])]);
  });

  ciTest('handles a log with a missing entry or an implausibly large end', () => {
    const hollow = { ...logOf(0, [1, 1]), lastIndex: 4 };
    const reader = readBack([hollow]);
    const shown = reader.log(0).entries;
    expect(shown.slice(2)).toEqual([
      { term: -1, command: '"missing"' },
      { term: -1, command: '"missing"' },
    ]);
    const endless = { ...logOf(0, [1]), lastIndex: 2 ** 50 };
    expect(readBack([endless]).log(0).entries).toHaveLength(1_000_000);
  });
});
