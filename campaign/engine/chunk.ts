/**
 * Chunks: jobs that consist of a few runs. Some of the runs are repeated to detect nondeterminism,
 * and a chunk survives the loss of a run that hangs.
 */
import { beginRun } from '../watchdog/status.ts';
import {
  isSameRun,
  type DivergentRun,
  type JobKind,
  type LimitNote,
  type JobFindings,
  type RunId,
  type LostRunRecovery,
} from './kind.ts';
import { isFrozen, isRepeated, type FirstSeed } from './seeds.ts';

/**
 * Runs per job: enough to amortise the message (a run takes 10 to 100 times as long), and few
 * enough to stop promptly.
 */
export const CHUNK_SIZE = 4n;

/** Runs that one worker executes in sequence. */
export interface Chunk<I extends RunId> {
  readonly runs: readonly I[];
}

/** The chunk with this index, out of `count` runs in total; undefined after the last. */
export function chunkAt<I extends RunId>(
  index: number,
  count: bigint,
  runAt: (number: bigint) => I,
): Chunk<I> | undefined {
  const runs: I[] = [];
  const first = BigInt(index) * CHUNK_SIZE;
  for (let at = first; at < first + CHUNK_SIZE && at < count; at++) runs.push(runAt(at));
  return runs.length === 0 ? undefined : { runs };
}

/** How many workers `runs` can keep busy: at most `limit`, and one even for an empty shard. */
export function workersFor(runs: bigint, limit: number): number {
  const chunks = (runs + CHUNK_SIZE - 1n) / CHUNK_SIZE;
  return chunks < BigInt(limit) ? Math.max(1, Number(chunks)) : limit;
}

/** Whether the first `runs` of `all` runs end at a chunk boundary. */
export function endsChunk(runs: bigint, all: bigint): boolean {
  return runs === all || runs % CHUNK_SIZE === 0n;
}

/** What the engine needs to know about a run that did not pass or was repeated. */
export interface RunStatus {
  readonly hash: string;
  /** Whether the peer broke the peer contract. */
  readonly breaksContract: boolean;
  /** Why the run was cut short, which makes it inconclusive; null if it was not. */
  readonly limit: string | null;
}

/**
 * A campaign kind whose jobs are chunks. `S` is the campaign's specification, `I` identifies a run,
 * `F` is a finished run, and `T` is the totals of several runs.
 */
export interface ChunkedKind<S extends FirstSeed, I extends RunId, F extends RunId, T> {
  readonly name: string;
  /** Names a chunk in errors. */
  sourceOf(chunk: Chunk<I>): string;
  /** Called by a worker once per job. */
  createRunner(spec: S): Runner<I, F, T> | Promise<Runner<I, F, T>>;
  inspect(run: F): RunStatus;
  /**
   * Corrects `totals` for the run at index `at`, which passed but broke the contract when frozen.
   */
  correct(totals: T, run: F, at: number): T;
  /** Adds the lost run at index `at` to `totals`. `isMissing` means that it is not counted yet. */
  lose(totals: T, id: I, at: number, isMissing: boolean): T;
}

export interface Runner<I, F, T> {
  /** Whether peers can be frozen. */
  readonly isPure: boolean;
  /** Starts a new sum of runs. */
  sum(): RunSum<I, F, T>;
  /** Repeats a run. With `strict`, the peer's inputs and outputs are frozen. */
  repeat(id: I, strict: boolean): F | Promise<F>;
}

export interface RunSum<I, F, T> {
  /** Executes a run and adds it to the sum. */
  run(id: I): FinishedRun<F> | Promise<FinishedRun<F>>;
  totals(): T;
}

export interface FinishedRun<F> {
  readonly hash: string;
  /** Null if the run passed. */
  readonly run: F | null;
}

/** Plain data, sent back by the worker. */
export interface ChunkResult<F, T> extends Required<Omit<JobFindings<F>, 'further'>> {
  /** The hash of each run, in order. */
  readonly hashes: readonly string[];
  readonly totals: T;
  /** The number of repeated runs. */
  readonly repeats: number;
}

