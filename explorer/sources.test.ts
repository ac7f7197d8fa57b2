import { expect, test } from '@jest/globals';
import type { Peer, StepResult } from '../contract/index.ts';
import { conflictOf } from '../record/cause/conflict.ts';
import { scenarioNamed } from '../scenarios/index.ts';
import { decodeRun } from './decode.ts';
import { runPage } from './run-page.ts';
import { evidenceOf } from './sources.ts';
import { recordScenario } from './testing.ts';

/** The canary, which reports a line of `file` for every step as a program does. */
function reporting(file: string): Peer {
  const { peer } = scenarioNamed('canary')!;
  const sources = [{ action: 'handle', stack: [{ file, line: 7 }] }] as const;
  const noted = (result: StepResult<unknown>): StepResult<unknown> => ({ ...result, sources });
  return {
    ...peer,
    init: (...args) => noted(peer.init(...args)),
    step: (...args) => noted(peer.step(...args)),
  };
}

const recording = recordScenario('canary', 2, { peer: reporting('/elsewhere/private/raft.go') });

test('a program has lines for the conflict and many events, without foreign directories', () => {
  const evidence = evidenceOf(recording, true);
  expect(JSON.stringify(evidence)).not.toContain('/elsewhere');
  const sources = evidence.sources!;
  const { cause, earlier } = conflictOf(recording)!;
  expect(sources.map(({ event }) => event)).toEqual(
    expect.arrayContaining([cause, earlier!.event]),
  );
  expect(sources.length).toBeGreaterThan(30);
  expect(new Set(sources.map(({ file }) => file))).toEqual(new Set(['…/raft.go']));
});

test('a page without code has no lines', async () => {
  const [, payload] = /id="run">([^<]*)/.exec(await runPage(recording))!;
  const { sources, conflict } = await decodeRun(payload!);
  expect(sources).toBeNull();
  expect(new Set(conflict!.history!.rows.map(({ stack }) => stack.length))).toEqual(new Set([0]));
});
