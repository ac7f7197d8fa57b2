/** Decides whether a history is linearizable, one partition at a time. */
import type { Model, Operation } from './model/operation.ts';
import { RegisterSearch, type PartitionSearch } from './search/partition-search.ts';
import { argumentsOf } from '../lib/arguments.ts';
import { ConfirmedSearch } from './search/confirmed-search.ts';
import { isRegister, register } from './model/register.ts';
import { hiddenContentOf, withUnread } from '../lib/values/hidden-content.ts';
import { isObject } from '../lib/values/values.ts';
import { caveatsWithinRuns, warnOfCaveats } from '../contract/caveat.ts';

/** The operations of one partition (see `Model.part`), in order of invocation. */
export interface Part {
  /** The partition's name, such as a key; empty if the model has no partitions. */
  readonly name: string;
  readonly operations: readonly Operation[];
}

/** The budget of a check, shared by all partitions. Exceeding it yields the verdict `unknown`. */
export interface Limits {
  /** The maximum number of search steps. */
  readonly steps: number;
  /** The maximum number of visited search states to keep in memory. */
  readonly places: number;
  /** The approximate memory for the search, in bytes. Default: 200 MB. */
  readonly stateBytes?: number;
}

export type Verdict =
  | {
      readonly verdict: 'linearizable';
      readonly steps: number;
      /** Names the parts of answers that may hide content, of which only fields and getters were compared. */
      readonly partlyCompared?: readonly string[];
    }
  /** `part` is the first partition found not to be linearizable; there may be others. */
  | {
      readonly verdict: 'not-linearizable';
      readonly part: Part;
      readonly steps: number;
      /** If the verdict could not be confirmed within the limits, this says what it assumes. */
      readonly doubt?: string;
    }
  /** The limits were reached first. `open` names the undecided partitions. */
  | {
      readonly verdict: 'unknown';
      readonly open: readonly string[];
      readonly steps: number;
      /** The limit that ended the check: `memory` stands for `places` and `stateBytes`. */
      readonly limit?: 'steps' | 'memory';
    };

/** The default limits: roughly ten seconds and half a gigabyte. */
export const LIMITS: Limits = { steps: 20_000_000, places: 10_000_000 };

const STATE_BYTES = 200_000_000;

/** Partitions take turns of this many steps, so that a hard one cannot starve the others. */
const TURN = 1_024;

/**
 * Checks a history against a model. The time can grow exponentially with the number of concurrent
 * operations, so `limits` bounds the search. If accepted answers may hide content, it warns once, with the
 * code RAFT_SIM_PARTLY_COMPARED.
 *
 * @throws RaftSimError E_USAGE if an argument has the wrong type.
 *
 * @example
 * const history = [
 *   { process: 'a', input: { f: 'write', value: 1 }, output: null, began: 0, ended: 1 },
 *   { process: 'b', input: { f: 'read' }, output: null, began: 2, ended: 3 },
 * ];
 * check(register, history).verdict; // 'not-linearizable'
 */
export function check<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
  limits: Limits = LIMITS,
): Verdict {
  argumentsOf('check')
    .object('model', model, 'apply')
    .list('history', history)
    .known(limits, ['steps', 'places', 'stateBytes'], 'limits');
  const verdict = decide(model, history, limits);
  if (verdict.verdict === 'linearizable')
    warnOfCaveats('this history', caveatsWithinRuns(verdict), null);
  return verdict;
}

/**
 * This is {@link check} for the engine, which prints no warning. `isBrief` is for a part of a history that
 * was rejected already, and spends little on confirming another rejection.
 *
 * @internal
 */
