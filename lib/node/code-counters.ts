/**
 * Records which blocks of the user's code run. Only the runs of a campaign use the copy of the code
 * that has counters. Learning, replaying, shrinking and debugging use the code as it was bundled.
 */

/** Statements that run together, unless one of them throws. */
export interface CodeBlock {
  /**
   * `rest` follows a statement that may return or wait. `implicit` is an arm that is not written, such
   * as a missing `else`. The bundler drops `unreferenced` code.
   */
  readonly kind: 'function' | 'branch' | 'rest' | 'implicit' | 'unreferenced';
  /** The name of a function, or the text with which any other block begins. */
  readonly name: string;
  /** Relative to the working directory. */
  readonly file: string;
  readonly line: number;
  /** The index of an earlier block without which this one cannot run, or -1. */
  readonly parent: number;
  /** The lines on which its own statements begin. */
  readonly lines: readonly number[];
  /** The `if`, `switch` or operator of which it is an arm. `id` is unique in the bundle. */
  readonly decision?: { readonly id: number; readonly line: number };
}

/** The code of one bundle. */
export interface CountedCode {
  /** A digest of the blocks, which is the same on every machine. */
  readonly id: string;
  readonly blocks: readonly CodeBlock[];
  /** The files of adapters and the names of imported packages, which have no counters. */
  readonly adapters: readonly string[];
  readonly packages: readonly string[];
  /** Why there are no blocks, if the bundle could not be given counters. */
  readonly problem: string | null;
}

/** The variable through which a script reaches its counters. A block sets its own counter to 1. */
export const COUNTERS = '$raftSimReached';

/** The key of `Symbol.for` under which a module finds {@link countersOf} in the global object. */
export const COUNTERS_GLOBAL = 'raft-sim.counters';

/** The bundles that this thread has loaded, by path. The first call of a function adds counters. */
export const countableCode = new Map<string, () => CountedCode>();

/** Whether a server that starts now gets the code with counters. */
export const counting = { isOn: false };

interface Counters {
  readonly reached: Uint8Array;
  /** The blocks that ran while the module loaded. Every run depends on them. */
  readonly atLoad: Uint8Array;
}

const counters = new Map<string, Counters>();

/** The counters of the code with this id and this number of blocks. */
export function countersOf(id: string, size: number): Counters {
  return counters.getOrInsertComputed(id, () => ({
    reached: new Uint8Array(size),
    atLoad: new Uint8Array(size),
  }));
}

/**
 * The blocks that some runs reached. It does not say how often, because that would depend on how the
 * runs are divided among threads if the code has a cache.
 */
export interface ReachedCode {
  /** The runs that were observed. Those of versions before 0.6.0 were not. */
  readonly runs: number;
  /**
   * By the id of the code, a bit for each block, in words of 32 bits. See {@link hasReached}. The bit
   * after the last block's says that implicit arms were recorded, which 0.6.0 did not do.
   */
  readonly blocks: Readonly<Record<string, readonly number[]>>;
}

export const NO_REACHED_CODE: ReachedCode = { runs: 0, blocks: {} };

export function hasReached(words: readonly number[], block: number): boolean {
  return ((words[block >> 5] ?? 0) & (1 << (block & 31))) !== 0;
}

export function addReachedCode(
  a: ReachedCode = NO_REACHED_CODE,
  b: ReachedCode = NO_REACHED_CODE,
): ReachedCode {
  const blocks = { ...a.blocks };
  for (const [id, words] of Object.entries(b.blocks)) {
    const others = a.blocks[id] ?? [];
    const length = Math.max(words.length, others.length);
    blocks[id] = Array.from({ length }, (_, at) => ((words[at] ?? 0) | (others[at] ?? 0)) >>> 0);
  }
  return { runs: a.runs + b.runs, blocks };
}

/** Collects the blocks that run between each {@link begin} and the next {@link end}. */
export class CodeObserver {
  private runs = 0;
  private readonly seen = new Map<string, Uint32Array>();

  begin(): void {
    for (const { reached } of counters.values()) reached.fill(0);
    counting.isOn = true;
  }

  end(): void {
    counting.isOn = false;
    this.runs++;
    for (const [id, { reached, atLoad }] of counters) {
      if (!reached.includes(1)) continue;
      if (!this.seen.has(id)) this.seen.set(id, new Uint32Array((reached.length >> 5) + 1));
      const seen = this.seen.get(id)!;
      seen[reached.length >> 5]! |= 1 << (reached.length & 31);
      for (let at = 0; at < reached.length; at++) {
        seen[at >> 5]! |= (reached[at]! | atLoad[at]!) << (at & 31);
      }
    }
  }

  observe<T>(run: () => T): T {
    this.begin();
    try {
      return run();
    } finally {
      this.end();
    }
  }

  reached(): ReachedCode {
    const blocks = Array.from(this.seen, ([id, seen]) => [id, [...seen]] as const);
    return { runs: this.runs, blocks: Object.fromEntries(blocks) };
  }
}

/** Repeats a run with the code that the engine has already optimised, and keeps no record of it. */
export function withCountedCode<T>(run: () => T): T {
  return new CodeObserver().observe(run);
}
