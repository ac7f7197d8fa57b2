import { expect, test } from '@jest/globals';
import { modernRaft } from '../../raft/index.ts';
import { withClients } from '../../scenarios/subject.ts';
import { runSchedule } from '../run.ts';
import { simulate } from '../simulate.ts';
import { withDecisions } from '../to-decisions.ts';
import { mayEmptyDisk } from './empty-disk.ts';
import { savedRun } from '../../test/peers/saved.ts';

const peer = withClients(modernRaft);
const schedule = savedRun('emptied server joins again');
const decisions = schedule.decisions!;
const at = decisions.findIndex((each) => each.do === 'restart' && each.empty === true);
const { node } = decisions[at] as { node: number };

function after(count: number) {
  const simulation = simulate({
    peer,
    ...withDecisions(schedule, decisions.slice(0, count), false),
  });
  simulation.run();
  return simulation;
}

test('a removed server restarts with nothing, and catches up when it is added again', () => {
  expect(after(at).nodes[node]!.disk.term).toBeGreaterThan(0);
  const { view, disk } = after(at + 1).nodes[node]!;
  expect([view.term, view.log.lastIndex, disk.term, disk.log.lastIndex]).toEqual([0, 0, 0, 0]);
  const { nodes, violation } = after(decisions.length);
  expect(violation).toBeNull();
  expect(nodes[node]!.view.commitIndex).toBeGreaterThan(0);
});

test('a member keeps its disk, so shrinking cannot turn a removal into amnesia', () => {
  const crash = { do: 'crash', node, writes: 0, torn: null } as const;
  const { inapplicable } = runSchedule(
    peer,
    withDecisions(schedule, [crash, decisions[at]!], false),
  );
  expect(inapplicable).toMatchObject([{ at: 1, reason: { code: 'not-removed', node } }]);
});

test('a run replaces at most one disk', () => {
  expect(mayEmptyDisk(after(at), node)).toBe(true);
  expect(mayEmptyDisk(after(at + 1), node)).toBe(false);
});
