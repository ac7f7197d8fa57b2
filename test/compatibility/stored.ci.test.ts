import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { raft } from '../../raft/index.ts';
import { exportNamed } from '../../record/exports/index.ts';
import { traceOf } from '../../record/exports/trace/from-recording.ts';
import { recordingOfTrace } from '../../record/exports/trace/stored/recording.ts';
import { Recording } from '../../record/recording.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { runProgramAlone } from '../program.ts';
import { temporaryFolder } from '../temporary-folder.ts';

test.each([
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
