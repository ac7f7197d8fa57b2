/** Bugs whose faulty step is known by construction. */
import { describe, expect, test } from '@jest/globals';
import type { Peer } from '../../contract/peer.ts';
import { modernRaft, type ModernRaftPeer } from '../../raft/index.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { readForAnyPeer } from '../../project/files/read-schedule.ts';
import { withClients } from '../../scenarios/subject.ts';
import { recordingOfBug } from '../../test/marked-bugs.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { diagnose, diagnosisOf } from '../counterexample/diagnosis.ts';
import { decided, deliver, timeout } from '../counterexample/testing.ts';

function withOptions(schedule: Schedule, options: Record<string, boolean>): Schedule {
  return { ...schedule, config: { ...schedule.config, options } };
}

const N1_COMMITS: readonly Decision[] = [
  timeout(1),
  deliver('RequestVote', 1, 2),
  deliver('RequestVoteReply', 2, 1),
  deliver('AppendEntries', 1, 2),
  deliver('AppendEntriesReply', 2, 1),
];

describe('a cause', () => {
  test('is the step that takes office on pre-votes, and not the later election', () => {
    const peer: ModernRaftPeer = {
      ...modernRaft,
      step(config, before, input) {
        const { state, effects } = modernRaft.step(config, before, input);
        const stands =
          input.type === 'message' && before.role !== 'candidate' && state.role === 'candidate';
        return { state: stands ? { ...state, votes: 1 << (input.from - 1) } : state, effects };
      },
    };
    const poll = (node: number): Decision[] => [timeout(node), deliver('PreVote', node, 3)];
    const decisions = [
      ...poll(1),
      ...poll(2),
      deliver('PreVoteReply', 3, 1),
      deliver('PreVoteReply', 3, 2),
    ];
    const schedule = withOptions(decided(decisions), { preVote: true });
    // A local check would detect the first election itself.
    const config = { ...schedule.config, checks: 'end-to-end' };
    const { cause, suspects, detection } = diagnose(peer as Peer, { ...schedule, config })!;
    expect(cause).toMatchObject({ step: 5, node: 1, rule: 'Raft §5.2' });
    expect(cause!.text).toContain('with the votes of n1 only');
    expect(suspects.map(({ step }) => step)).toEqual([5]);
    expect(detection.step).toBe(6);
  });

  test('is not claimed for a step that may only have been misled by its message', () => {
    const { cause, suspects } = diagnosisOf(recordingOfBug('entries-in-place-of-snapshot'))!;
    expect(cause).toBeNull();
    expect(suspects.slice(0, 3).map(({ event }) => event)).toEqual(
      expect.arrayContaining([18, 19]),
    );
  });
});

describe('the suspects', () => {
  ciTest('of a leader that never backs off start with the rejection that it ignores', () => {
    const recording = recordingOfBug('hint-never-goes-back');
    const [first] = diagnosisOf(recording)!.suspects;
    expect(recording.events[first!.event]!.what).toContain('rejects');
  });

  test('are absent from a run that passes', () => {
    expect(diagnose(modernRaft as Peer, decided(N1_COMMITS))).toBeNull();
  });
});

test('a snapshot that its receiver has changed is not blamed on its sender', () => {
  const step = (config, state, input) => {
    const offered = input.message?.snapshot;
    const snapshot = offered && state.kept && { ...offered, data: state.kept.data };
    const given = snapshot ? { ...input, message: { ...input.message, snapshot } } : input;
    const next = modernRaft.step(config, state, given);
    return { ...next, state: { ...next.state, kept: state.kept ?? offered } };
  };
  const { schedule } = readForAnyPeer('test/peers/old-snapshot-data.json').file;
  const { suspects, detection } = diagnose(withClients({ ...modernRaft, step }), schedule);
  expect(suspects[0]).toMatchObject({ node: 2, event: detection.event });
});
