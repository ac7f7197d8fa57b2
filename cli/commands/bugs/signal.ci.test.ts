/** `raft-sim bugs`, interrupted by a signal while its worker threads are in long trials. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { ended, startProgram } from '../../../test/program.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';

test('stops cleanly when interrupted (exit code 130), with partial results', async () => {
  const json = join(temporaryFolder(), 'some.json');
  // End-to-end checks take long to find this bug, so the signal arrives in time.
  const args = ['commit-by-counting', '--strategy', 'uniform', '--repeat', '1000', '--jobs', '1'];
  const child = startProgram(['bugs', ...args, '--oracles', 'end-to-end', '--json', json]);
  const outcome = ended(child);
  // Waits for the first sign of progress. If the command ends instead, the assertions fail.
  await new Promise<void>((seen) => {
    child.on('close', () => seen());
    child.stderr.on('data', (data: Buffer) => {
      if (/ of [0-9]+,000 trials/.test(data.toString())) seen();
    });
  });
  child.kill('SIGINT');
  const { code, out } = await outcome;
  expect(out).toMatch(/INCOMPLETE after [0-9,]+ trials: uniform found/);
  expect(JSON.parse(readFileSync(json, 'utf8'))).toMatchObject({ isComplete: false });
  expect(code).toBe(130);
});
