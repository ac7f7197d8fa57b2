/** `npm test`: the election tests with a few seeds. They fail until you write leader election. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { goLab, LAB_TESTS, runLabClass } from 'raft-sim/lab';

const make = await goLab(new URL('raft', import.meta.url));

// The library has the names of 2022, when Raft was the course's second lab.
for (const each of LAB_TESTS.filter(({ part }) => part === '2A')) {
  void test(each.title, async () => {
    for (let seed = 1; seed <= 10; seed++) {
      const { report } = await runLabClass(each, { make, seed });
      assert.equal(report.failure, null, `with seed ${seed}`);
    }
  });
}
