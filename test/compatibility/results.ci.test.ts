/** A seed lasts for one release, so the results of an earlier one keep their sums and stay apart. */
import { cpSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { packageVersion } from '../../lib/node/package-version.ts';
import { scaleOf } from '../tier.ts';
import { edit } from '../journals.ts';
import { cli, copyProject, FILES, filesIn, filesOf, peerOption, projectOf } from './files.ts';
import { needOf, withPeers } from './with-peers.ts';

const NEWEST = '58558b5f';
const CANARY = 'fuzz --scenario canary --strategy macros --servers 3 --jobs 1 --no-shrink';

/** A journal does not name its peer's module. These folders have no report or failure that does. */
const PEERS = {
  '01fc6386/projects/rejoin/knowing': 'peer.js',
  '05839f2f/projects/upgrade/results': 'stale.mjs',
  '57d5cfd6/project/results': 'peer.ts',
  '57d5cfd6/projects/etcd/results': 'etcd.ts#raft',
};

/** Each folder holds the shards of one campaign. */
const CAMPAIGNS = [...new Set(filesOf('campaign').map(({ name }) => dirname(name)))].map((name) => {
  const journals = filesIn(name, 'campaign').map(({ head }) => head);
  const report = FILES.find((each) => each.name === `${name}.report.json`)?.head;
  const named = report ?? filesIn(name, 'schedule', 'lab-run', 'go-test-run')[0]?.head;
  const peer = PEERS[name] ?? named?.peer?.file ?? named?.directory;
  return { name, journals, report, peer, kind: journals[0].kind ?? 'fuzz' };
});

/**
 * Keeps one campaign of each version of the format, each kind and each verdict, and with a `SCALE` all. It
 * prefers those that need no build. failures.ci.test.ts replays the failures of every campaign.
 */
function sampled(campaigns) {
  if (scaleOf() > 1) return campaigns;
  const groups = Map.groupBy(campaigns, (each) =>
    [each.journals[0].formatVersion, each.kind, sumsOf(each).violations > 0].join(),
  );
  return [...groups.values()].map(
    (group) => group.find((each) => needOf(each) === 'JavaScript') ?? group[0],
  );
}

const sum = (all, valueOf) => all.reduce((total, each) => total + valueOf(each), 0);

/** What the journals of a campaign have counted. Those of `bugs` count trials, and no runs. */
function sumsOf({ kind, journals }) {
  const counts = journals.flatMap(({ done }) => {
    if (kind === 'lab') return done.sums.tests;
    if (kind === 'own-tests') return done.tests.map((t) => ({ ...t, runs: t.passed + t.failed }));
    return done.totals ? { runs: done.totals.runs, failed: done.totals.violations } : done;
  });
  const failures = journals.flatMap(({ done }) => done.failures ?? done.found ?? []);
  return {
    runs: sum(counts, ({ runs }) => runs),
    violations: sum(counts, ({ failed }) => failed),
    failures: new Set(failures.map(({ property, test: name }) => property ?? name)),
  };
}

/** Runs `command` on a copy of the campaign's folder, with its peer. */
async function open({ name, peer }, command, ...flags) {
  const project = projectOf(name);
  const [cwd, folder] = [copyProject(project), relative(project, name)];
  // This campaign ran without the project's configuration.
  const own = name === '58558b5f/projects/pure/default' ? ['--no-config'] : [];
  const before = contentsOf(join(cwd, folder));
  const ended = await cli(cwd, command, folder, ...peerOption(peer), ...own, ...flags);
  return { ...ended, before, after: contentsOf(join(cwd, folder)) };
}

function contentsOf(folder) {
  const files = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isFile());
  return Object.fromEntries(
    files.map(({ name }) => [name, readFileSync(join(folder, name), 'utf8')]),
  );
}

const journalsIn = (folder) =>
  Object.entries(contentsOf(folder))
    .filter(([name]) => name.endsWith('.journal'))
    .map(([name, text]) => ({
      path: join(folder, name),
      version: JSON.parse(text).engine.version,
    }));

