// @isolated: it waits for Go.
/**
 * hashicorp/raft 1.1.2 under the simulator. The tests are skipped without Go and the library, unless
 * `HASHICORP_TESTS` is set. `source .ci/install-etcd` provides both.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { beforeAll, describe, expect, jest, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import { readKnownFailures } from '../../campaign/failures/known.ts';
import { generateRun } from '../../campaign/kinds/fuzz/runs.ts';
import type { Peer } from '../../contract/index.ts';
import { hashicorpPeer, type HashicorpOptions } from '../../host/index.ts';
import { defectRecogniser } from '../../host/hashicorp/defects.ts';
import { readForAnyPeer } from '../../project/files/read-schedule.ts';
import { locateConflict } from '../../project/source/locate.ts';
import { identityOf } from '../../record/cause/identity.ts';
import { Steps } from '../../record/cause/steps.ts';
import { isWronglyAllowedRead } from '../../record/cause/data-flow.ts';
import { Recording } from '../../record/recording.ts';
import { drawAdaptive } from '../../scenarios/adaptive.ts';
import { DEFAULT_SCENARIO, scenarioNamed } from '../../scenarios/index.ts';
import { defaultSizes } from '../../scenarios/recipes/sizes.ts';
import { withClients } from '../../scenarios/subject.ts';
import { runSchedule } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { goPackage } from '../etcd/tools.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { sized } from '../tier.ts';
import { nightlyTest } from '../tiered-test.ts';

jest.setTimeout(3_600_000);

const LIBRARY = 'github.com/hashicorp/raft';
const BUGS = resolve('examples/hashicorp/bugs');
const NAMES = readdirSync(BUGS).flatMap((file) => /^(.*)\.json$/.exec(file)?.[1] ?? []);

/** The bugs that later versions have introduced. */
const LATER = [
  'monotonic-store-loses-entries',
  'removed-voter-blocks-election',
  'restore-skips-configuration',
  'stuck-pipeline',
  'unknown-candidate-refused',
];

const isAvailable = process.env['HASHICORP_TESTS'] !== undefined || goPackage(LIBRARY) !== '';

const fileOf = (name: string): string => join(BUGS, `${name}.json`);
const scheduleOf = (name: string): Schedule => readForAnyPeer(fileOf(name)).file.schedule;

/** The identity of a run's failure, or null if it passes. */
function failureOf(peer: Peer, schedule: Schedule): string | null {
  const { violation, events } = runSchedule(peer, schedule);
  return violation && identityOf(peer, schedule, { violation, events });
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

(isAvailable ? describe : describe.skip)('hashicorp/raft 1.1.2', () => {
  let directory: string;
  let peer: Peer;
  const load = (options: HashicorpOptions = {}): Peer =>
    withClients(hashicorpPeer({ directory, ...options }));

  beforeAll(() => {
    directory = temporaryFolder();
    peer = load();
  });

  test.each(NAMES)('%s shows its bug, unless a later version introduced it', (name) => {
    const expected = LATER.includes(name) ? null : expect.stringMatching(`^Known.*: ${name}$`);
    expect(failureOf(peer, scheduleOf(name))).toEqual(expected);
    expect(readFileSync(join(BUGS, 'README.md'), 'utf8')).toContain(`| \`${name}\``);
  });

  test('the stale read takes at most 40 steps', () => {
    expect(scheduleOf('verify-counts-old-reply').decisions!.length).toBeLessThanOrEqual(40);
  });

  test('a campaign raises no other alarm', () => {
    const failures = campaign(peer, sized({ check: 100, nightly: 3000 })).flatMap(
      (schedule) => failureOf(peer, schedule) ?? [],
    );
    expect(new Set(failures).size).toBeGreaterThan(2);
    expect(failures.filter((each) => !each.startsWith('Known defect'))).toEqual([]);
  });

  test('macro walks replicate entries, although each call and write blocks', () => {
    const walks = campaign(peer, 40).filter(({ walk }) => walk?.walker.kind === 'macros');
    const committing = walks.filter((schedule) => {
      const { events } = new Recording(peer, schedule, { strict: false });
      const healed = events.findIndex(({ name }) => name === 'heal');
      const effects = (healed < 0 ? events : events.slice(0, healed)).flatMap((e) => e.effects);
      return effects.filter(({ type }) => type === 'apply').length >= 3;
    });
    expect(committing.length).toBeGreaterThan(0.6 * walks.length);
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
    expect(readKnownFailures(path, peer)).toHaveLength(1);
    expect(readKnownFailures(path, { ...peer, recogniser: defectRecogniser(true) })).toEqual([]);
  });

  test("a fork's own bug is new, although a known one violates the same check", () => {
    const root = temporaryFolder();
    const fork = join(root, 'src', LIBRARY);
    cpSync(goPackage(LIBRARY), fork, { recursive: true, dereference: true });
    const source = readFileSync(join(fork, 'raft.go'), 'utf8');
    writeFileSync(join(fork, 'raft.go'), source.replace('if v.quorumSize == 1 {', 'if true {'));
    const GOPATH = [root, process.env['GOPATH'] ?? []].flat().join(delimiter);
    const failure = failureOf(load({ env: { GOPATH } }), scheduleOf('verify-counts-old-reply'));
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
    expect(() => load({ features: { preVote: true } })).toThrow('has no Config.PreVoteDisabled');
  });

  nightlyTest('the plain Go tests confirm the same bugs', () => {
    const GOPATH = [process.env['GOPATH'] ?? [], '/usr/share/gocode'].flat().join(delimiter);
    const { stdout } = spawnSync('go', ['test', '-v', '-vet=off'], {
      cwd: 'examples/hashicorp/reproduce',
      env: { ...process.env, GO111MODULE: 'off', GOPATH },
      encoding: 'utf8',
    });
    expect(stdout.match(/^--- PASS/gm)).toHaveLength(NAMES.length - LATER.length);
  });
});
