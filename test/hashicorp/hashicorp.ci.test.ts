/** hashicorp/raft under the simulator. ../go-libraries/tools.ts selects the version. */
import { spawnSync } from 'node:child_process';
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import { readKnownFailures } from '../../campaign/failures/known.ts';
import { generateRun } from '../../campaign/kinds/fuzz/runs.ts';
import type { Peer } from '../../contract/index.ts';
import { hashicorpPeer, type HashicorpOptions } from '../../host/index.ts';
import { defectRecogniser } from '../../host/hashicorp/defects.ts';
import { readForAnyPeer } from '../../project/files/read-schedule.ts';
import { locateConflict } from '../../project/source/locate.ts';
import { run } from '../../api/run.ts';
import { identityOf, MAX_DIAGNOSED_EVENTS } from '../../record/cause/identity.ts';
import { findHangingCall } from '../../record/cause/replies.ts';
import { Steps } from '../../record/cause/steps.ts';
import { isWronglyAllowedRead } from '../../record/cause/data-flow.ts';
import { Recording } from '../../record/recording.ts';
import { drawAdaptive } from '../../scenarios/adaptive/generator.ts';
import { DEFAULT_SCENARIO, scenarioNamed } from '../../scenarios/index.ts';
import { defaultSizes } from '../../scenarios/recipes/sizes.ts';
import { withClients } from '../../scenarios/subject.ts';
import { runSchedule } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import {
  describeWithHashicorp,
  GO_ENV,
  goProject,
  HASHICORP,
  IS_DEBIAN,
  projectWithFork,
  writeFork,
} from '../go-libraries/tools.ts';
import { replaySaved } from '../guests/saved-runs.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { IS_RELEASE, sized } from '../tier.ts';
import { foundSchedule } from '../found-seed.ts';

const BUGS = resolve('examples/hashicorp/bugs');
const NAMES = readdirSync(BUGS).flatMap((file) => /^(.*)\.json$/.exec(file)?.[1] ?? []);

/** The bugs that versions after 1.1.2 have introduced. */
const LATER = [
  'monotonic-store-loses-entries',
  'removed-voter-blocks-election',
  'restore-skips-configuration',
  'stuck-pipeline',
  'unknown-candidate-refused',
];

/** The bugs of 1.1.2 that 1.7 has fixed. */
const FIXED = [
  'cached-failed-write',
  'heartbeat-cancels-transfer',
  'non-voter-campaigns',
  'transfer-to-non-voter',
  'write-during-transfer',
];

/** The bugs that this version lacks. `RestoreCommittedLogs` is newer than 1.7.3. */
const ABSENT = IS_DEBIAN ? LATER : [...FIXED, 'restore-skips-configuration'];

/** 1.1.2 has these bugs. It takes other steps in the first two schedules, and the third resembles a legal design. */
const UNSEEN = ['deposed-replicator', 'overtaken-snapshot', 'non-voter-campaigns'];

/** The schedules that pass. */
const PASSING = IS_DEBIAN ? [...ABSENT, ...UNSEEN] : ABSENT;

const fileOf = (name: string): string => join(BUGS, `${name}.json`);
const scheduleOf = (name: string): Schedule => readForAnyPeer(fileOf(name)).file.schedule;

/** The identity of a run's failure, or null if it passes. */
function failureOf(peer: Peer, schedule: Schedule): string | null {
  const { violation, events } = runSchedule(peer, schedule);
  return violation && identityOf(peer, schedule, { violation, events });
}

/** Whether a candidate never answers a transfer: hashicorp/raft#413, a bug of 1.1.2 that has no recogniser. */
function hangsAtCandidate(peer: Peer, schedule: Schedule): boolean {
  const recording = new Recording(peer, schedule, { strict: false });
  const { code, facts, peer: server } = recording.violation!;
  if (code !== 'call-hangs' || facts['kind'] !== 'transfer') return false;
  const step = findHangingCall(new Steps(recording), server, facts['request'] as string);
  return step?.before.role === 'candidate';
}

