/** A recovery may begin without clients, because a command would wake a cluster that has stalled. */
import { expect, test } from '@jest/globals';
import stalling from '../../bench/public-bugs/in-sample/no-snapshot-from-empty-log.ts';
import { conflictOf } from '../../record/cause/conflict.ts';
import { Recording } from '../../record/recording.ts';
import { replaySaved, savedRun } from '../peers/saved.ts';

const RUN = 'behind while idle';

test('a command at the start of the recovery would hide a stall of an idle cluster', () => {
  expect(replaySaved(stalling, RUN).violation?.code).toBe('behind-while-idle');
  expect(replaySaved(stalling, RUN, { idle: undefined }).verdict).toBe('pass');
});

test('the diagnosis of an idle stall is about the server that was behind then', () => {
  const recording = new Recording(stalling, savedRun(RUN));
  const { behind, untilUs } = recording.violation!.facts;
  const { suspects, repeats } = conflictOf(recording)!;
  expect(`${suspects[0]!.text} ${repeats}`).toContain(`n${behind[0]}`);
  for (const { event } of suspects)
    expect(recording.events[event]!.timeUs).toBeLessThanOrEqual(untilUs);
  expect(recording.events.at(-1)!.timeUs).toBeGreaterThan(untilUs);
});
