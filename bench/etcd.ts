/**
 * Runs seeds of the default scenario with etcd/raft and lists the failing ones by identity. It also
 * prints speed and memory, those of the Go process included, which needs Linux.
 *
 *     node --import tsx bench/etcd.ts FIRST LAST [DIRECTORY OF A GO MODULE]
 */
import { readdirSync, readFileSync } from 'node:fs';
import { generateRun } from '../campaign/kinds/fuzz/runs.ts';
import { etcdPeer } from '../host/index.ts';
import { identityOf } from '../record/cause/identity.ts';
import { DEFAULT_SCENARIO, scenarioNamed } from '../scenarios/index.ts';
import { defaultSizes } from '../scenarios/recipes/sizes.ts';
import { testPeer } from '../scenarios/subject.ts';
import { outcomeOf, runToEnd } from '../sim/run.ts';

const SEEDS_PER_ROW = 500;

const numbersIn = (path: string): number[] => readFileSync(path, 'utf8').split(' ').map(Number);
const threadsOf = (pid: number): string[] =>
  readdirSync(`/proc/${pid}/task`).map((thread) => `/proc/${pid}/task/${thread}`);
const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);

/** The CPU seconds and resident megabytes of this process and of its running children. */
function usage(): { readonly seconds: number; readonly ownMb: number; readonly childMb: number } {
  const children = threadsOf(process.pid)
    .flatMap((thread) => numbersIn(`${thread}/children`))
    .filter((pid) => pid > 0);
  const childNs = children.flatMap(threadsOf).map((thread) => numbersIn(`${thread}/schedstat`)[0]!);
  const childPages = children.map((pid) => numbersIn(`/proc/${pid}/statm`)[1]!);
  const { user, system } = process.cpuUsage();
  return {
    seconds: (user + system) / 1e6 + sum(childNs) / 1e9,
    ownMb: Math.round(process.memoryUsage.rss() / 2 ** 20),
    childMb: Math.round(sum(childPages) / 256),
  };
}

const [first = '1', last = '1000', directory = '.'] = process.argv.slice(2);
testPeer(etcdPeer({ directory }));
const scenario = scenarioNamed(DEFAULT_SCENARIO)!;
const failing = new Map<string, number[]>();
let events = 0;
let since = usage().seconds;
for (let seed = Number(first); seed <= Number(last); seed++) {
  const { schedule } = generateRun(scenario, defaultSizes(scenario), BigInt(seed));
  const outcome = outcomeOf(runToEnd(scenario.peer, schedule));
  events += outcome.events;
  if (outcome.verdict !== 'pass') {
    const { violation } = outcome;
    const kind =
      violation === null ? 'limit' : identityOf(scenario.peer, schedule, { ...outcome, violation });
    failing.set(kind, [...(failing.get(kind) ?? []), seed]);
  }
  if (seed % SEEDS_PER_ROW !== 0 && seed < Number(last)) continue;
  const { seconds, ownMb, childMb } = usage();
  const speed = Math.round(events / (seconds - since));
  console.log(`to seed ${seed}: ${events} events, ${speed}/CPU s, ${ownMb} + ${childMb} MB`);
  [events, since] = [0, seconds];
}
for (const [kind, seeds] of failing) console.log(`${seeds.length} x ${kind}\n  ${seeds.join(',')}`);
