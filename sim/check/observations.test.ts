import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { raft } from '../../raft/index.ts';
import { focusOf } from '../../record/cause/focus.ts';
import { isProduct, readSources } from '../../tools/imports.ts';
import { completePeer } from '../peer/complete-peer.ts';
import { breach } from './finding.ts';
import { invariant } from './invariant.ts';
import { addCheckCounts, checkResults, NO_CHECK_COUNTS } from './invariants/catalogue.ts';
import { checksLostTo, useProjectInvariants } from './invariants/index.ts';
import { allRules, rulesFor } from './invariants/rules.ts';
import { violationOf } from './violation.ts';
import { ciTest } from '../../test/tiered-test.ts';

function mine(members) {
  return invariant({
    name: 'Mine',
    kind: 'local',
    statement: 'Nobody leads.',
    source: 'a test',
    breaches: { led: breach({ words: () => 'Somebody led.' }) },
    onElected: () => ({ code: 'led', facts: {} }),
    ...members,
  });
}

function using(custom, body) {
  useProjectInvariants([custom]);
  try {
    return body();
  } finally {
    useProjectInvariants([]);
  }
}

function statusFor(members, declarations) {
  return using(mine(members), () => {
    const peer = completePeer({ ...raft, ...declarations });
    const { invariants, unwatched } = rulesFor({}, peer);
    const results = checkResults(peer, NO_CHECK_COUNTS, unwatched);
    const { status, reason } = results.find(({ name }) => name === 'Mine');
    return { runs: invariants.some(({ name }) => name === 'Mine'), status, reason };
  });
}

test("a user's invariant does not run if the adapter hides what it observes", () => {
  const adapterTraits = { hidden: { 'commit index': 'show it' } };
  expect(statusFor({ observes: ['leader', 'commit index'] }, { adapterTraits })).toEqual({
    runs: false,
    status: 'not applicable',
    reason: 'show it',
  });
  expect(statusFor({ observes: ['leader'] }, { adapterTraits }).runs).toBe(true);
});

test.each([
  ['disk', { storage: 'blobs' }],
  ['log', { storage: 'hidden' }],
  ['service', {}],
  ['returns', {}],
  ['progress', { adapterTraits: { hidden: { progress: 'no' } } }],
])('an invariant that observes %s does not run for a peer with %j', (observation, declarations) => {
  const status = statusFor({ observes: [observation] }, declarations);
  expect(status).toMatchObject({ runs: false, status: 'not applicable' });
});

test("a user's invariant chooses its line, and whether a report says how to disable it", () => {
  const seen = (members) =>
    using(mine(members), () => {
      const violation = violationOf(mine(members), 1, { code: 'led', facts: {} });
      const side = { event: 0, node: 1, text: '', kind: 'offence' };
      return [
        focusOf(side, violation)?.actions,
        violation.notes?.[0].code === 'stricter-than-safety',
      ];
    });
  expect(seen({ actions: ['role'], stricterThanSafety: true })).toEqual([['role'], true]);
  expect(seen({})).toEqual([undefined, false]);
});

test.each([{ observes: ['comit index'] }, { actions: ['vote'] }, { observes: 'disk' }])(
  '%j is a usage error',
  (members) => {
    expect(() => mine(members)).toThrow(expect.objectContaining({ code: 'E_USAGE' }));
  },
);

/** These name checks as a user would, or read files that store the names. */
const MAY_NAME_CHECKS =
  /^(?:bench|examples|test|tools|scenarios|cli\/templates)\/|^raft\/peer|retired-|compatibility/;

ciTest('no product file but its own spells the name of a check', () => {
  const names = allRules().map(({ name }) => name);
  const spelt = readSources('.')
    .filter(({ path }) => isProduct(path) && !MAY_NAME_CHECKS.test(path))
    .flatMap(({ path }) => {
      const code = readFileSync(path, 'utf8').replaceAll(
        /^ *(?:\/?\*|name: |const NAME = ).*/gm,
        '',
      );
      return names.flatMap((name) => (code.includes(`'${name}'`) ? `${path}: ${name}` : []));
    });
  expect(spelt).toEqual([]);
});

test.each(['applied entries', 'commit index'])(
  'an adapter that hides the %s loses Commit Before Apply',
  (observation) => {
    const lost = checksLostTo({ [observation]: 'show it' });
    expect(lost['Commit Before Apply']).toBe('show it');
    expect(lost).not.toHaveProperty('Election Safety');
  },
);

test('the evaluations of several runs add up, check by check', () => {
  const runs = [
    { A: 1, B: 2 },
    { B: 3, C: 4 },
  ].map((evaluations) => ({ evaluations, lacks: [] }));
  expect(addCheckCounts(...runs).evaluations).toEqual({ A: 1, B: 5, C: 4 });
});
