/** A diagnosis says only what the run shows. */
import { expect, test } from '@jest/globals';
import type { Peer } from '../../contract/peer.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { buildCounterexample } from '../counterexample/counterexample.ts';
import { printCounterexample } from '../counterexample/print.ts';
import { decided, deliver, timeout, TWO_VOTES } from '../counterexample/testing.ts';
import { sentenceOf } from '../format/events.ts';
import { formatEntries } from '../format/format.ts';
import { Recording } from '../recording.ts';
import { drawn } from '../testing.ts';
import { conflictOf } from './conflict.ts';

const { peer } = scenarioNamed('bug-double-vote')!;
const raft = scenarioNamed('calm')!.peer;

test('a disabled check gives no cause', () => {
  const schedule = decided([
    timeout(1),
    timeout(2),
    ...[1, 2].flatMap((id) => [deliver('RequestVote', id, 3), deliver('RequestVoteReply', 3, id)]),
  ]);
  const conflict = (without: readonly string[]) =>
    conflictOf(new Recording(peer, { ...schedule, config: { ...schedule.config, without } }))!;
  expect(conflict([]).misstep).toMatchObject({ node: 3, rule: 'Raft §5.2' });
  expect(conflict(['Vote Once'])).toMatchObject({ misstep: null });
});

test('a report states how the peer numbers its servers', () => {
  const text = (given: Peer): string =>
    printCounterexample(buildCounterexample(given, decided(TWO_VOTES))).join('\n');
  expect(text({ ...peer, firstServerNumber: 0 })).toContain('n1 is server 0, n2 is 1');
  expect(text(peer)).not.toContain('is server');
});

test('an unknown term, and the time of a decision, are omitted', () => {
  expect(formatEntries(2, [{ term: 0, command: 'x' }])).not.toContain('/0');
  expect(sentenceOf(new Recording(peer, decided(TWO_VOTES)), 0)).toMatch(/^#0 n1 election timer/);
});

ciTest('a liveness report says what repeats', () => {
  const deaf: Peer = {
    ...raft,
    step(config, state, input) {
      const isAppend = input.type === 'message' && input.message.type === 'AppendEntries';
      const result = raft.step(config, state, input);
      if (!isAppend) return result;
      // It follows the leader, but stores nothing.
      const timers = result.effects.filter(({ type }) => type === 'setTimer');
      return raft.view(result.state).log.lastIndex === 0 ? result : { state, effects: timers };
    },
  };
  const schedule = drawn('calm', 1, 3).schedule;
  const { repeats } = conflictOf(new Recording(deaf, schedule, { strict: false }))!;
  expect(repeats).toMatch(/^n\d handles .*AppendEntries .* from n\d .*its log ends at 0\/0/);
});
