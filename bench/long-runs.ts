/**
 * Measures how the CPU time and the peak memory of a long run grow from 1,000 to 10,000 entries. Each
 * figure comes from a process of its own, and excludes what that had used once the peer was loaded. The
 * cases in brackets are baselines. Run `npm run build` first, or name the folder of another build.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { prepareHeapForRecording } from '../cli/options/recording-heap.ts';
import type { Peer } from '../contract/peer.ts';
import type * as Debugger from '../debugger/index.ts';
import type * as Explorer from '../explorer/index.ts';
import type * as Host from '../host/index.ts';
import type * as Library from '../index.ts';
import { longRun, copying } from '../test/long-run.ts';

const [build = 'dist', chosen, size] = process.argv.slice(2);
const load = <T>(path: string): Promise<T> => import(pathToFileURL(resolve(build, path)).href);
const { runSchedule } = await load<typeof Library>('index.js');
const { Recording } = await load<typeof Debugger>('debugger/index.js');
const { runPage } = await load<typeof Explorer>('explorer/index.js');
const { hostRaft } = await load<typeof Host>('host/index.js');

/** Hosts the example store, which here remembers every write and takes no snapshot. */
async function growingStore(showsState: boolean): Promise<Peer> {
  const folder = mkdtempSync(join(tmpdir(), 'long-runs-'));
  process.on('exit', () => rmSync(folder, { recursive: true }));
  cpSync('examples/class', folder, { recursive: true });
  const edit = (file: string, from: string, to: string): void => {
    const text = readFileSync(join(folder, file), 'utf8');
    if (!text.includes(from)) throw new Error(`${file} no longer has ${from}`);
    writeFileSync(join(folder, file), text.replace(from, to));
  };
  edit('raft.ts', 'EVERY = 20', 'EVERY = 1e9');
  edit('store.ts', 'values.set(key, value)', 'values.set(key, value).set(`#${index}`, key)');
  if (!showsState) edit('store.ts', '(index, this.values)', '(index)');
  return hostRaft({ entry: join(folder, 'store-adapter.ts') });
}

type Work = (peer: Peer, schedule: Library.Schedule) => unknown;
const record = (peer: Peer, schedule: Library.Schedule): Debugger.Recording =>
  new Recording(peer, schedule, { strict: false });

const CASES: Readonly<Record<string, readonly [() => Peer | Promise<Peer>, Work]>> = {
  '(pure peer)': [() => copying, runSchedule],
  recording: [() => copying, record],
  page: [() => copying, (peer, schedule) => runPage(record(peer, schedule))],
  'frozen recording': [() => copying, (peer, schedule) => new Recording(peer, schedule)],
  '(hidden store)': [() => growingStore(false), runSchedule],
  'compared store': [() => growingStore(true), runSchedule],
};

function used(): [seconds: number, megabytes: number] {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
  return [(userCPUTime + systemCPUTime) / 1e6, maxRSS / 1024];
}

if (chosen === undefined) {
  for (const name of Object.keys(CASES)) {
    for (const entries of ['1000', '10000']) {
      const args = [...process.execArgv, import.meta.filename, build, name, entries];
      execFileSync(process.execPath, args, { stdio: 'inherit' });
    }
  }
} else {
  const [create, work] = CASES[chosen]!;
  const peer = await create();
  // The commands do this before they record a run.
  if (peer === copying) prepareHeapForRecording();
  const before = used();
  await work(peer, longRun(Number(size)));
  const [seconds, megabytes] = used().map((value, i) => (value - before[i]!).toFixed(1));
  console.log(`${chosen}, ${size} entries: ${seconds} CPU s, ${megabytes} MB`);
}
