import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import { runProgramAlone, type Ended } from '../../test/program.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';

jest.setTimeout(120_000);

/** Runs a command in a project whose configuration names `scenario`. */
function runWith(scenario: string, command: string): Promise<Ended> {
  const cwd = temporaryFolder();
  writeFileSync(join(cwd, 'raft-sim.config.mjs'), `export default { scenario: '${scenario}' };`);
  return runProgramAlone(command.split(' '), { cwd });
}

test('the configuration names the scenario of seeds and campaigns', async () => {
  expect((await runWith('adaptive-2', 'replay 3')).out).toContain('scenario adaptive-2');
  const { out, code } = await runWith('adaptive-2', 'fuzz --seeds 3..4 --jobs 1');
  expect([code, /Scenario [\w-]+/.exec(out)?.[0]]).toEqual([0, 'Scenario adaptive-2']);
  expect(out).not.toContain('--scenario adaptive-2');
});

test('the command line overrides it, and a pass of adaptive-1 mentions adaptive-5', async () => {
  const { out } = await runWith('adaptive-2', 'fuzz --seeds 3..4 --jobs 1 --scenario adaptive-1');
  expect(out).toMatch(/Scenario adaptive-1.*Remedy +add --scenario adaptive-5/s);
});

test('an unknown scenario is an error of the configuration', async () => {
  const { code, err } = await runWith('adaptive-9', 'replay 3');
  expect([code, err]).toEqual([2, expect.stringMatching(/raft-sim.config.mjs.*adaptive-9/s)]);
});
