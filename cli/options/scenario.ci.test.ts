import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { type Ended } from '../../test/program.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { runInFolder } from '../../test/command-in-folder.ts';

/** Runs a command in a project whose configuration names `scenario`. */
function runWith(scenario: string, command: string): Promise<Ended> {
  const cwd = temporaryFolder();
  writeFileSync(join(cwd, 'raft-sim.config.mjs'), `export default { scenario: '${scenario}' };`);
  return runInFolder(command.split(' '), { cwd });
}

test('the configuration names the scenario of seeds, and the command line overrides it', async () => {
  expect((await runWith('calm', 'replay 3')).out).toContain('scenario calm');
  const { out } = await runWith('calm', 'replay 3 --scenario adaptive-3');
  expect(out).toContain('Seed adaptive-5:3: scenario adaptive-5');
});

test("a former name in the configuration runs today's scenario, under today's name", async () => {
  const { out, code } = await runWith('adaptive-4', 'fuzz --seeds 3..4 --jobs 1');
  expect([code, /Scenario [\w-]+/.exec(out)?.[0]]).toEqual([0, 'Scenario adaptive-5']);
  expect(out).not.toMatch(/adaptive-4|--scenario/);
});

test('ask keeps its timed runs, and says that they are not those of the project', async () => {
  const { out } = await runWith('adaptive-4', 'ask elected --seeds 1 --servers 1 --jobs 1');
  expect(out).toContain("chaos is not the project's scenario; --scenario adaptive-5 selects that");
});

test('an unknown scenario is an error of the configuration', async () => {
  const { code, err } = await runWith('adaptive-9', 'replay 3');
  expect([code, err]).toEqual([2, expect.stringMatching(/raft-sim.config.mjs.*adaptive-9/s)]);
});
