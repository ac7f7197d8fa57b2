import { expect, test } from '@jest/globals';
import { diskFaultOf, failDisk } from './failing-disk.ts';

const DAMAGE = { kind: 'damage', bit: 0 };
const ERROR = { kind: 'write', code: 'EIO', after: 0, count: 1, keptPercent: 0 };

/** There are three voters, and `earlier` is a configuration that they once had. */
function worldOf({
  errors = true,
  damage = true,
  up = false,
  healed = false,
  faults = {},
  lostForGood,
  earlier,
}) {
  const configuration = { voters: [1, 2, 3], outgoing: [] };
  return {
    healed,
    peer: { adapterTraits: { diskFaults: { errors, damage } } },
    config: { lostForGood },
    ledger: { configurations: [{ configuration: { ...configuration, ...earlier } }] },
    nodes: [0, 1, 2, 3].map((id) => ({
      up,
      configuration,
      bootstrap: configuration,
      disk: { fault: faults[id] ?? null },
    })),
  };
}

test.each([
  [ERROR, { up: true }, true],
  [ERROR, { errors: false }, false],
  [ERROR, { healed: true }, false],
  [ERROR, { faults: { 1: DAMAGE } }, false],
  [DAMAGE, { faults: { 2: ERROR } }, true],
  [DAMAGE, { damage: false }, false],
  [DAMAGE, { up: true }, false],
  [DAMAGE, { faults: { 2: DAMAGE } }, false],
  [DAMAGE, { lostForGood: [2] }, false],
  [DAMAGE, { earlier: { voters: [1, 2] } }, false],
  [DAMAGE, { earlier: { outgoing: [1] } }, false],
  [DAMAGE, { earlier: { voters: [2] } }, true],
])('whether n1 may get %j with %j is %p', (fault, situation, isAllowed) => {
  const world = worldOf(situation);
  expect(failDisk(world, 1, fault)).toBe(isAllowed);
  expect(world.nodes[1].disk.fault === fault).toBe(isAllowed);
});

test('a fault of the timeline without details fails the next write', () => {
  expect(diskFaultOf({ reason: 'io-error' })).toEqual(ERROR);
  expect(diskFaultOf({ reason: 'full' })).toEqual({ ...ERROR, code: 'ENOSPC' });
  expect(diskFaultOf({ reason: 'full', fault: DAMAGE })).toBe(DAMAGE);
});
