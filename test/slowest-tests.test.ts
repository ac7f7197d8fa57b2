import { resolve } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import SlowestTests from './slowest-tests.cjs';

test('the slowest test comes first, and each names its file once', () => {
  const write = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  const testResults = [
    { testFilePath: resolve('a.test.ts'), testResults: [{ duration: 900, fullName: 'alone' }] },
    { testFilePath: 'batch.cjs', testResults: [{ duration: 12_000, fullName: 'b.test.ts: slow' }] },
  ];
  new SlowestTests().onRunComplete(new Set(), { testResults });
  expect(write.mock.calls).toEqual([
    ['\nThe slowest tests:\n  12.0 s  b.test.ts: slow\n   0.9 s  a.test.ts: alone\n\n'],
  ]);
  write.mockRestore();
});
