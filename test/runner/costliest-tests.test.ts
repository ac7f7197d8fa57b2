import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { describe, expect, jest, test } from '@jest/globals';
import CostliestTests from './costliest-tests.cjs';
import { cpuMs } from './cpu-time.ts';

function reportOf(shard) {
  const write = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  const testResults = [
    { testFilePath: resolve('a.test.ts'), testResults: [{ duration: 1_000, fullName: 'alone' }] },
    {
      testFilePath: resolve('b.test.ts'),
      testResults: [
        { duration: 4_000, fullName: 'fast' },
        { duration: 15_000, fullName: 'slow:\n very' },
        { duration: null, fullName: 'skipped' },
      ],
    },
  ];
  new CostliestTests({ shard }).onRunComplete(null, { testResults });
  return write.mock.calls[0][0];
}

test('the costliest come first, and a file above its share gets a warning', () => {
  expect(reportOf(undefined)).toBe(`
The costliest files, of 20 CPU seconds in all:
  19.0 s  b.test.ts
   1.0 s  a.test.ts

The costliest tests:
  15.0 s  b.test.ts: slow: very
   4.0 s  b.test.ts: fast
   1.0 s  a.test.ts: alone
   0.0 s  b.test.ts: skipped

warning: b.test.ts takes 95.0% of the CPU time, and a file should take at most 5%. See test/README.md.
`);
});

test('the share of a file is that of all shards', () => {
  expect(reportOf({ shardCount: 10 })).toContain('takes 9.5% of');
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
