/**
 * Measures how often a report names the faulty function, on random mutants of the second Raft, and checks
 * every row of each report against its run.
 *
 *   node --import tsx bench/reports.ts DIRECTORY [SEED] [SKIPPED]
 *
 * It takes the first 30 mutants that violate a safety check within 30 runs, and the first 30 that violate a
 * liveness check. Those that throw or break the contract do not count. The directory keeps each mutant's
 * result and report, so the measurement can be resumed. SKIPPED leaves out that many mutants at the start
 * of the random order, so that a later sample has none of an earlier one.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { deserialize, serialize } from 'node:v8';
import { transformSync } from 'esbuild';
import * as fc from 'fast-check';
import { runs } from '../api/property/index.ts';
import type { Peer } from '../contract/peer.ts';
import { locatorFor } from '../project/source/locate.ts';
import { identityOf } from '../record/cause/identity.ts';
import type { CounterexampleTrace } from '../record/counterexample/counterexample.ts';
import { diagnosisLinesOf, printReport } from '../record/counterexample/report.ts';
import { Recording } from '../record/recording.ts';
import { resolvePeer } from '../scenarios/resolve-subject.ts';
import { shrinkWithin } from '../search/shrink/driver.ts';
import { allRules } from '../sim/check/invariants/rules.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';
import { simulate } from '../sim/simulate.ts';
import { numberFor, shuffledMutants, type Subject } from '../tools/mutants/second/subjects.ts';
import { Tester } from '../tools/mutants/second/tester.ts';
import { checkStatements, type Code } from './report-rows.ts';

const SCENARIO = 'adaptive-3';
const SAMPLE = 30;
const RUNS = 30;
const PATIENCE_MS = 30_000;

interface Result {
  readonly kind: 'safety' | 'liveness';
  readonly identity: string;
  /** The shrunk run. */
  readonly schedule: Schedule;
  readonly story: CounterexampleTrace;
}

const [directory, seed = '93', skipped = '0'] = process.argv.slice(2);
if (directory === undefined) throw new Error('Usage: bench/reports.ts DIRECTORY [SEED] [SKIPPED]');
mkdirSync(directory, { recursive: true });
const mutants = await shuffledMutants(Number(seed));
const samples = { safety: new Map<Subject, Result>(), liveness: new Map<Subject, Result>() };

function compiled(mutant: Subject): string {
  return transformSync(mutant.source(), { loader: 'ts' }).code;
}

/** Returns null if the mutant belongs to neither sample, or to one that is complete. */
async function report(tester: Tester, mutant: Subject): Promise<Result | null> {
  const job = { scenario: SCENARIO, seed: numberFor('runs', Number(seed), mutant.id) };
  const { passed, failure } = await tester.run({
    ...job,
    code: compiled(mutant),
    skipped: 0,
    count: RUNS,
  });
  const check = allRules().find(({ name }) => name === failure?.check);
  const kind = check?.kind === 'liveness' ? 'liveness' : 'safety';
  if (check === undefined || check.kind === 'contract' || samples[kind].size === SAMPLE)
    return null;
  const file = resolve(directory!, `${mutant.id}.mts`);
  writeFileSync(file, mutant.source());
  const { second } = (await import(pathToFileURL(file).href)) as { second: Peer };
  const arbitrary = runs(second, { scenario: SCENARIO, failures: null });
  const { schedule, violation, events } = fc.sample(arbitrary, {
    seed: job.seed,
    path: String(passed),
    numRuns: 1,
  })[0]!;
  const peer = resolvePeer(second, file);
  const { result, story } = shrinkWithin(peer, schedule, { locate: locatorFor(`${file}#second`) })!;
  writeFileSync(resolve(directory!, `${mutant.id}.txt`), printReport(story, events).join('\n'));
  const identity = identityOf(peer, schedule, { violation: violation!, events });
  return { kind, identity, schedule: result.best.schedule, story };
}

