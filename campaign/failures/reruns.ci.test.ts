import { expect, test } from '@jest/globals';
import { ASYNC_CLASS, drawSeed, hostEdited } from '../../host/class/testing.ts';
import { recordRun } from '../../project/files/recorded-run.ts';
import { TraceLines } from '../../record/format/trace-lines.ts';
import { Recording } from '../../record/recording.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { completePeer } from '../../sim/peer/complete-peer.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { RERUNS } from './reruns.ts';

test('a repeat that formats only its end has the last lines of a full trace', () => {
  const scenario = scenarioNamed('chaos')!;
  const seed = { high: 0, low: 2 };
  const drawn = scenario.draw(seed, 3);
  const config = { ...drawn.config, limits: { ...drawn.config.limits, maxEvents: 700 } };
  const schedule = { scenario: 'chaos', seed, ...drawn, config };
  const trace = new TraceLines(completePeer(scenario.peer), { keep: 12 });
  const { result } = recordRun(scenario.peer, schedule, { trace });
  expect(result.events).toBeGreaterThan(600);
  // The second length stands for a run that ends earlier when it is frozen.
  for (const events of [result.events, 5_000]) {
    const { end } = RERUNS.record(scenario, { schedule, result: { ...result, events } });
    expect(end).toEqual({ lines: trace.lines(), faultsInEffect: trace.faultsInEffect() });
  }
});

test('a recording of a class leaves out the diagnostics that nobody reads', async () => {
  // In Jest's sandbox, the inspector cannot find a state in a closure.
  const edit = [
    '  return {\n    receive',
    '  setTimeout(() => {}, 7);\n  return { raft, receive',
  ] as const;
  const { peer, schedule } = drawSeed(await hostEdited(temporaryFolder(), ASYNC_CLASS, [edit]), 1);
  const [full, brief] = [undefined, ['states', 'origins'] as const].map((unread) => {
    const { events, result } = new Recording(peer, schedule, { strict: false, unread });
    const hasStates = events.some(({ touches }) => touches.some(({ view }) => view.state));
    return { hash: result.hash, hasStates, hasOrigins: events.some(({ logs }) => logs.length > 0) };
  });
  expect(full).toMatchObject({ hasStates: true, hasOrigins: true });
  expect(brief).toEqual({ hash: full!.hash, hasStates: false, hasOrigins: false });
});
