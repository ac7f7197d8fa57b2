/**
 * Measures how traces grow: the bytes and the CPU time of a long run, and of the same run stopped after a
 * tenth of its events. It needs Go. The argument may name one subject: `pure`, `class` or `go`.
 */
import { execFileSync } from 'node:child_process';
import { rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { resolveRun, toRunnable } from '../cli/options/open-run.ts';
import { prepareHeapForRecording } from '../cli/options/recording-heap.ts';
import { loadSetup } from '../cli/options/setup.ts';
import { writeCheckout } from '../lab/go/testing/solution.ts';
import { writeArtefactTo } from '../project/files/artefact.ts';
import { readTrace } from '../project/files/read-trace.ts';
import { traceOf } from '../record/exports/trace/from-recording.ts';
import { traceLines } from '../record/exports/trace/print.ts';
import { compareTrace } from '../record/exports/trace/verify.ts';
import { Recording } from '../record/recording.ts';
import { plant } from './planted.ts';
import { REPAIRS } from './template-bugs.ts';

/** Each of these seeds has a long log, which one server misses. */
const SEEDS = { pure: 'adaptive-5:4000', class: 'adaptive-5:80', go: 'lab-3:80' };
type Subject = keyof typeof SEEDS;

function timed<T>(work: () => T): [result: T, cpuSeconds: string] {
  globalThis.gc!();
  const start = process.cpuUsage();
  const result = work();
  const { user, system } = process.cpuUsage(start);
  return [result, ((user + system) / 1e6).toFixed(2)];
}

async function measure(subject: Subject): Promise<void> {
  const home = process.cwd();
  const folder =
    subject === 'go'
      ? join(tmpdir(), `raft-sim-traces-${process.pid}`)
      : plant('.', { template: subject, edits: REPAIRS[subject] });
  process.chdir(subject === 'go' ? writeCheckout(folder) : folder);
  await loadSetup(['export', 'trace', SEEDS[subject]]);
  const { scenario, schedule } = toRunnable(resolveRun(SEEDS[subject], { command: 'export' }));
  prepareHeapForRecording();
  /** Prints a row, and returns the number of events. */
  const row = (maxEvents: number): number => {
    const config = { ...schedule.config, limits: { ...schedule.config.limits, maxEvents } };
    const [recording, run] = timed(() => new Recording(scenario.peer, { ...schedule, config }));
    const [path, write] = timed(() =>
      writeArtefactTo('a.jsonl', traceLines(traceOf(recording)), ''),
    );
    const [difference, open] = timed(() => compareTrace(readTrace(path)!, recording));
    if (difference !== null) throw new Error(`the trace differs at event ${difference.event}`);
    console.log([subject, recording.length, statSync(path).size, run, write, open].join('\t'));
    return recording.length;
  };
  row(Math.ceil(row(schedule.config.limits.maxEvents) / 10));
  process.chdir(home);
  rmSync(folder, { recursive: true });
}

const [name] = process.argv.slice(2);
if (globalThis.gc === undefined) {
  console.log('subject\tevents\tbytes\trecord\twrite\tread and verify');
  const options = [...process.execArgv, '--expose-gc', '--max-old-space-size=512'];
  for (const subject of name === undefined ? Object.keys(SEEDS) : [name])
    execFileSync(process.execPath, [...options, process.argv[1]!, subject], { stdio: 'inherit' });
} else await measure(name as Subject);
