/** Which stored failure a run retries, and which file and commands a failure gets. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { createRaftPeer } from '../../raft/index.ts';
import { seedOf } from '../../sim/random/choose.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { writeFiles } from '../../test/write-files.ts';
import { describeFailure } from './failure.ts';
import { RunSource } from './run-source.ts';

const peer = {
  ...createRaftPeer({ mayVoteFor: () => true }),
  options: { limit: { default: 0 }, extra: { default: false } },
};
const saved = JSON.parse(readFileSync('scenarios/regressions/two-votes-in-a-term.json', 'utf8'));

const fileOf = (seed: number, options: object, recorded = {}) => ({
  ...saved,
  formatVersion: 9,
  scenario: 'chaos',
  seed: String(seed),
  config: { ...saved.config, options },
  expect: { ...saved.expect, ...recorded },
});

function sourceOf(given: object): RunSource {
  const options = { scenario: 'chaos', ...given };
  return new RunSource('test', { ...peer }, options);
}

test.each([
  [1, 'none', [1, 1, 1, 1]],
  [1, 'early', [1, 1, 1, 1]],
  [1, 'late', [1, 2, 1, 2]],
  [2, 'early', [3, 3, 3, 3]],
  [9, 'none', []],
  [9, 'early', [1, 2, 3, 1]],
] as const)(
  'with the value %i and the place %s in a chain, four seeds retry the files %j',
  (limit, place, expected) => {
    const failures = writeFiles(temporaryFolder(), {
      '1.json': fileOf(1, { limit: 1 }),
      '2.json': fileOf(2, { limit: 1 }),
      '3.json': fileOf(3, { limit: 2 }),
      '4.json': fileOf(4, { limit: 1, extra: true }),
    });
    const source = sourceOf({ failures, options: { limit } });
    expect(
      [0, 1, 2, 3].flatMap((seed) => source.retryStored(seed, place)?.schedule.seed.low ?? []),
    ).toEqual(expected);
    expect(source.mayHaveStored).toBe(false);
  },
);

const STALE = { hash: '0123456789abcdef' };

test.each([
  ['has other events now', 'property-a.json', fileOf(1, { limit: 1 }, STALE)],
  ['names an option that is gone', 'property-a.json', fileOf(1, { limit: 1, removed: 1 })],
  ['is from a campaign', 'vote-once-a.json', fileOf(1, { limit: 1 }, STALE)],
  ['has other values', 'property-a.json', fileOf(1, { limit: 2 })],
  [
    'violated another check',
    'property-a.json',
    fileOf(1, { limit: 1 }, { property: 'Log Matching' }),
  ],
])(
  'a retried file that %s stays as it is, and its reports name one further file',
  (_, name, file) => {
    const failures = writeFiles(temporaryFolder(), { [name]: file });
    const text = () => readFileSync(join(failures, name), 'utf8');
    const before = text();
    for (let round = 0; round < 2; round++) {
      const run = sourceOf({ failures, options: { limit: 1 } }).retryStored(0, 'early');
      expect(describeFailure(run)).not.toContain(name);
    }
    expect([text(), readdirSync(failures).length]).toEqual([before, 2]);
  },
);

test.each([
  [{}, true, true, ['a.json', 'chaos:7']],
  [{}, false, true, ['a.json']],
  [{}, true, false, ['a.json']],
  [{ limit: 1 }, true, true, ['a.json']],
])(
  'with the values %j, a run that is generated (%p) and repeatable (%p) is opened as %j',
  (options, isGenerated, isRepeatable, targets) => {
    const source = sourceOf({ options, peerModule: 'mine.ts' });
    const lines = source
      .reportingOf(source.scheduleOf(seedOf(7)), isGenerated)
      .commands(
        { violation: { property: 'Vote Once' } },
        isRepeatable,
      )({ target: 'a.json' });
    expect(lines.pop()).toContain(' explore a.json --peer mine.ts');
    expect(lines.map((line) => line.split(' replay ')[1])).toEqual(
      targets.map((target) => `${target} --peer mine.ts`),
    );
  },
);
