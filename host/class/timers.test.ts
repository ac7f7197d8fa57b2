import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { Timers } from './timers.ts';

test('a timer queues behind the last one that is not due later, whichever clock it follows', async () => {
  const setting = fc.record({ ms: fc.nat(8), dueUs: fc.nat(8) });
  const property = fc.property(fc.array(setting), fc.array(setting), (before, after) => {
    const timers = new Timers();
    const expected = [];
    [...before, ...after].forEach(({ ms, dueUs }, id) => {
      timers.isClockRead = id >= before.length;
      const timer = timers.add(id, ms, 'timeout', '', dueUs);
      timers.name(timer, ['shared']);
      const deadline = timers.isClockRead ? 'dueUs' : 'atMs';
      const last = expected.findLastIndex((each) => each[deadline] <= timer[deadline]);
      expected.splice(last + 1, 0, timer);
      expect(timers.queues.get('shared').timers.map((each) => each.id)).toEqual(
        expected.map((each) => each.id),
      );
    });
  });
  await fc.assert(property, { seed: 1 });
});
