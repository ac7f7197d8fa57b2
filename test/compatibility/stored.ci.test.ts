import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { raft } from '../../raft/index.ts';
import { exportNamed } from '../../record/exports/index.ts';
import { traceOf } from '../../record/exports/trace/from-recording.ts';
import { recordingOfTrace } from '../../record/exports/trace/stored/recording.ts';
import { Recording } from '../../record/recording.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { PACKAGE, runProgramAlone, SOURCES } from '../program.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { nightlyTest } from '../tiered-test.ts';

nightlyTest.each([
  ['chaos', 6],
  ['connections', 15],
  ['portfolio@macros', 2],
  ['portfolio@uniform', 1],
])('%s %d exports the same from its trace as from the run', (scenario, low) => {
  const seed = { high: 0, low };
  const live = new Recording(raft, { scenario, seed, ...scenarioNamed(scenario)!.draw(seed, 3) });
  const rebuilt = recordingOfTrace(traceOf(live), raft, scenario);
  for (const name of ['shiviz', 'perfetto', 'mermaid', 'history', 'porcupine', 'itf', 'tla']) {
    const format = exportNamed(name)!;
    expect(format.print(rebuilt, {})).toBe(format.print(live, {}));
  }
});

test("a user's peer keeps its code digest, on which merge and --since depend", async () => {
  const cwd = temporaryFolder();
  cpSync(new URL('stored/idle-raft.ts', import.meta.url), join(cwd, 'idle-raft.ts'));
  await runProgramAlone(
    'lab TestInitialElection2A --peer idle-raft.ts --seeds 1..2 --jobs 1'.split(' '),
    { cwd },
  );
  const [name] = readdirSync(join(cwd, 'failures'));
  const peerIn = (path: string | URL) => JSON.parse(readFileSync(path, 'utf8')).peer;
  expect(peerIn(join(cwd, 'failures', name!))).toEqual(
    peerIn(new URL('stored/f7a05a6/lab-run.json', import.meta.url)),
  );
});

describe("a user's pure peer", () => {
  function copyProject(name = '57d5cfd6/project'): string {
    const cwd = temporaryFolder();
    cpSync(new URL(`stored/${name}`, import.meta.url), cwd, { recursive: true });
    mkdirSync(join(cwd, 'node_modules'));
    symlinkSync(PACKAGE, join(cwd, 'node_modules/raft-sim'));
    return cwd;
  }

  const saved = ['57d5cfd6/project', '5dc65f86/projects/saved'];

  test.each(saved)('the saved test of %s fails until the bug is fixed', (name) => {
    const cwd = copyProject(name);
    const args = [...SOURCES.slice(0, 2), 'regressions/votes-twice.test.ts'];
    const runTest = () => spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
    expect(runTest()).toMatchObject({ status: 1, stdout: expect.stringMatching(/violation/i) });
    const peer = join(cwd, 'peer.ts');
    writeFileSync(peer, readFileSync(peer, 'utf8').replace('mayVoteFor: () => true', ''));
    expect(runTest()).toMatchObject({ status: 0, stdout: expect.stringContaining('pass 1') });
  });

  test('its shards merge', async () => {
    const cwd = copyProject();
    const args = ['merge', 'results', '--peer', 'peer.ts', '--regressions', temporaryFolder()];
    expect(await runProgramAlone(args, { cwd })).toMatchObject({
      code: 0,
      out: expect.stringContaining('4 runs'),
    });
  });
});
