import inspector from 'node:inspector';
import { describe, expect, test } from '@jest/globals';
import { run } from '../../../test/command-line.ts';
import { leading } from '../../../test/tier.ts';

const CANARY = ['2', '--scenario', 'canary'];

describe('an invalid stop is rejected before the inspector opens (exit code 2)', () => {
  test.each(
    leading(
      [
        [[...CANARY, '--inspect-at', '187'], 'found "187", expected an event from #0 to #186'],
        [[...CANARY, '--inspect-at', '-1'], 'expected an integer from 0'],
        [['3', '--scenario', 'calm', '--break-at-violation'], 'needs a violation'],
        [[...CANARY, '--break-on', 'delver'], "at column 1: found 'delver'"],
        [[...CANARY, '--break-on', 'n9'], 'a server, n1 to n5'],
        [[...CANARY, '--break-on', 'term > 99'], 'no event matches'],
        [
          ['14', '--scenario', 'bug-vector-comparison', '--break-at-violation'],
          'no single event violates',
        ],
      ],
      1,
    ),
  )('%j', async (args, message) => {
    const { code, err, out } = await run('replay', ...args);
    expect([code, out]).toEqual([2, '']);
    expect(err).toContain('E_USAGE: --');
    expect(err).toContain(message);
    expect(inspector.url()).toBeUndefined();
  });
});
