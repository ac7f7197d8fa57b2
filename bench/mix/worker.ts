/** A child process that measures one bug at a time, with the simulator of the checkout in the current folder. */
import { register } from 'node:module';
import type { Peer } from '../../contract/index.ts';
import type { Subject } from '../../scenarios/resolve-subject.ts';
import type { KindName } from '../../scenarios/adaptive/mix.ts';
import { knownBugs, measured } from './bugs.ts';

/** What some runs have cost and found. `first` is the CPU time up to the first find. */
export interface Tally {
  runs: number;
  seconds: number;
  finds: number;
  first?: number;
}

export interface Task {
  readonly name: string;
  /** Whether to give each kind of run in each class of size the same time, instead of running the default. */
  readonly byKind: boolean;
  /** The measurement ends after this many CPU seconds, or finds. */
  readonly seconds: number;
  readonly finds: number;
  readonly firstSeed: number;
}

/** The tallies by `small KIND` and `large KIND`, or the one of `default`. */
export type Tallies = Record<string, Tally>;

// The bugs of the tests remove their folders through Jest, which is absent here.
const JEST = 'data:text/javascript,export const afterAll = (clean) => process.once("exit", clean);';
const hook = `export const resolve = (name, context, next) =>
  next(name === '@jest/globals' ? ${JSON.stringify(JEST)} : name, context);`;
register(`data:text/javascript,${encodeURIComponent(hook)}`);

const bugs = await knownBugs();
const { generateSchedule, subjectOf } = await measured('api/run.ts');
const { runToEnd } = await measured('sim/run.ts');
const { seedOf } = await measured('sim/random/choose.ts');

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

/** As in a property, an exceeded limit is a failure, but a withheld verdict shows no bug. */
function fails(subject: Subject, seed: number, servers?: number): boolean {
  const schedule = generateSchedule(subject, seedOf(seed), { servers });
  const { violation, limit } = runToEnd(subject.peer, schedule);
  return violation !== null || (limit != null && limit.code !== 'inferred-log');
}

/** Each cell does its run number `nth`, and says whether that fails. */
type Cells = Map<string, (nth: number) => boolean>;

async function cellsByKind(subject: Subject, firstSeed: number): Promise<Cells> {
  const { drawKind } = await import('../../scenarios/adaptive/generator.ts');
  const { KINDS } = await import('../../scenarios/adaptive/kinds.ts');
  const { LARGE, SIZE_WEIGHTS } = await import('../../scenarios/adaptive/mix.ts');
  const { defaultSize } = await import('../../scenarios/recipes/sizes.ts');
  const { withSilence } = await import('../../scenarios/silence.ts');
  const { peer } = subject;
  const cells: Cells = new Map();
  for (const size of ['small', 'large']) {
    const sizeWeights = SIZE_WEIGHTS.map((weight, i) =>
      i + 1 >= LARGE === (size === 'large') ? weight : 0,
    );
    const serversOf = (seed: number): number => defaultSize({ sizeWeights, peer }, seedOf(seed));
    for (const [name, { suits }] of Object.entries(KINDS)) {
      const isSuited = (seed: number): boolean => suits(peer, seedOf(seed), serversOf(seed));
      if (!Array.from({ length: 20 }, (_, i) => isSuited(i + 1)).includes(true)) continue;
      const draw: Subject['draw'] = (seed, servers) =>
        withSilence(peer, seed, drawKind(name as KindName, peer, seed, servers));
      // The cells share no seeds, so their luck is independent.
      let seed = firstSeed + cells.size * 100_000;
      cells.set(`${size} ${name}`, () => {
        while (!isSuited(++seed));
        return fails({ ...subject, draw }, seed, serversOf(seed));
      });
    }
  }
  return cells;
}

async function measure(peer: Peer, task: Task): Promise<Tallies> {
  const subject: Subject = subjectOf('bench', peer, { scenario: 'adaptive-5' });
  const cells: Cells = task.byKind
    ? await cellsByKind(subject, task.firstSeed)
    : new Map([['default', (nth: number) => fails(subject, task.firstSeed + nth)]]);
  const tallies = [...cells].map(([name, run]) => {
    const tally: Tally = { runs: 0, seconds: 0, finds: 0 };
    return { name, run, tally };
  });
  // The first runs of a peer are slow, so each bug begins with another cell.
  tallies.push(...tallies.splice(0, bugs.findIndex(({ name }) => name === task.name) % cells.size));
  const start = cpuSeconds();
  let [finds, now] = [0, start];
  while (now - start < task.seconds && (finds < task.finds || tallies.at(-1)!.tally.runs === 0)) {
    const { run, tally } = tallies.reduce((a, b) => (b.tally.seconds < a.tally.seconds ? b : a));
    const [isFound, before] = [run(tally.runs++), now];
    now = cpuSeconds();
    tally.seconds += now - before;
    if (!isFound) continue;
    finds++;
    tally.finds++;
    tally.first ??= tally.seconds;
  }
  return Object.fromEntries(tallies.map(({ name, tally }) => [name, tally]));
}

async function work(task: Task): Promise<void> {
  const peer = await bugs.find(({ name }) => name === task.name)!.load();
  process.send!(await measure(peer, task));
}

process.on('message', (task: Task) => void work(task));
process.on('disconnect', () => process.exit());
process.send!(bugs.map(({ name }) => name));
