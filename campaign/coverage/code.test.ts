import { expect, test } from '@jest/globals';
import { countableCode } from '../../lib/node/code-counters.ts';
import { describeCode, measureCode } from './code.ts';

const BLOCKS = [
  { kind: 'function', name: 'vote', file: 'b.ts', line: 1, parent: -1, lines: [2] },
  { kind: 'branch', name: 'else', file: 'b.ts', line: 3, parent: 0, lines: [3] },
  { kind: 'function', name: 'compact', file: 'a.ts', line: 7, parent: -1, lines: [8, 9] },
];

/** Describes one run that has reached only the first block. */
function rowsOf(packages) {
  countableCode.set('test', () => ({ id: 'test', blocks: BLOCKS, adapters: [], packages }));
  const { coverage } = measureCode('', { runs: 1, blocks: { test: [1] } });
  countableCode.delete('test');
  return describeCode(coverage, 1, 'normal', '');
}

test('the summary names the files, and the largest part that never ran first', () => {
  expect(rowsOf([])).toEqual([
    ['Code', '25% of 4 lines in a.ts, b.ts ran'],
    ['Never ran', 'a.ts:7 compact() (2 lines)'],
    ['', 'b.ts:3 else (1 line)'],
  ]);
});

test('it names a package that has no counters', () => {
  expect(rowsOf(['ms'])[0][1]).toMatch(/ ran; not measured: the package ms$/);
});
