import { expect, test } from '@jest/globals';
import { identityDigest } from '../../campaign/engine/failure-log.ts';
import { PLANTED_BUGS } from '../../scenarios/bugs/index.ts';
import { leading } from '../tier.ts';
import { identitiesOf, readGoldenIdentities } from './identities.ts';

const golden = readGoldenIdentities();

test('the snapshot has an identity for every planted bug, and no other', () => {
  expect(Object.keys(golden).toSorted()).toEqual(PLANTED_BUGS.map(({ name }) => name).toSorted());
  expect(Object.entries(golden).filter(([, each]) => each.stored === null)).toEqual([]);
});

/** These identities are the first to change with a weight of record/cause/conflict.ts. */
const SENSITIVE = [
  'repeated-request',
  'lease-from-answer',
  'term-not-saved',
  'tail-forgotten',
  'match-goes-back',
];

const bugs = [...new Set([...SENSITIVE, ...Object.keys(golden)])];

test.each(leading(bugs, SENSITIVE.length))('%s keeps its identities', (name) => {
  expect(identitiesOf(name)).toEqual(golden[name]);
});

test('files keep the digest under which they store an identity', () => {
  expect(identityDigest(golden['double-vote']!.default!)).toBe('7cd67b3d65405be6');
});
