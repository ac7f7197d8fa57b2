import { expect, test } from '@jest/globals';
import { run } from '../../../test/command-line.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';

function fuzz(words) {
  const folders = ['--failures', temporaryFolder(), '--regressions', temporaryFolder()];
  return run('fuzz', ...`${words} --scenario calm --servers 1 --jobs 1`.split(' '), ...folders);
}

test.each([
  ['--runs 2', '1..2'],
  ['--runs 2 --seeds 7..', '7..8'],
])('%s runs the seeds %s', async (words, seeds) => {
  expect(await fuzz(words)).toMatchObject({ code: 0, out: expect.stringContaining(seeds) });
});

test.each(['0', '2 --seeds 1..5', '2 --seeds 18446744073709551615..', '2 --since x'])(
  '--runs %s is refused',
  async (words) => {
    const refused = { code: 2, err: expect.stringContaining('--runs') };
    expect(await fuzz(`--runs ${words}`)).toMatchObject(refused);
  },
);

test('a pass of a bare seed mentions --runs', async () => {
  expect((await fuzz('--seeds 10')).err).toContain('--runs 10');
  expect((await fuzz('--seeds calm:10')).err).not.toContain('--runs');
});

test('the argument is loaded as the peer', async () => {
  expect(await fuzz('no.ts')).toMatchObject({ code: 3, err: expect.stringContaining('no.ts') });
});

test.each(['42', '1..9', 'calm:2'])('the argument %s is not taken for a peer', async (word) => {
  expect(await fuzz(word)).toMatchObject({ code: 2, err: expect.stringContaining('--seeds') });
});
