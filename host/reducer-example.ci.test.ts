/** The reducer in examples/reducer passes, and its adapter does not hide mistakes. */
import { expect, test } from '@jest/globals';
import { run } from '../api/run.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';
import { sized } from '../test/tier.ts';
import { hostEdited, type Edit } from './class/testing.ts';

const FILES = ['examples/reducer/adapter.ts', 'examples/reducer/reducer.ts'];

/** Returns the check that the first failing seed violates. */
async function violatedBy(
  edits: readonly Edit[],
  servers: number,
  seeds: number,
): Promise<string | null> {
  const peer = await hostEdited(temporaryFolder(), FILES, edits, { acknowledges: 'committed' });
  for (let seed = 1; seed <= seeds; seed++) {
    const { verdict, violation } = run(peer, { seed, servers });
    if (verdict !== 'pass') return violation?.property ?? verdict;
  }
  return null;
}

test.each([1, 3])('it passes on %i servers', async (servers) => {
  expect(await violatedBy([], servers, sized(8))).toBeNull();
});

test.each<[string, Edit]>([
  ['Vote Once', [' && (node.votedFor ?? from) === from', '']],
  ['Replica Agreement', ['node.data = snapshot.data;', '']],
])('a mistake violates %s', async (check, edit) => {
  expect(await violatedBy([edit], 3, 40)).toBe(check);
});
