/** The stalls that 0.8.0 stored in baselines, journals and shard results. */
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { run } from '../../test/command-line.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { identityDigest } from '../engine/failure-log.ts';
import { compareWithBaseline, readBaseline } from './baseline.ts';
import { findFormerStall, migrateStalls } from './deprecated-stalls.ts';
import type { KnownFailure } from './known.ts';

const STORED = 'test/compatibility/stored/d3c11a21';
const HEAL = 'Liveness After Heal';

function entry(identity: string, property = HEAL): KnownFailure {
  return { name: 'old.json', property, signature: identityDigest(identity), runs: 40 };
}

test.each(['not-applied', 'not-read', 'livelock'])(
  'a stored %s matches only its own symptom',
  (code) => {
    const path = `${STORED}/projects/liveness/walk-${code}.report.json`;
    const { peer, scenario, baseline } = JSON.parse(readFileSync(path, 'utf8'));
    const { known } = readBaseline(path, { peer: peer.name, scenario, servers: baseline.servers })!;
    expect(findFormerStall(known, `${HEAL}: ${code}; Ack`)).toBe(known![0]);
    expect(findFormerStall(known, `${HEAL}: no-leader; Ack`)).toBeUndefined();
  },
);

test('a digest with an unknown name matches its whole check, but a defect and a safety failure stay exact', () => {
  const defect = entry('Known defect: stuck');
  const old = [entry(`${HEAL}: no-leader; changed-state mine`), defect, entry('x', 'Vote Once')];
  const known = migrateStalls(old, new Map([[defect.signature, 'stuck']]));
  expect(known).toEqual([{ ...old[0], symptom: HEAL }, defect, old[2]]);
  const identities = [`${HEAL}: not-read; read`, 'Regression: stuck', 'Vote Once: twice'];
  expect(identities.map((each) => findFormerStall(known, each))).toEqual([
    known[0],
    undefined,
    undefined,
  ]);
});

test('the entries of one symptom share their rate, which can still rise', () => {
  const old = ['refused-vote', 'fixed-timeout'].map((kind) => entry(`${HEAL}: no-leader; ${kind}`));
  const baseline = { runs: 1000, checks: [HEAL], version: '0.8.0' };
  const risen = (now: number): unknown =>
    compareWithBaseline(migrateStalls(old, new Map()), baseline, {
      runs: 1000,
      knownRuns: { [old[0]!.signature]: now },
      unseenRuns: 0,
      unseenChecks: [],
    }).risen;
  expect([risen(80), risen(160)]).toEqual([[], [{ property: HEAL, before: 80, now: 160 }]]);
});

const FUZZ = 'fuzz --scenario bug-joint-for-ever --servers 3 --seeds 2..5 --max-failures 100'.split(
  ' ',
);
const QUICK = ['--jobs', '1', '--no-shrink', '--regressions', temporaryFolder()];
const LOOSE = /1 run matched liveness failures of an earlier version only loosely/;

function resultsWith(name: string): string {
  const folder = temporaryFolder();
  cpSync(`${STORED}/stalls/with-${name}`, folder, { recursive: true });
  return folder;
}

for (const name of ['counts', 'stall']) {
  ciTest(`shards of both versions merge if they know ${name}.json`, async () => {
    const results = resultsWith(name);
    const known = ['--known', `${STORED}/stalls/${name}.json`];
    const shard = await run(...FUZZ, ...QUICK, ...known, '--shard', '2/2', '--results', results);
    // A schedule file is replayed, and so gets an exact identity.
    expect([shard.code, LOOSE.test(shard.out.replaceAll(/\s+/g, ' '))]).toEqual([
      0,
      name === 'counts',
    ]);
    const merged = JSON.parse((await run('merge', results, '--reporter', 'json')).out);
    expect(merged).toMatchObject({ exitCode: 0, failures: [], counts: { violations: 2 } });
    expect(merged.known.flatMap(({ seeds }) => seeds).toSorted()).toEqual(['3', '4']);
    // The report has a former identity, so it must be migrated when it serves as a baseline.
    expect(merged.baseline.identityVersion).toBeUndefined();
  });
}

ciTest('a resumed journal still knows its stalls', async () => {
  const folder = resultsWith('stall');
  const { code, out } = await run(
    'fuzz',
    '--resume',
    join(folder, readdirSync(folder)[0]!),
    ...QUICK,
  );
  expect([code, out.replaceAll(/\s+/g, ' ')]).toEqual([0, expect.stringMatching(LOOSE)]);
});

test('a baseline of this version is exact', () => {
  const population = {
    peer: 'modern-raft',
    scenario: 'bug-joint-for-ever',
    servers: { min: 3, max: 3 },
  };
  const { known } = readBaseline('test/compatibility/stored/0.9.0/stalls/counts.json', population)!;
  expect(known!.map(({ property, symptom }) => [property, symptom])).toEqual([[HEAL, undefined]]);
});
