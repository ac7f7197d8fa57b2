/** The history of a stall shows the very request that the stall is about. */
import { expect, test } from '@jest/globals';
import { linesOf, matches, Sketch } from '../../test/reports/sketch.ts';
import { stallKeyOf } from '../cause/rounds.ts';
import { Steps } from '../cause/steps.ts';
import { stallRows } from './stall-rows.ts';

const LEADER = { role: 'leader', term: 1, progress: matches(0, 0, 0) };
const read = (id) => ({ type: 'read', id });
const refusing = (id) => ({ does: [{ type: 'requestDropped', id }] });

/** The events in which the history shows a request. */
const requestsIn = (steps) =>
  linesOf(stallRows(steps)).flatMap((line) => /^#\d+(?= n\d receives a request)/.exec(line) ?? []);

test.each([
  ['read', read('stuck')],
  ['proposal', { type: 'propose', id: 'stuck', command: 1 }],
])('a %s from before the wait', (operation, request) => {
  const run = new Sketch([LEADER]).ask(1, read('served')).ask(1, request).fire(1).fire(1);
  const facts = { server: 1, operation, request: 'stuck', sinceUs: 2000 };
  expect(requestsIn(run.stall('not-answered', facts))).toEqual(['#1']);
});

test('the one request of a burst that was lost', () => {
  const run = new Sketch([LEADER]).ask(1, read('a')).ask(1, read('b')).ask(1, read('c'));
  const facts = { server: 1, operation: 'read', request: 'b' };
  expect(requestsIn(run.stall('lost', facts))).toEqual(['#1']);
});

test('an earlier membership change, and the one that it holds up', () => {
  const change = (id) => ({ type: 'reconfigure', id, voters: [1], learners: [] });
  const run = new Sketch([LEADER]).ask(1, change('a')).fire(1).ask(1, change('b'), refusing('b'));
  const facts = { joiner: 3, request: 'a', sinceUs: 1000 };
  expect(requestsIn(run.stall('not-reconfigured', facts))).toEqual(['#0', '#2']);
});

test('a read at a follower that has changed its role since', () => {
  const run = new Sketch([LEADER])
    .ask(2, read('a'))
    .ask(1, read('b'))
    .fire(2, { role: 'candidate' });
  const facts = { server: 2, operation: 'read' };
  expect(requestsIn(run.stall('follower-not-read', facts))).toEqual(['#0']);
});

test('a transfer that has reached no leader', () => {
  const run = new Sketch([LEADER]).ask(2, { type: 'transfer', to: 3 });
  expect(requestsIn(run.stall('not-handed-over', { to: 3 }))).toEqual(['#0']);
});

test('the identity of a stall does not depend on such a request', () => {
  const run = new Sketch([LEADER]).ask(1, read('a')).fire(1);
  const { recording } = run.stall('not-answered', {
    operation: 'read',
    request: 'a',
    sinceUs: 1000,
  });
  expect(stallKeyOf(new Steps(recording, true))).toBe('silence');
});
