/** `npm test`: part 2A of the lab with a few seeds. It fails until you write leader election. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LAB_TESTS, runLabClass } from 'raft-sim/lab';
import { make } from './raft.ts';

for (const each of LAB_TESTS.filter(({ name }) => name.endsWith('2A'))) {
  void test(each.name, async () => {
    for (let seed = 1; seed <= 10; seed++) {
      const { report } = await runLabClass(each, { make, seed });
      assert.equal(report.failure, null, `with seed ${seed}`);
    }
  });
}
