/**
 * Measures how the readers of stored files scale: `node --import tsx bench/readers.ts [READER...]`.
 *
 * Each reader gets a valid input of about 2 MB and one ten times as large, each in a new process.
 * Time is the CPU time of the read. Memory is the growth of the peak resident size, over that after
 * a read of the smallest input. The exit code is 1 if either grows more than twelvefold.
 */
import { execFileSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readRegressions } from '../campaign/corpus/regressions.ts';
import { readHistory } from '../campaign/history/history.ts';
import { parseJournal } from '../campaign/journal/file.ts';
import { fuzzKind } from '../campaign/kinds/fuzz/definition.ts';
import { labKind } from '../lab/campaign/definition.ts';
import { parseLabRunFile } from '../lab/project/lab-run-file.ts';
import { readSchedule } from '../project/files/read-schedule.ts';
import { readTextFile } from '../project/files/read-text.ts';
import { parseTrace } from '../record/exports/trace/parse.ts';
import { printTrace } from '../record/exports/trace/print.ts';

const MAX_RATIO = 12;
const STORED = 'test/compatibility/stored';

interface Reader {
  /** The number of items in the smaller input. */
  readonly items: number;
  /** Writes an input of this many items to `path`. */
  write(path: string, items: number): void;
  /** Returns the number of items read. */
  read(path: string): number;
}

/** The JSON of a stored file, with the values at these dotted paths replaced. */
function edited(file: string, values: Readonly<Record<string, unknown>>): string {
  const root = JSON.parse(readFileSync(join(STORED, file), 'utf8')) as object;
  for (const [path, value] of Object.entries(values)) {
    const steps = path.split('.');
    const parent = steps.slice(0, -1).reduce((at, step) => Reflect.get(at, step) as object, root);
    Reflect.set(parent, steps.at(-1)!, value);
  }
  return JSON.stringify(root);
}

function times<T>(length: number, item: (i: number) => T): T[] {
  return Array.from({ length }, (_, i) => item(i));
}

function copies(file: string, ending: string): Reader['write'] {
  return (path, items) => {
    const text = readFileSync(join(STORED, file));
    mkdirSync(path);
    for (let i = 0; i < items; i++) writeFileSync(join(path, `${i}${ending}`), text);
  };
}

const hex = (i: number): string => i.toString(16).padStart(16, '0');
const read = (path: string): string => readTextFile(path, 'an input');

const READERS: Readonly<Record<string, Reader>> = {
  decisions: {
    items: 30_000,
    write(path, items) {
      const decisions = times(items, (i) => {
        return { do: 'deliver', from: 1, to: 2, kind: 'AppendEntries', nth: i + 1 };
      });
      writeFileSync(path, edited('f7a05a6/shrunk.json', { decisions, expect: null }));
    },
    read: (path) => readSchedule(path).file.schedule.decisions!.length,
  },
  faults: {
    items: 40_000,
    write(path, items) {
      const faults = times(items, (atUs) => ({ kind: 'pause', atUs, forUs: 1, node: 1 }));
      writeFileSync(path, edited('f7a05a6/schedule.json', { faults, expect: null }));
    },
    read: (path) => readSchedule(path).file.schedule.faults.length,
  },
  trace: {
    items: 6_000,
    write(path, items) {
      const trace = parseTrace(read(join(STORED, 'f7a05a6/start.trace.jsonl')), 'trace');
      const first = trace.events.find(({ sends }) => sends.length > 0)!;
      const events = times(items, (number) => {
        const sends = [{ ...first.sends[0]!, message: trace.header.sent.length + number }];
        return { ...first, number, sends, changes: [] };
      });
      const keyframes = trace.keyframes.slice(0, 1);
      writeFileSync(path, printTrace({ ...trace, keyframes, events, violation: null, end: null }));
    },
    read: (path) => parseTrace(read(path), path).events.length,
  },
  'fuzz-result': {
    items: 20_000,
    write(path, items) {
      const file = '0.3.0/shards/fuzz/campaign-f3cf84fdbdf62f96.journal';
      const failure = parseJournal(read(join(STORED, file)), file, fuzzKind).state.found[0]!;
      const { property, kind, hash, seed } = failure;
      const failures = times(items, (i) => {
        return { seed: String(seed), property, kind, hash, signature: hex(i) };
      });
      writeFileSync(path, edited(file, { 'done.failures': failures }));
    },
    read: (path) => parseJournal(read(path), path, fuzzKind).state.found.length,
  },
  'lab-result': {
    items: 100_000,
    write(path, runs) {
      const file = '0.3.0/shards/lab/campaign-7b106ba7b775c2bb.journal';
      const [test] = parseJournal(read(join(STORED, file)), file, labKind).request.tests;
      const amounts = {
        seconds: times(runs, (i) => 3 + (i % 1_000) / 1_024),
        rpcs: times(runs, (i) => i % 999),
        bytes: times(runs, (i) => 10_000 + i),
      };
      const tests = [{ test, runs, failed: 0, limits: 0, ...amounts }];
      const values = {
        'request.lastSeed': '100000000',
        'done.sums.tests': tests,
        'done.found': [],
      };
      writeFileSync(path, edited(file, values));
    },
    read: (path) => parseJournal(read(path), path, labKind).state.sums.tests[0]!.runs,
  },
  'lab-run': {
    items: 10_000,
    write(path, items) {
      const without = times(items, (i) => hex(i).repeat(12));
      writeFileSync(path, edited('0.3.0/lab-run.json', { without }));
    },
    read: (path) => parseLabRunFile(read(path), path).without!.length,
  },
  trends: {
    items: 300,
    write: copies('f7a05a6/history/campaign-8ad18be965704a4b.journal', '.journal'),
    read: (path) => readHistory(path).results.length,
  },
  corpus: {
    items: 1_000,
    write: copies('f7a05a6/regressions/double-vote.json', '.json'),
    read: (path) => readRegressions(path).length,
  },
};

