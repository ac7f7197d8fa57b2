/** The step and the action whose line a report names first. test/look-at/ checks the lines themselves. */
import { expect, test } from '@jest/globals';
import { modernRaft } from '../../raft/index.ts';
import { recordingOfBug } from '../../test/marked-bugs.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { decided, deliver, timeout } from '../counterexample/testing.ts';
import { Recording } from '../recording.ts';
import { conflictOf, describeLines, diagnosisRows, withSources } from './conflict.ts';

/** A locator that finds every line. The line's number is that of its event. */
const everywhere = (_recording, requests) =>
  requests.map(({ event, focus }) => ({
    file: `${focus?.actions[0]}.ts`,
    line: event,
    action: focus?.actions[0] ?? 'handle',
    helpers: [],
    callers: [],
    code: null,
  }));

function record(peer, decisions, without = []) {
  const schedule = decided(decisions);
  const config = { ...schedule.config, checksVersion: 4, without, options: { preVote: false } };
  return new Recording(peer, { ...schedule, config }, { strict: false });
}

test.each([
  ['early-vote', 'term', 'incomplete'],
  ['match-from-own-log', 'progress', undefined],
  ['upper-median', 'commitIndex', undefined],
])('the last write of %s is about %s', (bug, action, write) => {
  const { focus } = withSources(recordingOfBug(bug), everywhere).lastWrite;
  expect([focus.actions[0], focus.write]).toEqual([action, write]);
});

test('a false acknowledgement is named at its sender, ahead of the leader that believed it', () => {
  const peer = {
    ...modernRaft,
    step(config, state, input) {
      const result = modernRaft.step(config, state, input);
      if (input.message?.type !== 'AppendEntries') return result;
      const sends = result.effects.filter(({ type }) => type === 'send');
      return { state, effects: sends.map((each) => ({ ...each, requires: 0 })) };
    },
  };
  const exchange = (kind) => [deliver(kind, 1, 2), deliver(`${kind}Reply`, 2, 1)];
  const recording = record(
    peer,
    [timeout(1), ...exchange('RequestVote'), ...exchange('AppendEntries')],
    ['Effect Ordering'],
  );
  const conflict = withSources(recording, everywhere);
  const { event, node } = conflict.lastWrite;
  expect(recording.violation).toMatchObject({ property: 'Match Truth', peer: 1 });
  expect(node).toBe(2);
  expect(describeLines(conflict)[1]).toMatch(new RegExp(`^near send.ts:${event}\\b`));
});

test('a message that waited for a write belongs to the step that issued it', () => {
  const append = {
    type: 'AppendEntries',
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries: [],
    leaderCommit: 0,
  };
  const peer = {
    ...modernRaft,
    step(config, before, input) {
      const { state, effects } = modernRaft.step(config, before, input);
      if (state.role !== 'follower' || state.term === before.term) return { state, effects };
      const message = { ...append, term: state.term };
      return {
        state,
        effects: [...effects, { type: 'send', to: 3, message, requires: state.hardStateToken }],
      };
    },
  };
  const recording = record(peer, [timeout(1), deliver('RequestVote', 1, 2)]);
  const { event, focus } = withSources(recording, everywhere).lastWrite;
  expect(recording.violation.property).toBe('Only Leaders Replicate');
  expect([recording.events[event].name, recording.events[recording.violationAt].name]).toEqual([
    'deliver',
    'persisted',
  ]);
  expect(focus).toMatchObject({ actions: ['send'], to: 3, type: 'AppendEntries' });
});

ciTest('a liveness failure lists configurations if the peer can change them', () => {
  const rows = (bug) =>
    diagnosisRows(conflictOf(recordingOfBug(bug))).filter(({ label }) => label === 'Members');
  expect(rows('joint-for-ever')).toMatchObject([{ text: expect.stringMatching(/^n\d.* n\d/) }]);
  expect(rows('vector-comparison')).toEqual([]);
});