/** Repeats the run with a copy of the mutant whose functions note their results. */
async function observe(mutant: Subject, schedule: Schedule): Promise<[Recording, Code]> {
  const names = [...mutant.source().matchAll(/^function (\w+)/gm)].map(([, name]) => name!);
  const source = `
    export const calls = new Set();
    const noting = (name, body) => (...args) => {
      const result = body(...args);
      calls.add(name).add(name + (typeof result === 'object' ? '' : result));
      return result;
    };
    ${names.map((name) => `${name} = noting('${name}', ${name});`).join('\n')}
    ${compiled(mutant)}`;
  const { second, calls } = (await import(
    `data:text/javascript,${encodeURIComponent(source)}`
  )) as { second: Peer; calls: Set<string> };
  const peer = resolvePeer(second, mutant.id);
  const recording = new Recording(peer, schedule, { strict: false });
  calls.clear();
  const simulation = simulate({ peer, ...schedule, strict: false });
  const byPosition = Array.from({ length: recording.length + 1 }, (_, position) => {
    simulation.runTo(position);
    const own = new Set(calls);
    calls.clear();
    return own;
  });
  const hasRun: Code['hasRun'] = (event, name, result = '') =>
    byPosition[event + 1]!.has(name + result);
  return [recording, { lines: mutant.source().split('\n'), hasRun }];
}

/** The functions that the printed text names with a line. */
function functionsIn(lines: readonly string[]): Set<string> {
  const places = lines
    .join(' ')
    .matchAll(/\.mts:\d+\s+in\s+(\w+)|<\s+(\w+):\d+|(\w+)\s+\w+\.mts:\d+\b(?!\s+in\s)/g);
  return new Set([...places].map((match) => match.slice(1).find(Boolean)!));
}

function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  return (sorted[(sorted.length - 1) >> 1]! + sorted[sorted.length >> 1]!) / 2;
}

async function summarise(kind: Result['kind']): Promise<void> {
  const mutations = (name: string): number =>
    mutants.filter((each) => each.function === name).length;
  const ranked = [...new Set(mutants.map((each) => each.function))].toSorted(
    (a, b) => mutations(b) - mutations(a),
  );
  const sizes: [functions: number, diagnosis: number, report: number][] = [];
  const sums = { named: 0, namedByMostMutated: 0, statements: 0, falseStatements: 0 };
  for (const [mutant, { schedule, story }] of samples[kind]) {
    const lines = diagnosisLinesOf(story, {});
    const named = functionsIn(lines);
    const [recording, code] = await observe(mutant, schedule);
    const statements = checkStatements(recording, story.diagnosis!, code);
    const untrue = statements.filter(([, isTrue]) => !isTrue);
    for (const [text] of untrue) console.log(`${mutant.id} is false: ${text}`);
    if (named.has(mutant.function)) sums.named++;
    else console.log(`${mutant.id} misses ${mutant.function}: ${mutant.edit}`);
    sums.namedByMostMutated += Number(ranked.indexOf(mutant.function) < named.size);
    sums.statements += statements.length;
    sums.falseStatements += untrue.length;
    sizes.push([named.size, lines.length, printReport(story, null).length]);
  }
  const [functions, diagnosisLines, reportLines] = [0, 1, 2].map((at) =>
    median(sizes.map((each) => each[at]!)),
  );
  const identities = [...samples[kind].values()].map(({ identity }) => identity);
  const pairs = identities.flatMap((each, at) =>
    identities.slice(0, at).map((other) => each === other),
  );
  console.log(kind, {
    mutants: sizes.length,
    ...sums,
    medians: { functions, diagnosisLines, reportLines },
    pairsWithOneIdentity: `${pairs.filter(Boolean).length} of ${pairs.length}`,
  });
}

const tester = new Tester(PATIENCE_MS);
try {
  for (const mutant of mutants.slice(Number(skipped))) {
    if (samples.safety.size + samples.liveness.size === 2 * SAMPLE) break;
    const file = resolve(directory, `${mutant.id}.result`);
    if (!existsSync(file)) writeFileSync(file, serialize(await report(tester, mutant)));
    const result = deserialize(readFileSync(file)) as Result | null;
    if (result !== null) samples[result.kind].set(mutant, result);
  }
} finally {
  tester.close();
}
await summarise('safety');
await summarise('liveness');
