/** The stalls of baselines whose identities have version 1. */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { run } from '../../test/command-line.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { identityDigest } from '../engine/failure-log.ts';
import { compareWithBaseline, readBaseline } from './baseline.ts';
import { findBySymptom, migrateStalls } from './stall-symptoms.ts';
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
    const { peer, baseline } = JSON.parse(readFileSync(path, 'utf8'));
    const { known } = readBaseline(path, {
      peer: peer.name,
      scenario: 'adaptive-5',
      servers: baseline.servers,
    })!;
    expect(findBySymptom(known, `${HEAL}: ${code}; Ack`)).toBe(known![0]);
    expect(findBySymptom(known, `${HEAL}: no-leader; Ack`)).toBeUndefined();
  },
);

test('a digest with an unknown name matches its whole check, but a defect and a safety failure stay exact', () => {
  const defect = entry('Known defect: stuck');
  const old = [entry(`${HEAL}: no-leader; changed-state mine`), defect, entry('x', 'Vote Once')];
  const known = migrateStalls(old, new Map([[defect.signature, 'stuck']]));
  expect(known).toEqual([{ ...old[0], symptom: HEAL }, defect, old[2]]);
  const identities = [`${HEAL}: not-read; read`, 'Regression: stuck', 'Vote Once: twice'];
  expect(identities.map((each) => findBySymptom(known, each))).toEqual([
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
const LOOSE = /runs? matched liveness failures of an earlier version only loosely/;

// A schedule file is replayed, and so gets an exact identity.
ciTest.each([
  ['counts', true],
  ['stall', false],
])('the stall of %s.json stays known', async (name, isLoose) => {
  const known = ['--known', `${STORED}/stalls/${name}.json`];
  const { code, out } = await run(...FUZZ, ...QUICK, ...known, '--failures', temporaryFolder());
  expect([code, LOOSE.test(out.replaceAll(/\s+/g, ' '))]).toEqual([0, isLoose]);
});

test('a baseline with identities of version 2 is exact', () => {
  const population = {
    peer: 'modern-raft',
    scenario: 'bug-joint-for-ever',
    servers: { min: 3, max: 3 },
  };
  const { known } = readBaseline('test/compatibility/stored/0.9.0/stalls/counts.json', population)!;
  expect(known!.map(({ property, symptom }) => [property, symptom])).toEqual([[HEAL, undefined]]);
});
