/** The report of a campaign in which an old bug has recurred. */
import { resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { readRegressions, regressionsFor } from '../../../campaign/corpus/regressions.ts';
import { EMPTY_STATE } from '../../../campaign/kinds/fuzz/fuzz.ts';
import { scenarioNamed } from '../../../scenarios/index.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { withRenamedTimer } from '../../../test/peers/renamed.ts';
import { Reporters } from '../../options/reporters.ts';
import type { Terminal } from '../../output/terminal.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { conductFuzz, type FuzzCampaign } from './conclude.ts';
import { ciTest } from '../../../test/tiered-test.ts';

const chaos = scenarioNamed('chaos')!;
const canary = scenarioNamed('canary')!;
const corpus = readRegressions(resolve('scenarios/regressions'));

/** Replays the corpus before a campaign whose time ends before its first seed. */
async function replay(scenario: Scenario): Promise<{ code: number; text: string }> {
  const lines: string[] = [];
  const terminal: Terminal = {
    out: (line) => lines.push(line),
    err: (line) => lines.push(line),
    style: (_style, text) => text,
    data: () => undefined,
    styleErr: (_style, text) => text,
    columns: 1_000,
  };
  const spec = { scenario: scenario.name, peersMin: 5, peersMax: 5, firstSeed: 1n, lastSeed: 9n };
  const none = { ...EMPTY_STATE, spec, hash: '', failures: [], divergences: [], error: null };
  const campaign: FuzzCampaign = {
    scenario,
    spec,
    regressions: regressionsFor(scenario, corpus),
    maxFailures: 1,
    earlier: [],
    failuresDirectory: temporaryFolder(),
    strict: false,
    verbose: false,
    shrink: false,
    pages: null,
    work: '1 worker',
    missing: null,
    seeds: async () => ({ outcome: { ...none, endedBy: 'time' } }),
  };
  const watch = { nowMs: () => 0, interrupt: new AbortController().signal, pause() {} };
  const code = await conductFuzz(campaign, new Reporters(terminal, ['console']), watch);
  return { code, text: lines.join('\n') };
}

test('a regression is reported like any failure, by its name (exit code 1)', async () => {
  const { code, text } = await replay({ ...chaos, peer: canary.peer });
  const origin = 'regression two-votes-in-a-term, scenario chaos';
  expect(text).toContain(`VIOLATION of Vote Once (local) in ${origin}`);
  expect(text).toContain('Violation  n1 voted for n2 in term 1 after it had voted for n1.');
  expect(text).toMatch(/Cause [^]+Replay +.* replay .*\/vote-once-[0-9a-f]{16}\.json\n/);
  expect(text).toContain('Scenario chaos, no seeds: ended by failing regressions');
  expect(text).toContain('VIOLATED: 1 regression violated an invariant');
  expect(text).not.toMatch(/^ {2}(?:Peer|Checks) /m);
  expect(text).toMatch(/Continue .* fuzz --scenario chaos --servers 5 --max-failures 2$/m);
  expect(code).toBe(1);
});

test('a corpus that passes has a line, and is no substitute for seeds (exit code 5)', async () => {
  const { code, text } = await replay(chaos);
  const { length } = corpus;
  expect(text).toContain(
    `Saved      ${length} regressions replayed first, of which ${length} pass`,
  );
  expect([code, text]).toEqual([5, expect.stringContaining('UNKNOWN: no run was finished')]);
  expect((await replay(canary)).text).toContain(
    'Saved      1 regression replayed first, of which 1 shows the planted bug',
  );
});

ciTest('a regression that is adapted to its bug is reported as a violation', async () => {
  const { text } = await replay({ ...chaos, peer: withRenamedTimer(canary.peer, 'election') });
  expect(text).toContain('VIOLATION of Vote Once (local) in regression two-votes-in-a-term');
  expect(text).not.toContain('the schedule no longer applies');
});

test('an error that ends the round is reported with its exit code', async () => {
  let steps = 0;
  const { peer } = chaos;
  const step = (config, state, input) =>
    steps++ === 0 ? { state, effects: [] } : peer.step(config, state, input);
  const { code, text } = await replay({ ...chaos, peer: { ...peer, step } });
  expect([code, text]).toEqual([4, expect.stringContaining('NOT DETERMINISTIC')]);
});