export function decide(
  model: Model,
  history: readonly Operation[],
  limits: Limits,
  isBrief = false,
): Verdict {
  let open: Task[] = [];
  let unread: readonly string[] = [];
  for (const part of partsOf(model, history)) {
    // The register's shortcuts tell values apart by their fields alone.
    const hasShortcuts = isRegister(model) || model.judge === register.judge;
    const hidden = hasShortcuts ? hiddenContentOf(objectAnswersIn(part), 'answer') : null;
    unread = withUnread(unread, hidden?.unread);
    const hasGetters = Object.keys(hidden?.readings ?? {}).length > 0;
    const known = hasGetters ? null : (model.judge?.(part.operations) ?? null);
    if (known === false) return { verdict: 'not-linearizable', part, steps: 0 };
    const Search = isRegister(model) && !hasGetters ? RegisterSearch : ConfirmedSearch;
    if (known === null) open.push({ part, Search, search: null });
  }
  const abandoned: string[] = [];
  let steps = 0;
  let places = 0;
  let bytes = 0;
  while (open.length > 0) {
    const left: Task[] = [];
    for (const [i, task] of open.entries()) {
      if (steps >= limits.steps) {
        const undecided = [...left, ...open.slice(i)];
        for (const { part, search } of undecided) {
          const doubt = search?.likelyRejection?.();
          if (doubt) return { verdict: 'not-linearizable', part, steps, doubt };
        }
        const names = undecided.map(({ part }) => part.name);
        return { verdict: 'unknown', open: [...abandoned, ...names], steps, limit: 'steps' };
      }
      const { part, Search } = task;
      places -= task.search?.visitedCount ?? 0;
      bytes -= task.search?.bytes ?? 0;
      const search = task.search ?? new Search(model, part.operations, isBrief);
      const before = search.steps;
      const outcome = search.advance(Math.min(TURN, limits.steps - steps));
      steps = Math.min(steps + Math.ceil(search.steps - before), limits.steps);
      if (outcome === false) return { verdict: 'not-linearizable', part, steps };
      task.search = null;
      unread = withUnread(unread, search.unread);
      if (outcome === true) continue;
      const isTooLarge =
        places + search.visitedCount >= limits.places ||
        bytes + search.bytes >= (limits.stateBytes ?? STATE_BYTES);
      const doubt = isTooLarge && search.likelyRejection?.();
      if (doubt) return { verdict: 'not-linearizable', part, steps, doubt };
      // Another partition may still show a violation, so give up only this one.
      if (isTooLarge) abandoned.push(part.name);
      else {
        places += search.visitedCount;
        bytes += search.bytes;
        left.push({ part, Search, search });
      }
    }
    open = left;
  }
  if (abandoned.length > 0) return { verdict: 'unknown', open: abandoned, steps, limit: 'memory' };
  return { verdict: 'linearizable', steps, ...(unread.length > 0 && { partlyCompared: unread }) };
}

function objectAnswersIn({ operations }: Part): unknown[] {
  return operations.filter(({ output }) => isObject(output)).map(({ output }) => output);
}

/** An undecided partition. Its search is created at its first turn, which is often its last. */
interface Task {
  readonly part: Part;
  readonly Search: new (
    model: Model,
    operations: readonly Operation[],
    isBrief: boolean,
  ) => PartitionSearch;
  search: PartitionSearch | null;
}

/**
 * Splits a history into partitions, in order of first use. Drops unanswered read-only operations.
 */
export function partsOf(model: Model, history: readonly Operation[]): readonly Part[] {
  const parts = new Map<string, Operation[]>();
  for (const operation of history) {
    const { input, output } = operation;
    if (output === undefined && model.changes?.(input, output) === false) continue;
    parts.getOrInsertComputed(model.part?.(input) ?? '', () => []).push(operation);
  }
  return [...parts].map(([name, operations]) => ({ name, operations: inOrder(operations) }));
}

/** Sorts by invocation. Most histories are already sorted. */
function inOrder(operations: readonly Operation[]): readonly Operation[] {
  const isSorted = operations.every(({ began }, i) => i === 0 || operations[i - 1]!.began < began);
  return isSorted ? operations : operations.toSorted((a, b) => a.began - b.began);
}
