import { expect, test } from '@jest/globals';
import { run } from '../../test/command-line.ts';

test.each(['replay 1 --scenario calm', 'search --depth 3'])('%s takes both names', async (line) => {
  for (const flag of ['--servers', '--peers']) {
    expect((await run(...line.split(' '), flag, '2')).out).toContain('2 servers');
  }
});
