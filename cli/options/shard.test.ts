import { describe, expect, test } from '@jest/globals';
import { errorOf } from '../../test/error-of.ts';
import { parseShard } from './shard.ts';

test('parses a shard index and count', () => {
  expect(parseShard('3/16')).toEqual({ index: 3, count: 16 });
});

test.each(['0/4', '5/4', '3', '1/0', '1/2/3', '-1/4', 'x/4', '', '1/10000000', '1 / 4'])(
  '%j is rejected',
  (text) => {
    expect(errorOf(() => parseShard(text)).message).toContain('--shard: found');
  },
);

describe('auto', () => {
  test.each([
    [
      'a Slurm array from 0',
      { SLURM_ARRAY_TASK_ID: '0', SLURM_ARRAY_TASK_MIN: '0', SLURM_ARRAY_TASK_COUNT: '8' },
      1,
      8,
    ],
    [
      'a Slurm array from 5',
      { SLURM_ARRAY_TASK_ID: '7', SLURM_ARRAY_TASK_MIN: '5', SLURM_ARRAY_TASK_COUNT: '8' },
      3,
      8,
    ],
    ['GitLab', { CI_NODE_INDEX: '1', CI_NODE_TOTAL: '4' }, 1, 4],
    ['CircleCI', { CIRCLE_NODE_INDEX: '3', CIRCLE_NODE_TOTAL: '4' }, 4, 4],
    ['Buildkite', { BUILDKITE_PARALLEL_JOB: '0', BUILDKITE_PARALLEL_JOB_COUNT: '2' }, 1, 2],
  ])('reads the variables of %s', (_, environment, index, count) => {
    expect(parseShard('auto', environment)).toEqual({ index, count });
  });

  test('requires the count from the user if the scheduler does not provide it', () => {
    const environment = { JOB_COMPLETION_INDEX: '2' };
    expect(parseShard('auto/16', environment)).toEqual({ index: 3, count: 16 });
    expect(errorOf(() => parseShard('auto', environment)).message).toContain('use --shard auto/N');
  });

  test('finds nothing on a laptop', () => {
    expect(errorOf(() => parseShard('auto', {})).message).toContain('SLURM_ARRAY_TASK_ID');
  });
});
