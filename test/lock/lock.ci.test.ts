/** The lock and its planted bugs, through the built program, which steps through the service. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/cluster.ts';
import { model } from '../../examples/lock/model.ts';
import { outcomeOf, runSeeds } from '../../host/class/testing.ts';
import { hostRaft } from '../../host/host-raft.ts';
import { foundBy } from '../found-seed.ts';
import { PACKAGE, runProgramAlone, type Ended } from '../program.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { scaleOf, sized } from '../tier.ts';
import { BUGS, writeLock } from './locks.ts';
import { runInFolder } from '../command-in-folder.ts';

const root = temporaryFolder();

function newProject(name: string): string {
  const folder = join(root, name.replaceAll(/\W/g, '-'));
  mkdirSync(join(folder, 'node_modules'), { recursive: true });
  symlinkSync(PACKAGE, join(folder, 'node_modules/raft-sim'));
  symlinkSync(resolve('node_modules/fast-check'), join(folder, 'node_modules/fast-check'));
  return folder;
}

function fuzz(cwd: string, peer: string, seeds: string, start = runInFolder): Promise<Ended> {
  return start(['fuzz', '--peer', peer, '--seeds', seeds, '--jobs', '1', '--no-shrink'], { cwd });
}

/** In these cases, the report of a long run may name only the restarts, so they replay a shrunk one. */
const SAVED = {
  'pure a token that repeats after a restart': 'test/guests/runs/token-repeats.json',
};

const HOSTS = ['pure', 'class'] as const;

/** The hosts take turns with the bugs. With a `SCALE`, each has them all. */
const bugsOf = (host: string) =>
  Object.keys(BUGS).filter((_, at) => scaleOf() > 1 || HOSTS[(at + 1) % 2] === host);

describe.each(HOSTS)('the %s lock', (host) => {
  test('passes', async () => {
    const folder = newProject(host);
    const seeds = `1..${sized(8)}`;
    expect(await fuzz(folder, writeLock(folder, host), seeds)).toMatchObject({ code: 0 });
  });

  test.each(bugsOf(host))('has its function named for %s', async (bug) => {
    const [named, ...edits] = BUGS[bug]![host];
    const folder = newProject(`${host} ${bug}`);
    const peer = writeLock(folder, host, edits);
    const saved = SAVED[`${host} ${bug}`];
    // Only a process finds the lines of a pure peer.
    const start = host === 'pure' ? runProgramAlone : runInFolder;
    const place = new RegExp(`lock(-server)?\\.ts:\\d+\\s+in\\s+${named}\\b`);
    // A report names the function whose answer the model rejects. In some runs, that is a later call of another one.
    async function from(first, last) {
      const ended = await fuzz(folder, peer, `${first}..${last}`, start);
      const seed = Number(/in seed \S+:(\d+)/.exec(ended.out)?.[1]);
      if (place.test(ended.out)) return { ...ended, seed };
      return seed < last ? from(seed + 1, last) : null;
    }
    const { code, out } = await (saved === undefined
      ? foundBy(`${host} ${bug}`, 1_000, from)
      : start(['replay', resolve(saved), '--peer', peer], { cwd: folder }));
    expect(code).toBe(1);
    expect(out).toMatch(place);
  });
});

test("the example's own test passes", () => {
  const folder = newProject('example');
  writeLock(folder, 'pure');
  // The example draws new seeds each time, but a push must not fail by chance.
  const file = join(folder, 'examples/lock/lock.test.ts');
  writeFileSync(
    file,
    readFileSync(file, 'utf8').replaceAll(/numRuns: \d+/g, 'seed: 1, numRuns: 10'),
  );
  const args = ['--import', 'tsx', '--test-reporter=tap', file];
  expect(execFileSync(process.execPath, args, { encoding: 'utf8' })).toContain('# pass 3');
});

test('a replica that applies a retry again has its line named', async () => {
  const folder = newProject('retry');
  writeFileSync(
    join(folder, 'counter.mjs'),
    `import { raft } from 'raft-sim';
function add(total) {
  return [total + 1, total + 1];
}
const replica = { initial: 0, apply: (total) => add(total), read: (total) => total };
export default { ...raft, service: { name: 'counter', initial: 0, apply: add, request: () => 1, replica } };
`,
  );
  expect((await fuzz(folder, 'counter.mjs', '1..100', runProgramAlone)).out).toMatch(
    /counter\.mjs:3\s+in\s+add/,
  );
});

const CLASS = { entry: resolve('test/lock/lock-adapter.ts'), service: model };

test('a script reaches a class through `execute`, and the model gets the time of its clock', async () => {
  const cluster = new Cluster(await hostRaft(CLASS));
  cluster.elect(1);
  expect([1, 1, 2].map((server) => cluster.call(server, { f: 'acquire' }))).toEqual([
    1,
    false,
    undefined,
  ]);
  expect(cluster.call(1, { f: 'validate', token: 1 })).toBe(true);
  const untilMs = cluster.operations()[0]!.times!.calledMs + 200;
  expect(cluster.serviceState(1)).toEqual({ counter: 1, holder: 1, untilMs });
});

test('a class whose followers refuse reads fails if it has promised them', async () => {
  const peer = await hostRaft({ ...CLASS, followerReads: true });
  expect(outcomeOf(runSeeds(peer, 1, 20))).toBe('Liveness After Heal: follower-not-read');
});
