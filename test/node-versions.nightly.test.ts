/** Shrunk schedules give the same violation, events and hash on other versions of Node. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { join, resolve } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { saveRun } from '../project/files/save-run.ts';
import { shrink } from '../search/shrink/shrink.ts';
import { scenarioNamed } from '../scenarios/index.ts';
import { parseSeed } from '../sim/random/choose.ts';
import { nodeBinary } from './node-binaries.ts';
import { MAIN, runProgramAlone } from './program.ts';
import { temporaryFolder } from './temporary-folder.ts';
import { leading } from './tier.ts';

const MAJORS = ['20', '22', '24', '26'];

/** Planted bugs, each with a failing seed. */
const FAILING = leading(
  [
    ['canary', '11'],
    ['bug-truncates-always', '1'],
    ['bug-snapshot-past-applied', '2'],
    ['bug-vote-kept-in-new-term', '3'],
  ] as const,
  1,
  2,
);

const directory = temporaryFolder();
const fileOf = (scenario: string): string => join(directory, `${scenario}.json`);

beforeAll(() => {
  for (const [scenarioName, digits] of FAILING) {
    const scenario = scenarioNamed(scenarioName)!;
    const seed = parseSeed(digits)!;
    const schedule = { scenario: scenarioName, seed, ...scenario.draw(seed, 5) };
    const { best } = shrink(scenario.peer, schedule, 300)!;
    saveRun(scenario.peer, best.schedule, fileOf(scenarioName));
  }
});

const binaries = MAJORS.map((major) => ({ major, binary: nodeBinary(major) }));

for (const { major, binary } of binaries) {
  if (binary === null) {
    test.todo(`Node ${major}, which is not on this machine`);
    continue;
  }
  const run = (...args: readonly string[]): SpawnSyncReturns<string> =>
    spawnSync(binary, args, { cwd: resolve('.'), encoding: 'utf8', env: {} });

  test.each(FAILING)(`Node ${major}: %s, seed %s, is what was recorded`, (scenario, _seed) => {
    const { status, stdout, stderr } = run(MAIN, 'replay', fileOf(scenario));
    expect(stdout).toContain('reproduced: the same events and verdict as recorded');
    expect([status, stderr]).toEqual([1, '']);
  });

  test(`Node ${major} gives the same verdict on a history`, async () => {
    const args = ['check-history', 'examples/histories/stale-read.edn'];
    expect(run(MAIN, ...args)).toMatchObject({
      status: 1,
      stdout: (await runProgramAlone(args)).out,
    });
  });

  test(`Node ${major} is what ran`, () => {
    expect(run('--version').stdout).toContain(`v${major}.`);
  });
}
