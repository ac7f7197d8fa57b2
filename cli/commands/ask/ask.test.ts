import { expect, test } from '@jest/globals';
import { run } from '../../../test/command-line.ts';
import { ciTest } from '../../../test/tiered-test.ts';

const WALKS = ['--scenario', 'portfolio@uniform', '--servers', '3', '--seeds', '1..25'];

async function count(query: string): Promise<number> {
  return Number(/Matches +(\d+) of 25 runs/.exec((await run('ask', query, ...WALKS)).out)![1]);
}

test('shows the first match, and the command that steps into it', async () => {
  const { code, out } = await run(
    'ask',
    'elected, then commit within 2s',
    '--scenario',
    'canary',
    '--seeds',
    '2',
  );
  const [, event] = /First #(\d+) .*becomes leader.* #\d+ .*commits 1/.exec(
    out.replaceAll(/\s+/g, ' '),
  )!;
  expect(out).toContain(`step canary:2 --at ${event}`);
  expect([code, out]).toEqual([0, expect.stringContaining('Cut short  1 run')]);
});

ciTest('a query and its negation partition the runs', async () => {
  const some = await count('truncate');
  expect(some).toBeGreaterThan(0);
  expect(await count('no truncate')).toBe(25 - some);
  expect(some).toBeLessThan(25);
});

ciTest('says that walks have no clock', async () => {
  expect((await run('ask', 'campaign within 1s', ...WALKS)).out).toMatch(
    /0 of 25 runs.*\n +No clock +25 walks/,
  );
});

test.each([
  ['electd', "Did you mean 'elected'?"],
  ['n1.state.nonsense == 1', 'no single value in any of the events'],
])('rejects invalid input: %s', async (query, says) => {
  expect(await run('ask', query, ...WALKS)).toMatchObject({
    code: 2,
    out: '',
    err: expect.stringContaining(says),
  });
});

ciTest('a query may name any server of the largest cluster', async () => {
  const mixed = ['--scenario', 'portfolio@uniform', '--servers', '1..2', '--seeds', '1..6'];
  for (const query of ['elected at n2', 'n2.term > 0', 'n2.disk.term > 0', 'n2.state.term != 0'])
    expect((await run('ask', query, ...mixed)).out).toMatch(/Matches +[1-5] of 6 runs/);
  expect((await run('ask', 'elected at n3', ...mixed)).code).toBe(2);
});
