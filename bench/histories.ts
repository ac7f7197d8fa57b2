/** How long the checker of histories takes: for a long one that needs no search, and for some that defeat the search. */
import { check } from '../linearizability/check.ts';
import type { Operation } from '../linearizability/model/operation.ts';
import { register, type RegisterInput } from '../linearizability/model/register.ts';
import { HARD_HISTORIES } from '../linearizability/testing/hard.ts';
import { mix32 } from '../sim/random/mix.ts';
import { R0 } from './cases.ts';
import { HEADER, measure, row } from './measure.ts';

const OPERATIONS = 1_000_000;
const CLIENTS = 50;

/** Half are writes of values of their own. They take effect in turn, and each overlaps dozens of others. */
function longHistory(): readonly Operation<RegisterInput>[] {
  let value: number | null = null;
  const read = { f: 'read' } as const;
  const names = Array.from({ length: CLIENTS }, (_, i) => `c${i}`);
  return Array.from({ length: OPERATIONS }, (_, i): Operation<RegisterInput> => {
    const client = i % CLIENTS;
    const stray = (salt: number): number => (mix32(salt, i) >>> 8) % (CLIENTS / 2);
    // The client's number keeps all moments apart.
    const began = (i + CLIENTS - stray(1)) * CLIENTS + client;
    const ended = (i + CLIENTS + 1 + stray(2)) * CLIENTS + client;
    const process = names[client]!;
    if (stray(3) % 2 === 0) return { process, input: read, output: value, began, ended };
    value = i;
    return { process, input: { f: 'write', value }, output: null, began, ended };
  }).sort((a, b) => a.began - b.began);
}

/** For a million operations, nanoseconds an event are milliseconds in all. */
export function historiesCost(): void {
  const history = longHistory();
  const run = () => ({ events: OPERATIONS, proof: check(register, history).verdict });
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
}
