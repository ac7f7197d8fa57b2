/** The servers of a context share `URL`, so it must not carry anything from one to another. */
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { hostScript, runSeeds } from '../class/testing.ts';

test('a class that changes `URL` gets a new one at each start', async () => {
  const body = `if (new URL('http://a/b').mark) throw new Error('shared'); URL.prototype.mark = true;`;
  const [result] = runSeeds(await hostScript(temporaryFolder(), body), 1, 1, 'calm');
  expect(result!.violation?.kind).toBe('liveness');
});
