import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { Peer, StepResult } from '../contract/index.ts';
import { conflictOf } from '../record/cause/conflict.ts';
import { scenarioNamed } from '../scenarios/index.ts';
import { Sketch } from '../test/reports/sketch.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';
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

/** n1 raises its term in line `line` of `file`. The violation contradicts no earlier event. */
function raisedIn(file: string, line: number) {
  const run = new Sketch()
    .heal()
    .fire(2)
    .fire(1, { term: 1 })
    .fire(1)
    .fail({ property: 'Monotone Term', code: 'term-fell' }).recording;
  const stack = [
    { file, line, function: 'raise' },
    { file, line: 1, function: 'step' },
  ];
  const notes = [
    { action: 'term', key: 'term=1', stack },
    { key: 'input', stack: [] },
  ];
  return evidenceOf(Object.assign(run, { sources: (events) => events.map(() => notes) }), true);
}

test.each([
  ['raft.js', [2]],
  ['raft.mtsx', [2]],
  ['raft.js.go', [1, 2, 2, 3]],
])('a peer in %s has lines for the events %j', (file, events) => {
  expect(raisedIn(file, 1).sources!.map(({ event }) => event)).toEqual(events);
});

test('a row quotes twelve lines on each side, if its file has the line', () => {
  const file = join(temporaryFolder(), 'raft.ts');
  const lines = Array.from({ length: 40 }, (_, at) => `line${at + 1}();`);
  writeFileSync(file, lines.join('\n'));
  const { sources, findings } = raisedIn(file, 20);
  const [own, caller] = [
    { file: '…/raft.ts', line: 20, function: 'raise' },
    { file: '…/raft.ts', line: 1, function: 'step' },
  ];
  const code = { first: 8, lines: lines.slice(7, 32) };
  expect(sources).toEqual([{ ...own, event: 2, action: 'handle', callers: [caller], code }]);
  expect(findings).toMatchObject({
    cause: 3,
    suspects: [{ event: 3 }],
    history: { rows: [{ stack: [own, caller] }, { stack: [] }] },
  });
  expect([2, 40, 41].map((line) => raisedIn(file, line).sources![0]!.code?.first)).toEqual([
    1,
    28,
    undefined,
  ]);
});
