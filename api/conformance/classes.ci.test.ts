/** The cases wait for the timers of a class that have no meaning, and still find its bugs. */
import { expect, test } from '@jest/globals';
import type { Peer } from '../../contract/index.ts';
import { hostEdited, type Edit } from '../../host/class/testing.ts';
import { hostClass, PLAIN } from '../../test/generated-classes/choices.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { conformanceCases } from './cases.ts';
import { shareOf } from './testing/sample.ts';

const DURABLE = 'an acknowledgement leaves when the entries are durable';
const CRASHES = 'a server may crash again and again';

/** Its leader has one call at a time to each follower. */
function host(...edits: readonly Edit[]): Promise<Peer> {
  const files = ['adapter', 'raft'].map((name) => `tools/mutants/class/${name}.ts`);
  return hostEdited(temporaryFolder(), files, edits, { acknowledges: 'committed', showsLog: true });
}

function checkOf(peer: Peer, title: string): () => void {
  const { expected, check } = conformanceCases(peer).find((each) => each.title === title)!;
  expect(expected).toBe('passes');
  return check;
}

test.each([DURABLE, CRASHES])(
  'a class that waits for its lost calls passes "%s"',
  async (title) => {
    expect(checkOf(await host(), title)).not.toThrow();
  },
);

test('a class that waits for its lost calls to time out fails no case', async () => {
  const cases = conformanceCases(await host());
  expect(cases.filter(({ expected }) => expected === 'passes').length).toBeGreaterThan(40);
  for (const { check } of shareOf(cases, 0)) check();
});

test.each<[string, string, Edit, object]>([
  [
    'acknowledges entries early',
    DURABLE,
    [
      'this.lastWrite = this.options.storage.saveEntries(first, entries);',
      "const write = this.options.storage.saveEntries(first, entries); if (this.role === 'leader') this.lastWrite = write;",
    ],
    { property: 'Effect Ordering' },
  ],
  [
    'gives a follower up after a lost call',
    CRASHES,
    ['const isBehind =', 'if (!isAnswered) return; const isBehind ='],
    { name: 'Nonconformity' },
  ],
])('if it %s, it fails "%s"', async (_, title, edit, error) => {
  expect(checkOf(await host(edit), title)).toThrow(expect.objectContaining(error));
});

test('a class may poll on a brief timer', async () => {
  const start = 'async start(): Promise<void> {';
  const peer = await host([start, `${start} setInterval(() => {}, 4);`]);
  expect(checkOf(peer, CRASHES)).not.toThrow();
});

test('a class may apply its entries on a brief timer', async () => {
  const peer = await hostClass(temporaryFolder(), { ...PLAIN, apply: 'timer' });
  expect(checkOf(peer, 'a follower is told what is committed')).not.toThrow();
});

test('a case that needs such a timer is no deviation', async () => {
  const cases = conformanceCases(await host(), {
    deviations: { [DURABLE]: 'waits for a timeout' },
  });
  const { expected, check } = cases.find(({ title }) => title === DURABLE)!;
  expect(expected).toBe('deviates');
  expect(check).toThrow('remove it from the deviations');
});
