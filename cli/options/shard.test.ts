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

  /** The variables of task `id` of an array of these tasks. */
  const slurm = (id: number, tasks: readonly number[], step = 1): Record<string, string> => ({
    SLURM_ARRAY_TASK_ID: `${id}`,
    SLURM_ARRAY_TASK_MIN: `${tasks[0]}`,
    SLURM_ARRAY_TASK_MAX: `${tasks.at(-1)}`,
    SLURM_ARRAY_TASK_COUNT: `${tasks.length}`,
    SLURM_ARRAY_TASK_STEP: `${step}`,
  });

  test.each([
    ['--array=2-8:2', 'auto', slurm(4, [2, 4, 6, 8], 2), 2, 4],
    ['--array=2-8:2', 'auto/4', slurm(8, [2, 4, 6, 8], 2), 4, 4],
    ['--array=7', 'auto', slurm(7, [7]), 1, 1],
    ['--array=0,7', 'auto/16', slurm(7, [0, 7]), 8, 16],
  ])('selects the shard of %s with %s', (_, text, environment, index, count) => {
    expect(parseShard(text, environment)).toEqual({ index, count });
  });

  test.each([
    ['--array=7', 'auto/16', slurm(7, [7]), 'the array has 1 task for 16 shards'],
    ['--array=5-6', 'auto/16', slurm(6, [5, 6]), 'the array has 2 tasks for 16 shards'],
    ['--array=0-8:8', 'auto/16', slurm(8, [0, 8], 8), 'the array has 2 tasks for 16 shards'],
    ['--array=1,3,7', 'auto', slurm(3, [1, 3, 7]), 'not evenly spaced'],
    ['an empty index', 'auto/16', { JOB_COMPLETION_INDEX: '' }, 'needs one of these variables'],
    ['a text', 'auto/16', { JOB_COMPLETION_INDEX: '0x1' }, 'found "0x1", expected a number'],
  ])('rejects %s with %s', (_, text, environment, message) => {
    expect(errorOf(() => parseShard(text, environment)).message).toContain(message);
  });

  test('finds nothing on a laptop', () => {
    expect(errorOf(() => parseShard('auto', {})).message).toContain('SLURM_ARRAY_TASK_ID');
  });
});