/** The runs of the default scenario from seed 1 on. */
function campaign(peer: Peer, runs: number): Schedule[] {
  const draw: (seed: never, peers: number) => ReturnType<typeof drawAdaptive> = (seed, peers) =>
    drawAdaptive(peer, seed, peers);
  const scenario = { ...scenarioNamed(DEFAULT_SCENARIO)!, peer, draw: draw as never };
  const sizes = defaultSizes(scenario);
  return Array.from(
    { length: runs },
    (_, i) => generateRun(scenario, sizes, BigInt(i + 1)).schedule,
  );
}

/** The options that select a fork, in whose raft.go `text` is replaced. */
function forkWith(text: string, replacement: string): HashicorpOptions {
  if (!IS_DEBIAN) return { directory: projectWithFork(HASHICORP, text, replacement) };
  const root = temporaryFolder();
  writeFork(HASHICORP, join(root, 'src', HASHICORP), text, replacement);
  return { env: { GOPATH: root + delimiter + GO_ENV['GOPATH'] } };
}

describeWithHashicorp(`hashicorp/raft ${IS_DEBIAN ? '1.1.2' : '1.7.3'}`, () => {
  let directory: string;
  let peer: Peer;
  const load = (options: HashicorpOptions = {}): Peer =>
    withClients(hashicorpPeer({ directory, ...options }));

  beforeAll(() => {
    directory = goProject();
    peer = load();
  });

  test('a slow restore that ends as a stale heartbeat arrives is not blamed on it', () => {
    const features = { barrierReads: true, monotonicLogs: false, restoreCommittedLogs: false };
    const { violation } = replaySaved(load({ features }), 'slow-restore');
    expect(violation?.property).not.toBe('Stale Messages Ignored');
  });

  const failing = NAMES.filter((name) => !PASSING.includes(name));

  test.each(failing)('%s is recognised', (name) => {
    expect(failureOf(peer, scheduleOf(name))).toBe(`Known defect: ${name}`);
  });

  // A file would have an explicit restart, and a shorter stall.
  if (!IS_DEBIAN)
    test.each([
      ['a restart at the end of the faults', 'conflict-survives-snapshot', false],
      ['a stall that is too long to record', 'removed-voter-blocks-election', true],
    ])('a known bug is recognised in %s', (situation, name, isLong) => {
      const features = { barrierReads: true, monotonicLogs: false, restoreCommittedLogs: false };
      const given = load({ features, rules: ['Voter Keeps Timer'] });
      // Only the recogniser can tell which bug a run has met.
      let identity;
      const shows = (schedule) => {
        const { violation, events } = runSchedule(given, schedule);
        identity = violation && identityOf(given, schedule, { violation, events });
        return (
          violation !== null &&
          events > MAX_DIAGNOSED_EVENTS === isLong &&
          identity === `Known defect: ${name}`
        );
      };
      foundSchedule(situation, 20_000, (seed) => run(given, { seed }).schedule, shows);
      expect(identity).toBe(`Known defect: ${name}`);
    });

  // This says nothing about the recogniser, which only sees runs that fail.
  test.each(PASSING)('this version passes the schedule of %s', (name) => {
    expect(runSchedule(peer, scheduleOf(name)).verdict).toBe('pass');
  });

  test('the README lists every schedule', () => {
    const readme = readFileSync(join(BUGS, 'README.md'), 'utf8');
    expect(NAMES.filter((name) => !readme.includes(`| \`${name}\``))).toEqual([]);
  });

  test('the stale read takes at most 40 steps', () => {
    expect(scheduleOf('verify-counts-old-reply').decisions!.length).toBeLessThanOrEqual(40);
  });

  test('a campaign raises no other alarm', () => {
    const failures = campaign(peer, sized(20)).flatMap((schedule) => {
      const failure = failureOf(peer, schedule);
      const isExcused = IS_DEBIAN && failure !== null && hangsAtCandidate(peer, schedule);
      return failure === null || isExcused ? [] : failure;
    });
    expect(failures).not.toEqual([]);
    expect(failures.filter((each) => !each.startsWith('Known defect'))).toEqual([]);
  });

  test('macro walks replicate entries, although each call and write blocks', () => {
    const walks = campaign(peer, 150).filter(({ walk }) => walk?.walker.kind === 'macros');
    const commits = (schedule) => {
      const { events } = new Recording(peer, schedule, { strict: false });
      const healed = events.findIndex(({ name }) => name === 'heal');
      const effects = (healed < 0 ? events : events.slice(0, healed)).flatMap((e) => e.effects);
      return effects.filter(({ type }) => type === 'apply').length >= 3;
    };
    // More than half of them do.
    expect(walks.slice(0, 8).some(commits)).toBe(true);
  });

  test('logging does not change the order in which many reads are answered', () => {
    const cluster = new Cluster(peer);
    cluster.settle();
    cluster.timeout(1);
    cluster.settle();
    for (let i = 0; i < 20; i++) cluster.ask(1, { type: 'read', id: `r${i}` });
    cluster.settle();
    const schedule = cluster.schedule();
    const { events, result } = new Recording(peer, schedule);
    const effects = events.flatMap((each) => each.effects);
    expect(effects.filter(({ type }) => type === 'readReady')).toHaveLength(20);
    expect(result.hash).toBe(runSchedule(peer, schedule).hash);
  });

  test("a report names the library's line, and logging changes no run", () => {
    const schedule = scheduleOf('unstored-configuration');
    const recording = new Recording(peer, schedule);
    expect(recording.result.hash).toBe(runSchedule(peer, schedule).hash);
    expect(recording.events.flatMap(({ logs }) => logs.map(({ text }) => text))).toContainEqual(
      expect.stringContaining('[ERROR] failed to commit logs'),
    );
    expect(locateConflict(recording)!.misstep!.source).toMatchObject({
      file: expect.stringMatching(/raft\.go$/),
      function: '(*Raft).appendConfigurationEntry',
    });
  });

  test('a bug that a version should have fixed is not a known failure', () => {
    const path = fileOf('write-during-transfer');
    // The fork undoes the fix: a transfer ends as soon as TimeoutNow has been answered.
    const wait = '{\n\t\t\t\t\t\t// Wait for up to ElectionTimeout';
    const buggy = IS_DEBIAN ? peer : load(forkWith(wait, `if future.respond(nil); false ${wait}`));
    const isAccepted = (given): boolean => {
      const skipped = [];
      readKnownFailures(path, given, { onSkipped: (message) => skipped.push(message) });
      return skipped.length === 0;
    };
    const known = (hasFixes: boolean): boolean =>
      isAccepted({
        ...buggy,
        adapterTraits: { ...buggy.adapterTraits, recogniser: defectRecogniser(hasFixes) },
      });
    expect([known(false), known(true)]).toEqual([true, false]);
    expect(isAccepted(buggy)).toBe(IS_DEBIAN);
  });

  test("a fork's own bug is new, although a known one violates the same check", () => {
    const fork = load(forkWith('if v.quorumSize == 1 {', 'if true {'));
    const failure = failureOf(fork, scheduleOf('verify-counts-old-reply'));
    expect(failure).toMatch(/^Fresh Reads/);
  });

  test.each([
    ['verify-counts-old-reply', true],
    ['heartbeat-race', false],
  ])('the diagnosis of %s starts at a read: %s', (name, expected) => {
    const recording = new Recording(peer, scheduleOf(name), { strict: false });
    expect(isWronglyAllowedRead(new Steps(recording), recording.violation!)).toBe(expected);
  });

  test('a feature that the version lacks is an error', () => {
    const [features, field] = IS_DEBIAN
      ? [{ preVote: true }, 'PreVoteDisabled']
      : [{ restoreCommittedLogs: true }, 'RestoreCommittedLogs'];
    expect(() => load({ features })).toThrow(`has no Config.${field}`);
  });

  // These race in real time, so a busy machine could fail a push.
  (IS_RELEASE ? describe : describe.skip)('for a release', () => {
    test('the plain Go tests confirm the same bugs', () => {
      const cwd = goProject();
      cpSync('examples/hashicorp/reproduce', cwd, { recursive: true });
      const options = { cwd, env: GO_ENV, encoding: 'utf8' } as const;
      const passing = (...flags) =>
        spawnSync('go', ['test', '-v', '-vet=off', ...flags], options).stdout.match(
          /(?<=^--- PASS: )\w+/gm,
        ) ?? [];
      // This one shows its bug in half of its runs.
      const all = new Set([...passing(), ...passing('-run=StuckTransfer', '-count=16')]);
      const tested = NAMES.filter(
        (name) => !ABSENT.includes(name) && name !== 'non-voter-campaigns',
      );
      expect(all.size).toBe(tested.length);
    });
  });
});