interface Cost {
  readonly seconds: number;
  readonly megabytes: number;
  readonly items: number;
}

/** Runs in the child process. */
function measure(reader: Reader, smallest: string, path: string): Cost {
  reader.read(smallest);
  const before = process.resourceUsage();
  const items = reader.read(path);
  const after = process.resourceUsage();
  const us = after.userCPUTime + after.systemCPUTime - before.userCPUTime - before.systemCPUTime;
  return { seconds: us / 1e6, megabytes: (after.maxRSS - before.maxRSS) / 1_024, items };
}

function bytesAt(path: string): number {
  if (statSync(path).isFile()) return statSync(path).size;
  return readdirSync(path).reduce((sum, name) => sum + bytesAt(join(path, name)), 0);
}

/** Runs this file in a new process, which keeps the inputs out of this one's peak size. */
function inChild(...args: readonly string[]): string {
  const command = [...process.execArgv, process.argv[1]!, ...args];
  return execFileSync(process.execPath, command, { encoding: 'utf8' });
}

/** Prints a row of the table. Returns whether the reader is within the target. */
function compare(name: string, folder: string): boolean {
  const sizes = [1, READERS[name]!.items, 10 * READERS[name]!.items];
  const paths = sizes.map((items) => join(folder, `${name}-${items}`));
  inChild('--write', name, ...paths);
  const [small, large] = [1, 2].map((i) => {
    const cost = JSON.parse(inChild('--read', name, paths[0]!, paths[i]!)) as Cost;
    if (cost.items !== sizes[i])
      throw new Error(`${name}: read ${cost.items} of ${sizes[i]} items`);
    return { ...cost, input: bytesAt(paths[i]!) / 1e6 };
  });
  const ratios = [large!.seconds / small!.seconds, large!.megabytes / small!.megabytes];
  const both = (field: 'input' | 'seconds' | 'megabytes', digits: number): string =>
    `${small![field].toFixed(digits)}, ${large![field].toFixed(digits)}`;
  const cells = [name, both('input', 1), both('seconds', 2), both('megabytes', 0)];
  console.log(`| ${[...cells, ...ratios.map((ratio) => ratio.toFixed(1))].join(' | ')} |`);
  return ratios.every((ratio) => ratio <= MAX_RATIO);
}

const args = process.argv.slice(2);
if (args[0] === '--read') {
  console.log(JSON.stringify(measure(READERS[args[1]!]!, args[2]!, args[3]!)));
} else if (args[0] === '--write') {
  for (const path of args.slice(2)) READERS[args[1]!]!.write(path, Number(path.split('-').at(-1)));
} else {
  const names = args.length === 0 ? Object.keys(READERS) : args;
  const unknown = names.find((name) => !Object.hasOwn(READERS, name));
  if (unknown !== undefined)
    throw new Error(`found ${unknown}, expected one of ${Object.keys(READERS).join(', ')}`);
  const folder = mkdtempSync(join(tmpdir(), 'raft-sim-readers-'));
  try {
    console.log('| Reader | Input, MB | CPU, s | Memory, MB | Time ratio | Memory ratio |');
    console.log('| --- | --- | --- | --- | --- | --- |');
    const results = names.map((name) => compare(name, folder));
    process.exitCode = results.every(Boolean) ? 0 : 1;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
