/**
 * Measures the linearizability checker on a long history that needs no search, and on histories
 * that are hard for the search. Also measures how the time to read a file grows with its size.
 */
import { check } from '../linearizability/check.ts';
import type { Operation } from '../linearizability/model/operation.ts';
import { register, type RegisterInput } from '../linearizability/model/register.ts';
import { readHistoryFile } from '../linearizability/read/history-file.ts';
import { ednLines, jsonLines, SHAPES } from '../linearizability/testing/files.ts';
import { HARD_HISTORIES } from '../linearizability/testing/hard.ts';
import { mix32 } from '../sim/random/mix.ts';
import { R0 } from './cases.ts';
import { HEADER, measure, row } from './measure.ts';

const OPERATIONS = 1_000_000;
const CLIENTS = 50;

/**
 * A linearizable history in which half of the operations write unique values. The operations take
 * effect in order, and each overlaps dozens of others.
 */
function longHistory(): readonly Operation<RegisterInput>[] {
  let value: number | null = null;
  const read = { f: 'read' } as const;
  const names = Array.from({ length: CLIENTS }, (_, i) => `c${i}`);
  return Array.from({ length: OPERATIONS }, (_, i): Operation<RegisterInput> => {
    const client = i % CLIENTS;
    const jitter = (salt: number): number => (mix32(salt, i) >>> 8) % (CLIENTS / 2);
    // Adding the client's number makes all timestamps distinct.
    const began = (i + CLIENTS - jitter(1)) * CLIENTS + client;
    const ended = (i + CLIENTS + 1 + jitter(2)) * CLIENTS + client;
    const process = names[client]!;
    if (jitter(3) % 2 === 0) return { process, input: read, output: value, began, ended };
    value = i;
    return { process, input: { f: 'write', value }, output: null, began, ended };
  }).sort((a, b) => a.began - b.began);
}

/** With a million operations, nanoseconds per operation equal milliseconds in total. */
export function historiesCost(): void {
  const history = longHistory();
  const run = () => ({ events: OPERATIONS, checksum: check(register, history).verdict });
  run();
  const peakMib = process.resourceUsage().maxRSS / 1024;
  const [base, long] = measure([R0, { name: 'a million operations', run }], 5);
  console.log([HEADER, row(base!, base!, ''), row(long!, base!, '1500 ns')].join('\n'));
  console.log(`\npeak resident after one check: ${peakMib.toFixed(0)} MiB (target 500)\n`);
  console.log('| 50 clients at once | verdict | seconds |\n| --- | --- | --- |');
  for (const [name, hard] of Object.entries(HARD_HISTORIES)) {
    const start = performance.now();
    const { verdict } = check(register, hard);
    console.log(`| ${name} | ${verdict} | ${((performance.now() - start) / 1000).toFixed(1)} |`);
  }
  readingCost();
}

function readingCost(): void {
  console.log('\n| syntax | 20,000 events, ms | 200,000 events, ms | ratio (target 12) |');
  console.log('| --- | --- | --- | --- |');
  for (const syntax of ['EDN', 'JSON', 'columns'] as const) {
    const [small, large] = [5_000, 50_000].map((writes) => {
      const events = SHAPES.stale(writes);
      const columns = (mark: string): string[] =>
        events.map(
          ([client, type, f, value]) =>
            `${client} ${mark}${type} ${mark}${f} ${(value as number | null) ?? 'nil'}`,
        );
      const text = {
        EDN: () =>
          columns('')
            .map((line) => ednLines(line))
            .join('\n'),
        JSON: () => jsonLines(events),
        columns: () => columns(':').join('\n'),
      }[syntax]();
      const times = [1, 2, 3].map(() => {
        const start = performance.now();
        readHistoryFile(text, syntax);
        return performance.now() - start;
      });
      return Math.min(...times);
    });
    console.log(
      `| ${syntax} | ${small!.toFixed(0)} | ${large!.toFixed(0)} | ${(large! / small!).toFixed(1)} |`,
    );
  }
}
