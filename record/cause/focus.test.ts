/** Which actions of a suspect step a report looks for. */
import { expect, test } from '@jest/globals';
import { focusOf } from './focus.ts';
import { hasEvidence, type FindingKind } from './kinds.ts';

function focus(kind: FindingKind | undefined, property: string, side = {}, violation = {}) {
  return focusOf({ event: 0, node: 1, text: '', kind, ...side }, {
    property,
    facts: {},
    ...violation,
  } as never);
}

test.each<[FindingKind, string[]]>([
  ['unconfirmed-read', ['answer']],
  ['applied-retry', ['apply']],
  ['committed-without-majority', ['commitIndex', 'apply']],
  ['ignored-newer-term', ['handle']],
  ['rewrote-entries', ['log', 'write']],
  ['changed-progress', ['progress']],
  ['counted-older-reply', ['progress', 'handle']],
  ['led-without-majority', ['role']],
  ['sent-as-leader', ['send']],
  ['lowered-term', ['term', 'role']],
  ['changed-vote', ['votedFor', 'send']],
  ['stored-incomplete', ['write', 'log']],
  ['answered-without-entry', ['log', 'send']],
  ['carried-vote', ['term']],
  ['obeyed-older-term', ['log', 'write', 'votedFor']],
  ['unsaved-vote', ['votedFor', 'term']],
])('the finding %s is about %j, whichever check has failed', (kind, actions) => {
  expect(focus(kind, 'Match Truth').actions).toEqual(actions);
});

test.each([
  ['Vote Once', ['votedFor', 'send']],
  ['Election Safety', ['role']],
  ['Next Beyond Match', ['progress']],
  ['Log Matching', ['log', 'write']],
  ['Apply Order', ['apply', 'commitIndex']],
  ['Commit Durability', ['commitIndex', 'apply']],
  ['Monotone Term', ['term']],
  ['Effect Ordering', ['send']],
  ['Fresh Reads', ['answer']],
  ['Restart Truth', ['votedFor', 'term', 'log']],
  ['Snapshot Truth', ['write']],
  ['Leader Heeded', ['handle']],
])('a step that only violates %s is about %j', (property, actions) => {
  expect(focus('offence', property)).toStrictEqual({ actions });
  expect(focus(undefined, property)).toStrictEqual({ actions });
});

test("any action may matter for a user's check, unless the finding has a focus of its own", () => {
  expect(focus('offence', 'My Check')).toBeUndefined();
  const own = { actions: ['answer'], request: 'r1' };
  expect(focus('changed-vote', 'Vote Once', { focus: own })).toEqual(own);
});

test('a wrongly applied entry is noticed where it is applied', () => {
  const first = (kind: FindingKind, violation: object) =>
    focus(kind, 'State Machine Safety', {}, violation).actions[0];
  expect(first('noticed', { misapplied: {} })).toBe('apply');
  expect([first('noticed', {}), first('offence', { misapplied: {} })]).toEqual([
    'commitIndex',
    'commitIndex',
  ]);
});

test("the receiver is the violation's only if the actions are too", () => {
  const receiver = (kind: FindingKind, to: unknown) =>
    focus(kind, 'Effect Ordering', { other: 2 }, { facts: { to } }).to;
  expect(receiver('offence', 3)).toBe(3);
  expect([receiver('sent-as-leader', 3), receiver('offence', 'leader')]).toEqual([2, 2]);
});

test('a wrong match index is told from the next index', () => {
  expect(focus('offence', 'Monotone Match').isMatch).toBe(true);
  expect(focus('invented-match', 'Commit Durability').isMatch).toBe(true);
});

test('a step that only shows the violation is no evidence, unlike one of an old page', () => {
  const kinds = ['noticed', 'changed-vote', undefined] as const;
  expect(kinds.map((kind) => hasEvidence(kind))).toEqual([false, true, true]);
});