/** Builds the worker side of a campaign kind whose jobs are chunks. */
export function chunkedKind<S extends FirstSeed, I extends RunId, F extends RunId, T>(
  kind: ChunkedKind<S, I, F, T>,
): JobKind<S, Chunk<I>, ChunkResult<F, T>> {
  return {
    name: kind.name,
    sourceOf: (chunk) => kind.sourceOf(chunk),
    run: (spec, chunk) => runChunk(kind, spec, chunk),
    frozen: {
      isDue: (spec, { runs }) => runs.some(({ seed }) => isFrozen(spec, seed)),
      async run(spec, { runs }): Promise<F[]> {
        const runner = await kind.createRunner(spec);
        const chosen = runs.filter(({ seed }) => isFrozen(spec, seed));
        return runner.isPure ? repeatRuns(runner, runs, chosen, true) : [];
      },
      merge: (chunk, result, again) => withRepeats(kind, chunk, result, again as F[]),
    },
    recovery: chunkRecovery(kind),
  };
}

/**
 * Executes a chunk, then repeats some runs in reverse order to expose state that leaks between
 * runs.
 */
async function runChunk<S extends FirstSeed, I extends RunId, F extends RunId, T>(
  kind: ChunkedKind<S, I, F, T>,
  spec: S,
  chunk: Chunk<I>,
): Promise<ChunkResult<F, T>> {
  const runner = await kind.createRunner(spec);
  const sum = runner.sum();
  const hashes: string[] = [];
  const failures: F[] = [];
  const limits: LimitNote[] = [];
  for (const [place, id] of chunk.runs.entries()) {
    beginRun(place);
    const { hash, run } = await sum.run(id);
    hashes.push(hash);
    if (run === null) continue;
    const { limit } = kind.inspect(run);
    if (limit === null) failures.push(run);
    else limits.push({ ...id, message: limit });
  }
  const totals = sum.totals();
  const first = { hashes, totals, repeats: 0, failures, limits, divergences: [] };
  const again = chunk.runs.filter(({ seed }) => isRepeated(spec, seed)).toReversed();
  return withRepeats(kind, chunk, first, await repeatRuns(runner, chunk.runs, again, false));
}

async function repeatRuns<I, F, T>(
  runner: Runner<I, F, T>,
  all: readonly I[],
  chosen: readonly I[],
  strict: boolean,
): Promise<F[]> {
  const done: F[] = [];
  for (const id of chosen) {
    beginRun(all.indexOf(id));
    done.push(await runner.repeat(id, strict));
  }
  return done;
}

/** Adds the findings of repeated runs to the result of a chunk. */
function withRepeats<S extends FirstSeed, I extends RunId, F extends RunId, T>(
  kind: ChunkedKind<S, I, F, T>,
  { runs }: Chunk<I>,
  result: ChunkResult<F, T>,
  again: readonly F[],
): ChunkResult<F, T> {
  const failures = [...result.failures];
  const divergences: DivergentRun[] = [...result.divergences];
  let { totals } = result;
  for (const run of again) {
    const at = runs.findIndex((id) => isSameRun(id, run));
    const first = result.hashes[at]!;
    const { hash, breaksContract } = kind.inspect(run);
    // Freezing changes a run only if the peer mutates its inputs or outputs.
    if (breaksContract) {
      if ([...failures, ...result.limits].some((other) => isSameRun(run, other))) continue;
      failures.push(run);
      totals = kind.correct(totals, run, at);
    } else if (hash !== first && first !== NO_HASH)
      divergences.push({ ...runs[at]!, first, second: hash });
  }
  return { ...result, totals, failures, divergences, repeats: result.repeats + again.length };
}

/** The placeholder for the hash of a lost run. */
export const NO_HASH = 'dead'.repeat(4);

/** Lets a chunk complete without the runs that were lost with a worker, and records those. */
function chunkRecovery<I extends RunId, F extends RunId, T>({
  lose,
}: Pick<ChunkedKind<FirstSeed, I, F, T>, 'lose'>): LostRunRecovery<Chunk<I>, ChunkResult<F, T>> {
  return {
    idAt: ({ runs }, place) => runs[place]!,
    omit: ({ runs }, place) => ({ runs: runs.toSpliced(place, 1) }),
    merge({ runs }, result, lost, isMissing) {
      const hashes = [...result.hashes];
      const limits = [...result.limits];
      let { totals } = result;
      runs.forEach((id, at) => {
        const note = lost.find((each) => isSameRun(each, id));
        // A known failure or limit takes precedence over the loss.
        const isKnown = [...result.failures, ...result.limits].some((each) => isSameRun(each, id));
        if (note === undefined || isKnown) return;
        if (isMissing) hashes.splice(at, 0, NO_HASH);
        totals = lose(totals, id, at, isMissing);
        limits.push(note);
      });
      const placeOf = (note: RunId): number => runs.findIndex((id) => isSameRun(id, note));
      limits.sort((a, b) => placeOf(a) - placeOf(b));
      return { ...result, hashes, totals, limits };
    },
  };
}
