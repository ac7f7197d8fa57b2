/** What a campaign leaves in the record of failures. Its seeds are scripted. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeEach, expect, jest, test } from '@jest/globals';
import { recordPath, writeRecord } from '../../../campaign/failures/last-campaign.ts';
import { NO_RUNS } from '../../../campaign/kinds/fuzz/totals.ts';
import { scenarioNamed } from '../../../scenarios/index.ts';
import { run } from '../../../test/command-line.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { writeFiles } from '../../../test/write-files.ts';
import { FailureRecorder } from './last-failed.ts';

const scenario = scenarioNamed('canary')!;
const spec = { peersMin: 2, peersMax: 3 };
const EARLIER = {
  property: 'Vote Once',
  scenario: 'chaos',
  seed: '1',
  servers: 2,
  options: '{}',
  file: null,
};
const FOUND = {
  violation: { property: 'Vote Once' },
  scenario: 'chaos',
  seed: 2n,
  peers: 2,
  artefact: 'new.json',
  schedule: { config: { peers: 2 } },
  result: { hash: '0' },
};
const NEWEST = { file: resolve('old.json'), atMs: 1 };

const useState = (XDG_STATE_HOME?: string) =>
  void jest.replaceProperty(process, 'env', { XDG_STATE_HOME });
const record = () => JSON.parse(readFileSync(recordPath(scenario)!, 'utf8'));
const remember = (...failures) => writeRecord(recordPath(scenario)!, { failures, newest: NEWEST });

beforeEach(() => useState(temporaryFolder()));

function start(isReplayed: boolean, found: object[] = [], endedBy = 'done') {
  const lines: string[] = [];
  const print = (line: string) => void lines.push(line);
  const recorder = new FailureRecorder(
    { out: print, err: print, style: (_, text) => text },
    scenario,
    isReplayed,
  );
  const campaign = recorder.attach({
    scenario,
    spec,
    regressions: [],
    maxFailures: 2,
    failuresDirectory: temporaryFolder(),
    seeds(_left, onFailure) {
      for (const each of found) onFailure(each);
      return { outcome: { spec, totals: NO_RUNS, endedBy, failures: found } };
    },
  });
  const onFailure = jest.fn();
  return {
    lines,
    recorder,
    onFailure,
    replay: () => campaign.replay(campaign, { interrupt: new AbortController().signal, onFailure }),
    runSeeds: () => campaign.seeds(1, onFailure),
  };
}

test('each failure of a seed is recorded at once, and the last file is the newest', async () => {
  remember(EARLIER);
  const found = [
    { ...FOUND, regression: 'saved', artefact: 'saved.json' },
    FOUND,
    { ...FOUND, seed: 3n, artefact: null },
  ];
  const { runSeeds, onFailure } = start(false, found);
  await runSeeds();
  const file = resolve('new.json');
  expect(record()).toMatchObject({
    failures: [
      { ...EARLIER, seed: '2', file },
      { ...EARLIER, seed: '3' },
    ],
    newest: { file },
  });
  expect(onFailure.mock.calls.flat()).toEqual(found);
});

test.each([
  ['done', []],
  ['time', []],
  ['interrupt', [EARLIER]],
])('a campaign without failures that ends by %s leaves %j', async (endedBy, failures) => {
  remember(EARLIER);
  const { recorder, replay, runSeeds, lines } = start(false, [], endedBy);
  await replay();
  recorder.write();
  expect(record().failures).toEqual([EARLIER]);
  await runSeeds();
  recorder.write();
  expect([record(), lines]).toMatchObject([{ failures, newest: NEWEST }, []]);
});

test('a first pass has nothing to replay, and writes no record', async () => {
  const { recorder, replay, runSeeds, lines } = start(true);
  await replay();
  await runSeeds();
  recorder.write();
  expect(lines).toEqual(['No failure of this peer is left to replay.']);
  expect(existsSync(recordPath(scenario)!)).toBe(false);
});

test('a settled failure leaves the record at once', async () => {
  remember(EARLIER);
  const { replay, lines } = start(true);
  await replay();
  expect(lines).toEqual([
    'Last failure no longer applies: Vote Once, seed chaos:1; its file could not be\n  written',
  ]);
  expect(record().failures).toEqual([]);
});

test.each(['a.json', 'a.shrunk.json'])(
  'a failure whose %s still fails has one entry, for its whole run',
  async (name) => {
    const text = readFileSync('scenarios/regressions/two-votes-in-a-term.json', 'utf8');
    const file = join(writeFiles(temporaryFolder(), { [name]: text }), 'a.json');
    remember({ ...EARLIER, file });
    const { replay, lines, recorder, onFailure } = start(true);
    const { failures } = await replay();
    expect(lines).toEqual(['Last failure still fails: Vote Once, seed chaos:1']);
    expect(record().failures).toMatchObject([
      { file: name === 'a.json' ? failures[0].artefact : file },
    ]);
    expect([recorder.reported.length, onFailure.mock.calls.length]).toEqual([1, 1]);
  },
);

test.each([
  [/neither HOME nor XDG_STATE_HOME/, () => useState()],
  [
    /\.json cannot be written: \w/,
    () => useState(join(writeFiles(temporaryFolder(), { file: '' }), 'file')),
  ],
  ...['0x1', '1x', String(2n ** 64n)].map((seed) => [
    /it is damaged/,
    () => remember({ ...EARLIER, seed }),
  ]),
  [/it is damaged/, () => [remember(), writeFileSync(recordPath(scenario)!, '{')]],
])('the warning %p comes once, and only with --last-failed', async (warning, prepare) => {
  for (const isReplayed of [true, false]) {
    prepare();
    const { runSeeds, lines } = start(isReplayed, [FOUND, FOUND]);
    await runSeeds();
    expect(lines).toEqual(isReplayed ? [expect.stringMatching(warning)] : []);
  }
});

ciTest.each([
  [[], 1, true],
  [['a.json'], 1, false],
  [['a.json'], 2, true],
])(
  'after the last failures %j, with room for %i, the regressions are replayed: %p',
  async (names, most, isReplayed) => {
    const text = readFileSync('scenarios/regressions/two-votes-in-a-term.json', 'utf8');
    const folder = writeFiles(temporaryFolder(), { 'a.json': text });
    remember(...names.map((name) => ({ ...EARLIER, file: join(folder, name) })));
    const command = `fuzz --last-failed --scenario canary --servers 2 --seeds 1 --no-shrink --reporter json --max-failures ${most}`;
    const { out } = await run(
      ...command.split(' '),
      '--regressions',
      folder,
      '--failures',
      temporaryFolder(),
    );
    expect(JSON.parse(out).facts.some(([label]) => label === 'Saved')).toBe(isReplayed);
  },
);

ciTest('the file of a record from an earlier release is retried', async () => {
  const file = resolve(
    'test/compatibility/stored/58558b5f/history/vote-once-42d62d6c38d55421.json',
  );
  // No scenario of this name runs the planted bug, so only the file can fail.
  remember({ ...EARLIER, scenario: 'adaptive-3', servers: 3, file });
  const args = 'fuzz --scenario canary --servers 3 --last-failed --runs 1 --no-shrink'.split(' ');
  const { code, out } = await run(...args, '--failures', temporaryFolder());
  expect([code, out]).toEqual([1, expect.stringContaining('Last failure still fails: Vote Once')]);
});
