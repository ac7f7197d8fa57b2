import { expect, test } from '@jest/globals';
import { StateMachine } from './state-machine.ts';

test("a state with uncommitted no-ops does not stand for a later leader's snapshot", () => {
  const noOp = { term: 2, kind: 'noop' };
  const log = { snapshotIndex: 0, entryAt: (index) => (index === 1 ? noOp : undefined) };
  const machine = new StateMachine({ entries: log, hidesLog: false });
  machine.snapshot();
  expect(machine.compactUnread(1, 3)).toBeNull();
  expect(machine.compactUnread(1, 2)).toEqual({ history: [noOp] });
});
