/**
 * Measures the debugger: opening a session (which runs, records and takes checkpoints), seeking,
 * stepping in either direction, inspecting a server, and memory. The runs use chaos faults, five
 * servers and no heal phase.
 */
import { Session } from '../debugger/session.ts';
import { serverAt } from '../record/server.ts';
import { raft } from '../raft/index.ts';
import { draw, streamKey } from '../sim/random/choose.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';
import { simulate } from '../sim/simulate.ts';
import { CHAOS, chaosFaults, R0, SEED } from './cases.ts';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { saveRun } from '../project/files/save-run.ts';
import { Editor } from '../cli/servers/dap/testing.ts';
import { withLocalRules } from '../record/cause/conflict.ts';
import { Recording } from '../record/recording.ts';
import { drawn } from '../record/testing.ts';
import { ownRaft } from '../scenarios/subject.ts';
import { blame } from '../search/blame/blame.ts';
import { MARKS, recordingOfBug } from '../test/marked-bugs.ts';
import { measure } from './measure.ts';

const LENGTHS = [1_000, 10_000, 100_000, 500_000];
const SEEKS = 200;
const STEPS = 1_000;

/** A schedule that runs for exactly `events` events. */
export function chaosSchedule(events: number): Schedule {
  const limits = { ...CHAOS.limits, maxEvents: events };
  const config = { ...CHAOS, durationUs: 1e10, healAtUs: 1e10, limits };
  return { scenario: 'chaos', seed: SEED, config, faults: chaosFaults(1e10, CHAOS.peers) };
}

function timed(body: () => void): number {
  const start = performance.now();
  body();
  return performance.now() - start;
}

function heapMib(): number {
  const collect = (globalThis as { gc?: () => void }).gc;
  if (collect === undefined) throw new Error('run with --expose-gc (npm run bench does)');
  collect();
  return process.memoryUsage().heapUsed / 1_048_576;
}

function percentile(values: readonly number[], share: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))]!;
}

export function debuggerCost(): void {
  console.log(
    '| events | run alone, ms | open, ms | ratio | seek and inspect, ms: median, worst | step, us | step back, us | MiB |\n' +
      '| --- | --- | --- | --- | --- | --- | --- | --- |',
  );
  for (const events of LENGTHS) {
    const schedule = chaosSchedule(events);
    const alone = timed(() => simulate({ peer: raft, ...schedule }).run());
    const before = heapMib();
    let session!: Session<unknown, never>;
    const open = timed(() => (session = new Session(raft, schedule) as never));
    const { recording } = session;
    if (recording.length !== events) throw new Error(`${recording.length} events, not ${events}`);
    const key = streamKey(SEED, 'seek');
    const seeks = Array.from({ length: SEEKS }, (_, i) => {
      const to = (draw(key, i) >>> 0) % (recording.length + 1);
      return timed(() => {
        session.seek(to);
        serverAt(recording, 1 + (i % recording.size), to);
      });
    });
    const steps = Math.min(STEPS, Math.floor(events / 2));
    const timeSteps = (by: number): number =>
      (timed(() => {
        for (let i = 0; i < steps; i++) serverAt(recording, 1, session.step(by));
      }) *
        1e3) /
      steps;
    session.seek(Math.floor(events / 2) - 1);
    const forwards = timeSteps(1);
    const back = timeSteps(-1);
    const memory = heapMib() - before;
    const [median, worst] = [percentile(seeks, 0.5), percentile(seeks, 1)];
    console.log(
      `| ${events} | ${alone.toFixed(0)} | ${open.toFixed(0)} | ${(open / alone).toFixed(2)} | ` +
        `${median.toFixed(1)}, ${worst.toFixed(1)} | ${forwards.toFixed(0)} | ${back.toFixed(0)} | ${memory.toFixed(0)} |`,
    );
  }
}

/** Measures how long blame takes, and how often it finds the marked event of a planted bug. */
export function blameCost(): void {
  const { min: baselineNs } = measure([R0], 5)[0]!;
  const { peer, schedule } = drawn('bug-commit-by-counting', 21, 5);
  for (const run of [new Recording(peer, schedule), recordingOfBug('commit-by-counting')]) {
    const ms = timed(() => blame(run));
    console.log(
      `${run.length} events: ${ms.toFixed(0)} ms, or ${(ms / baselineNs).toFixed(1)} M events of R0`,
    );
  }
  const bugs = Object.entries(MARKS).map(([name, [, , markedEvent]]) => ({
    run: recordingOfBug(name),
    markedEvent,
  }));
  const guesses: Record<string, (run: Recording) => number> = {
    blame: (run) => blame(withLocalRules(run)).jump?.event ?? 0,
    'blame --horizon 30': (run) => blame(withLocalRules(run), { horizon: 30 }).jump?.event ?? 0,
    'blame, with the invariants of the file': (run) => blame(run).jump?.event ?? 0,
    'first violation': (run) => withLocalRules(run).violationAt,
  };
  for (const [name, guess] of Object.entries(guesses)) {
    // A decision takes one microsecond.
    const near = bugs.filter(
      ({ run, markedEvent }) =>
        Math.abs(run.events[guess(run)]!.timeUs - run.events[markedEvent]!.timeUs) <= 1,
    );
    console.log(`${name}: ${near.length} of ${bugs.length} within one decision of the mark`);
  }
}

/**
 * Measures one step through the debug adapter in a run of 100,000 events. As in an editor, a step
 * includes the requests for the threads, the stack and one server's state.
 */
export async function adapterCost(): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'raft-sim-bench-'));
  const editor = new Editor(['--import', 'tsx', 'cli/main.ts']);
  try {
    const long = chaosSchedule(100_000);
    const durationUs = 600_000_000;
    const config = { ...long.config, durationUs, healAtUs: durationUs };
    const faults = chaosFaults(durationUs, config.peers);
    const run = saveRun(ownRaft, { ...long, config, faults }, join(folder, 'run.json'));
    await editor.open({ run, at: 99_000 });
    for (const command of ['next', 'stepBack']) {
      const times: number[] = [];
      for (let i = 0; i < STEPS; i++) {
        const start = performance.now();
        await editor.go(command);
        await editor.threadsRequest();
        await editor.frames(20);
        await editor.values(await editor.scope(''));
        times.push(performance.now() - start);
      }
      const [median, p99, worst] = [0.5, 0.99, 1].map((share) =>
        percentile(times, share).toFixed(1),
      );
      console.log(`${command}: median ${median} ms, 99 % within ${p99} ms, worst ${worst} ms`);
    }
  } finally {
    await editor.close();
    rmSync(folder, { recursive: true });
  }
}
