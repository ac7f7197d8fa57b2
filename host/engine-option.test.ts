import { expect, test } from '@jest/globals';
import { hostRaft } from './host-raft.ts';
import { ciTest } from '../test/tiered-test.ts';

const entry = 'examples/class/adapter.ts';

test('the engine QuickJS is refused with the step to take', async () => {
  const refusal = expect.objectContaining({
    code: 'E_USAGE',
    path: 'engine',
    message: expect.stringContaining('Remove that option, and use `fuzz`'),
  });
  await expect(hostRaft({ entry, engine: 'quickjs' })).rejects.toEqual(refusal);
  expect(() => hostRaft.sync({ entry, engine: 'quickjs' })).toThrow(refusal);
});

ciTest("`engine: 'node'` is accepted", async () => {
  expect(await hostRaft({ entry, engine: 'node' })).toHaveProperty('step');
});
