import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { describe, expect, jest, test } from '@jest/globals';
import CostliestTests from './costliest-tests.cjs';
import { cpuMs } from './cpu-time.ts';

test('the costliest come first, and the tests of a batch count for their own files', () => {
  const write = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  const testResults = [
    { testFilePath: resolve('a.test.ts'), testResults: [{ duration: 9_000, fullName: 'alone' }] },
    {
      testFilePath: resolve('batch.cjs'),
      testResults: [
        { duration: 4_000, fullName: 'b.test.ts: fast' },
        { duration: 8_000, fullName: 'b.test.ts: slow:\n very' },
        { duration: null, fullName: 'b.test.ts: skipped' },
      ],
    },
  ];
  new CostliestTests().onRunComplete(null, { testResults });
  expect(write.mock.calls[0][0]).toBe(`
The costliest files, of 21 CPU seconds in all:
  12.0 s  b.test.ts
   9.0 s  a.test.ts

The costliest tests:
   9.0 s  a.test.ts: alone
   8.0 s  b.test.ts: slow: very
   4.0 s  b.test.ts: fast
   0.0 s  b.test.ts: skipped

`);
});

function ofChildren() {
  const { user, system } = process.cpuUsage();
  return cpuMs() - (user + system) / 1_000;
}

(process.platform === 'linux' ? describe : describe.skip)('on Linux', () => {
  test('the time of a child counts', () => {
    const before = ofChildren();
    spawnSync(process.execPath, ['-e', 'while (process.cpuUsage().user < 100_000);']);
    expect(ofChildren() - before).toBeGreaterThan(80);
  });
});
