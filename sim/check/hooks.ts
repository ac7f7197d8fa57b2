/** Finds out once which invariants have which hook, so that a fact is shown to those alone that ask for it. */
import { hookOf } from './accountable.ts';
import type { Finding } from './finding.ts';
import type { Hooks, Invariant } from './invariant.ts';

type HookName = keyof Hooks<Finding>;

/** One hook of the invariant at place `at`. The place indexes the counters directly; a Map would cost a look-up per call. */
interface Hook<F> {
  readonly at: number;
  readonly run: F;
}

function hooksNamed<K extends HookName>(
  invariants: readonly Invariant[],
  name: K,
): readonly Hook<NonNullable<Invariant[K]>>[] {
  const hooks: Hook<NonNullable<Invariant[K]>>[] = [];
  invariants.forEach((invariant, at) => {
    const run = hookOf(invariant, name);
    if (run !== undefined) hooks.push({ at, run });
  });
  return hooks;
}

export type HooksByName = { readonly [K in HookName]: readonly Hook<NonNullable<Invariant[K]>>[] };

/**
 * Cached by list of invariants. Most runs share one list, and finding the hooks took a tenth of the time to build a world.
 */
const known = new WeakMap<readonly Invariant[], HooksByName>();

/** The hooks of `invariants`, by name. */
export function hooksOf(invariants: readonly Invariant[]): HooksByName {
  let hooks = known.get(invariants);
  if (hooks === undefined) {
    hooks = {
      onStep: hooksNamed(invariants, 'onStep'),
      onElected: hooksNamed(invariants, 'onElected'),
      onAppend: hooksNamed(invariants, 'onAppend'),
      onLeaderWrite: hooksNamed(invariants, 'onLeaderWrite'),
      onCommit: hooksNamed(invariants, 'onCommit'),
      onFirstCommit: hooksNamed(invariants, 'onFirstCommit'),
      onHandOver: hooksNamed(invariants, 'onHandOver'),
      onApply: hooksNamed(invariants, 'onApply'),
      onVote: hooksNamed(invariants, 'onVote'),
      onSend: hooksNamed(invariants, 'onSend'),
      onMatch: hooksNamed(invariants, 'onMatch'),
      onSnapshot: hooksNamed(invariants, 'onSnapshot'),
      onRead: hooksNamed(invariants, 'onRead'),
      onAnswer: hooksNamed(invariants, 'onAnswer'),
      onRestart: hooksNamed(invariants, 'onRestart'),
    };
    known.set(invariants, hooks);
  }
  return hooks;
}
