import { describe, expect, test } from '@jest/globals';
import type { ServerData } from '../../data/run-data.ts';
import { fakeRun } from '../testing/fake-run.ts';
import { logMatrix, matrixRow, nextDisagreement } from './log-matrix.ts';

const servers: Readonly<Record<number, Partial<ServerData>>> = {
  1: {
    role: 'leader',
    term: 3,
    commitIndex: 5,
    log: {
      snapshotIndex: 4,
      snapshotTerm: 2,
      entries: [
        { term: 2, command: 'a' },
        { term: 3, command: 'b' },
      ],
    },
    progress: [
      null,
      { matchIndex: 6, nextIndex: 7 },
      { matchIndex: 4, nextIndex: 6 },
      { matchIndex: 0, nextIndex: 3 },
    ],
  },
  2: {
    commitIndex: 4,
    log: {
      snapshotIndex: 3,
      snapshotTerm: 1,
      entries: [
        { term: 2, command: 'z' },
        { term: 2, command: 'x' },
      ],
    },
  },
  // A deposed leader, which is ignored.
  3: { role: 'leader', term: 2, commitIndex: 0, progress: [null, null, null, null] },
};
const run = fakeRun({ events: [], serverAt: (node) => servers[node]! });
const matrix = logMatrix(run, 0);

describe('the log matrix', () => {
  test('spans the entries of all servers, and follows the newest leader', () => {
    expect(matrix).toMatchObject({ leader: 1, first: 1, last: 6 });
  });

  test('shows what each server has at an index', () => {
    const { cells } = matrixRow(matrix, 5);
    expect(cells[0]).toMatchObject({ kind: 'entry', term: 2, command: 'a', committed: true });
    expect(cells[1]).toMatchObject({ kind: 'entry', term: 2, command: 'x', committed: false });
    expect(cells[2]).toMatchObject({ kind: 'none' });
  });

  test('marks what the leader knows', () => {
    expect(matrixRow(matrix, 4).cells[1]).toMatchObject({ isMatch: true, isNext: false });
    expect(matrixRow(matrix, 6).cells[1]).toMatchObject({ isMatch: false, isNext: true });
    expect(matrixRow(matrix, 3).cells[2]).toMatchObject({ isNext: true });
    // A leader has no next index for itself.
    expect(matrixRow(matrix, 7).cells[0]).toMatchObject({ isNext: false });
  });

  test('marks where servers disagree: by term, or by command within a term', () => {
    expect(matrixRow(matrix, 5).differs).toBe(true);
    // Of a snapshot's last entry only the term is known.
    expect(matrixRow(matrix, 4).differs).toBe(false);
    expect(matrixRow(matrix, 6).differs).toBe(false);
    expect(matrixRow(matrix, 2).differs).toBe(false);
  });
});

test('finds disagreements in both directions, wrapping at the ends', () => {
  const serverAt = (node: number): Partial<ServerData> => {
    const entries = [1, node, 3, 3 + node].map((term) => ({ term, command: '' }));
    return { log: { snapshotIndex: 0, snapshotTerm: 0, entries } };
  };
  const split = logMatrix(fakeRun({ events: [], serverAt }), 0);
  expect([0, 2, 4].map((from) => nextDisagreement(split, from, 1))).toEqual([2, 4, 2]);
  expect([0, 2, 3].map((from) => nextDisagreement(split, from, -1))).toEqual([4, 4, 2]);
  expect(nextDisagreement(logMatrix(fakeRun({ events: [] }), 0), 0, 1)).toBe(0);
});
