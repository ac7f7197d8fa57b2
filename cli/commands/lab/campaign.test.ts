import { expect, test } from '@jest/globals';
import type { LabTestTotals } from '../../../campaign/kinds/lab/lab.ts';
import { printTable } from './campaign.ts';

const spread = { min: 1_000, median: 20_000, max: 3_000_000 };
const totals = {
  test: 'TestSnapshotInstallUnreliable2D',
  runs: 1_000,
  failed: 0,
  seconds: { min: 1, median: 2, max: 30 },
  rpcs: spread,
  bytes: spread,
} as LabTestTotals;

function lines(width: number, tests = [totals]): string[] {
  const out: string[] = [];
  const terminal = {
    out: (line: string) => void out.push(line),
    data: () => undefined,
    err: () => undefined,
    style: (_: string, text: string) => text,
    styleErr: (_: string, text: string) => text,
  };
  printTable(terminal, tests, width);
  return out;
}

test.each([80, 139, Infinity])('the table of tests fits into %d columns', (width) => {
  const table = lines(width);
  expect(Math.max(...table.map((line) => line.length))).toBeLessThanOrEqual(width);
  expect(table.at(-1)).toContain('20,000');
  expect(table.at(-1)!.includes('3,000,000')).toBe(width > 80);
});

test('a long name gets its own line in a narrow table', () => {
  const long = { ...totals, test: 'TestSnapshotUnreliableRecoverConcurrentPartition3B' };
  const [first, name, second] = lines(80, [totals, long]).slice(-3);
  expect(name!.trim()).toBe(long.test);
  expect(second!.indexOf('20,000')).toBe(first!.indexOf('20,000'));
});

test('the columns line up after the longest name', () => {
  const long = { ...totals, test: 'TestSnapshotUnreliableRecoverConcurrentPartition3B' };
  const [first, second] = lines(Infinity, [totals, long]).slice(-2);
  expect(second!.indexOf('20,000')).toBe(first!.indexOf('20,000'));
});