describe('finished results', () => {
  const NO_DIGEST = 'it has passed, and the digest of a Go solution cannot be compared';
  /** These can only be printed, and never pass. */
  const PRINTED = {
    '0.9.0/stalls': 'the files of its failures are not stored',
    '01fc6386/projects/go/store-results': 'the adapter has changed',
    '01fc6386/projects/lab/lab-1/passing': NO_DIGEST,
    '01fc6386/projects/lab/lab-2/passing': NO_DIGEST,
    '01fc6386/projects/lab/ported': NO_DIGEST,
    '01fc6386/projects/rejoin/results': 'its failures are false alarms',
    '01fc6386/projects/rejoin/truncating': 'its failure is a false alarm',
    '58558b5f/projects/lab/lab-3/passing': NO_DIGEST,
    '5dc65f86/projects/go/hashicorp-results': 'the adapter has changed',
    '5dc65f86/projects/undeclared/results': 'its failure is now a usage error',
    'cd654d90/projects/clock/crash-results': 'the files of its failures are not stored',
    'd3c11a21/projects/liveness/walk-slow-timers': 'its failure is a false alarm',
  };
  /** This campaign began with the repository's regressions of its time, which `merge` asks for. */
  const LACKS_REGRESSIONS = '0.15.0/fuzz';

  const finished = CAMPAIGNS.filter(
    ({ name, journals }) => journals[0].ended && name !== LACKS_REGRESSIONS,
  );
  const merged = finished.filter(({ name }) => !(name in PRINTED));
  const hasReporters = ({ kind }) => ['fuzz', 'lab', 'own-tests'].includes(kind);

  function exitCodeOf(campaign) {
    const { journals, report } = campaign;
    if (sumsOf(campaign).failures.size > 0) return 1;
    const isWhole = journals.length === (journals[0].request.shard?.count ?? 1);
    return isWhole && campaign.kind !== 'crash-points' ? (report?.exitCode ?? 0) : 6;
  }

  withPeers(sampled(merged.filter(hasReporters)), (rows) => {
    test.each(rows)('%s merges to its sums and failures', async (_, campaign) => {
      const shrinking = campaign.kind === 'fuzz' ? ['--no-shrink'] : [];
      const ended = await open(campaign, 'merge', '--reporter', 'json', ...shrinking);
      expect(ended).toMatchObject({
        code: exitCodeOf(campaign),
        out: expect.stringMatching(/^\{/),
      });
      const { counts, failures, hash } = JSON.parse(ended.out);
      expect({
        runs: counts.runs,
        violations: counts.violations,
        failures: new Set(failures.map(({ property }) => property)),
      }).toEqual(sumsOf(campaign));
      if (campaign.report) expect(hash).toBe(campaign.report.hash);
      expect(ended.text).toContain(`raft-sim ${campaign.journals[0].engine.version} ran this`);
      expect(ended.after).toMatchObject(ended.before);
    });
  });

  withPeers(sampled(merged.filter((each) => !hasReporters(each))), (rows) => {
    test.each(rows)('%s merges to its sums', async (_, campaign) => {
      const { runs, violations } = sumsOf(campaign);
      const words = {
        coverage: `${runs} runs`,
        bugs: 'found 1 of 1 bug',
        'crash-points': `Runs ${runs} with`,
      }[campaign.kind];
      const { code, text, before, after } = await open(campaign, 'merge');
      expect([code, text]).toEqual([exitCodeOf(campaign), expect.stringContaining(words)]);
      expect(after).toMatchObject(before);
      if (violations > 0) expect(text).toContain(`VIOLATED: ${violations} runs`);
      for (const { head } of filesIn(campaign.name, 'schedule'))
        expect(text).toContain(`VIOLATION of ${head.expect.property} (`);
    });
  });

  withPeers(sampled(finished.filter(({ name }) => name in PRINTED)), (rows) => {
    test.each(rows)('%s is printed', async (_, campaign) => {
      expect(await open(campaign, 'merge')).toMatchObject({
        code: sumsOf(campaign).violations > 0 ? 1 : 6,
        text: expect.stringContaining('Stored results of'),
      });
    });
  });
});

withPeers(sampled(CAMPAIGNS.filter(({ journals }) => !journals[0].ended)), (rows) => {
  test.each(rows)('%s is printed by --resume, and stays as it is', async (_, campaign) => {
    const command = campaign.kind === 'fuzz' ? 'fuzz' : 'lab --own-tests';
    const { code, text, before, after } = await open(campaign, `${command} --resume --failures`);
    const { violations, failures } = sumsOf(campaign);
    expect([code, text]).toEqual([
      violations > 0 ? 1 : 6,
      expect.stringContaining('Stored results'),
    ]);
    for (const failure of failures) expect(text).toContain(failure);
    expect(after).toEqual(before);
  });
});

withPeers(
  [
    ['shards/fuzz', `${CANARY} --seeds 1..4 --max-failures 100 --shard 2/2 --results`],
    ['interrupted', `${CANARY} --seeds 1..60 --max-failures 100 --failures`],
    ['shards/coverage', 'coverage --servers 3 --seeds 1..4 --jobs 1 --shard 1/1 --results'],
    ['shards/lab', 'lab TestInitialElection2A --seeds 1..2 --jobs 1 --shard 1/1 --results'],
    [
      'shards/bugs',
      'bugs double-vote --strategy uniform --repeat 2 --jobs 1 --shard 1/1 --results',
    ],
    [
      'shards/crash-points',
      'crash-points 1 --scenario calm --servers 3 --decisions 20 --limit 2 --jobs 1 --shard 1/1 --results',
    ],
    [
      'projects/go-tests/results',
      'lab --peer counter --own-tests --seeds 1..1 --jobs 1 --shard 1/1 --results',
    ],
  ].map(([folder, command]) => ({ name: `${NEWEST}/${folder}`, command })),
  (rows) => {
    test.each(rows)(
      '%s is not replaced when its command runs again',
      async (_, { name, command }) => {
        const { code, before, after } = await open({ name }, command);
        const journals = (files) =>
          Object.entries(files).filter(([file]) => file.endsWith('.journal'));
        expect([0, 1]).toContain(code);
        expect(journals(after)).toEqual(expect.arrayContaining(journals(before)));
        // A campaign without --results deletes its journal when it ends.
        expect(journals(after).length - journals(before).length).toBe(
          command.includes('--results') ? 1 : 0,
        );
      },
    );
  },
);

test('an old shard does not merge with a new one', async () => {
  const cwd = copyProject(NEWEST);
  const second = filesIn(`${NEWEST}/shards/fuzz`, 'campaign').find(
    ({ head }) => head.request.shard.index === 2,
  );
  rmSync(join(cwd, relative(NEWEST, second.name)));
  await cli(cwd, `${CANARY} --seeds 1..4 --max-failures 100 --shard 2/2 --results shards/fuzz`);
  expect(await cli(cwd, 'merge shards/fuzz --no-shrink')).toMatchObject({
    code: 3,
    text: expect.stringMatching(/engine\.version.*Found 2 campaigns/),
  });
});

describe('a history', () => {
  test.each([NEWEST, 'f7a05a6'])(
    'of %s is retried by --since, which starts again',
    async (release) => {
      const cwd = copyProject(release);
      const command = `${CANARY} --max-failures 1 --since history --reporter json`;
      const { code, out } = await cli(cwd, command);
      const { seeds, counts, failures } = JSON.parse(out);
      expect([code, seeds.first, counts.regressions]).toEqual([1, '1', 1]);
      expect(failures[0]).toMatchObject({
        property: 'Vote Once',
        file: 'history/vote-once-42d62d6c38d55421.json',
        regression: expect.stringContaining('earlier campaign'),
      });
    },
  );

  test("does not have its failure fixed by a newer release's runs that lack it", async () => {
    const cwd = copyProject(NEWEST);
    // These passing runs stand for a generator that no longer reaches the bug.
    await cli(cwd, `${CANARY.replace('canary', 'calm')} --seeds 101..140 --results newer`);
    const [{ path, version }] = journalsIn(join(cwd, 'newer'));
    expect(version).toBe(packageVersion());
    edit(path, ['request', 'scenario'], 'canary@macros');

    async function isMended() {
      cpSync(path, join(cwd, 'history/newer.journal'));
      await cli(cwd, 'trends history --json now.json');
      const [trend, ...others] = JSON.parse(readFileSync(join(cwd, 'now.json'), 'utf8')).trends;
      expect([trend.runs, trend.failures.length, others]).toEqual([44, 1, []]);
      return trend.failures[0].gone?.isMended === true;
    }
    edit(path, ['written'], '2999-01-01T00:00:00.000Z');
    expect(await isMended()).toBe(false);
    // With other code in the same release, these runs are enough.
    edit(
      path,
      ['engine', 'version'],
      filesIn(`${NEWEST}/history`, 'campaign')[0].head.engine.version,
    );
    edit(path, ['commit'], 'abcdef12');
    expect(await isMended()).toBe(true);
  });
});

describe('a baseline', () => {
  test.each([NEWEST, '5dc65f86'])('of %s keeps its failures known', async (release) => {
    const command = `${CANARY} --seeds 1..8 --known baseline.json --reporter json`;
    const { code, out } = await cli(copyProject(release), command);
    const { counts, known, failures, tolerated = [] } = JSON.parse(out);
    expect([code, failures, tolerated]).toEqual([0, [], []]);
    expect(counts.violations).toBeGreaterThan(0);
    expect(sum(known, ({ runs }) => runs)).toBe(counts.violations);
  });

  test('gets a check that its release lacked', async () => {
    const command = 'fuzz --peer stale.mjs --servers 3 --seeds 1..24 --jobs 1 --no-shrink';
    const cwd = copyProject('05839f2f/projects/upgrade');
    const { code, out } = await cli(cwd, `${command} --known baseline.json --reporter json`);
    const checks = JSON.parse(out).failures.map(({ property }) => property);
    expect([code, checks]).toEqual([1, expect.arrayContaining(['Stale Messages Ignored'])]);
  });
});
