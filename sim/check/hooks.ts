/**
 * Indexes the hooks of a list of invariants by name, so that the checker calls only the invariants
 * that an event concerns.
 */
import { NONE } from '../../contract/peer.ts';
import type { Finding } from './finding.ts';
import {
  checkHooks,
  HOOK_NAMES,
  HOOK_NUMBERS,
  NOT_DUE,
  type HookName,
  type Invariant,
} from './invariant.ts';
import { violationOf } from './violation.ts';

/** A hook of the invariant at position `at`. */
interface Hook<K extends HookName> {
  readonly at: number;
  readonly run: NonNullable<Invariant[K]>;
}

/** The members of a view that a step can change, each with its bit. */
export const VIEW_CHANGES = {
  term: 1,
  commitIndex: 2,
  lastApplied: 4,
  progress: 8,
  log: 16,
} as const;
const CHANGE_MASKS = 32;

type NamedHooks = { readonly [K in HookName]: readonly Hook<K>[] };

export type HooksByName = NamedHooks & {
  /** By a mask of {@link VIEW_CHANGES}, the `onStep` hooks that can find something in such a step. */
  readonly onStepWith: readonly (readonly Hook<'onStep'>[])[];
  /** Holds, for each invariant, the positions of the counters of its hooks. */
  readonly numbersOf: readonly (readonly number[])[];
};

function hooksNamed<K extends HookName>(invariants: readonly Invariant[], name: K): Hook<K>[] {
  const hooks: Hook<K>[] = [];
  invariants.forEach((invariant, at) => {
    const run = guardHook(invariant, name);
    if (run !== undefined) hooks.push({ at, run });
  });
  return hooks;
}

/** Invariants share the counter of a hook. Only `afterEachStep` has one for each, since each decides when it is due. */
function counterOf(name: HookName, at: number): number {
  return HOOK_NUMBERS[name] + (name === 'afterEachStep' ? at : 0);
}

function isConcerned(invariant: Invariant, changes: number): boolean {
  const member = builtIn.has(invariant) ? invariant.onlyIfChanged : undefined;
  return member === undefined || (changes & VIEW_CHANGES[member]) !== 0;
}

/**
 * Most runs share one list of invariants. Without this cache, indexing the hooks takes a tenth of a
 * simulation's set-up time.
 */
const hookCache = new WeakMap<readonly Invariant[], HooksByName>();

/** Returns the hooks of `invariants`, grouped by hook name. Throws as `checkHooks` does. */
export function indexHooks(invariants: readonly Invariant[]): HooksByName {
  return hookCache.getOrInsertComputed(invariants, () => {
    for (const each of invariants) if (!builtIn.has(each)) checkHooks(each, 'invariants');
    const named = Object.fromEntries(
      HOOK_NAMES.map((name) => [name, hooksNamed(invariants, name)]),
    ) as unknown as NamedHooks;
    return {
      ...named,
      onStepWith: Array.from({ length: CHANGE_MASKS }, (_, changes) =>
        named.onStep.filter(({ at }) => isConcerned(invariants[at]!, changes)),
      ),
      numbersOf: invariants.map((invariant, at) =>
        HOOK_NAMES.flatMap((name) => (invariant[name] === undefined ? [] : counterOf(name, at))),
      ),
    };
  });
}

/**
 * A custom invariant's hook threw or returned an invalid finding. This is neither the peer's fault
 * nor the simulator's, so it has its own type. `cause` holds the original error.
 */
export class HookError extends Error {
  override readonly name = 'HookError';
  readonly invariant: string;
  readonly hook: string;

  constructor(invariant: string, hook: string, cause: unknown) {
    super(`${invariant}: ${hook} failed`, { cause });
    this.invariant = invariant;
    this.hook = hook;
  }
}

/** Built-in invariants. Their hooks are not wrapped, which saves several calls per event. */
const builtIn = new WeakSet<Invariant>();

/** Marks invariants as built in. */
export function trust(invariants: readonly Invariant[]): void {
  for (const each of invariants) builtIn.add(each);
}

export function isBuiltIn(invariant: Invariant): boolean {
  return builtIn.has(invariant);
}

type HookFunction = (...facts: readonly unknown[]) => Finding | typeof NOT_DUE | null | undefined;

/** Returns the named hook, if any. A custom hook is wrapped so that it throws only HookError. */
function guardHook<K extends HookName>(invariant: Invariant, name: K): Invariant[K] {
  const run = invariant[name];
  if (run === undefined || builtIn.has(invariant)) return run;
  const guarded: HookFunction = (...facts) => {
    try {
      const finding = (run as HookFunction)(...facts);
      if (finding === undefined) throw new TypeError(`${name} returned undefined`);
      // Formatting the finding also runs user code, which may throw.
      if (finding !== null && finding !== NOT_DUE) violationOf(invariant, NONE, finding);
      return finding;
    } catch (error) {
      throw new HookError(invariant.name, name, error);
    }
  };
  return guarded as Invariant[K];
}
