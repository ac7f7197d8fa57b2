/**
 * Hooks of invariants that others have written. Whatever such a hook throws is neither the peer's fault, whose step may be
 * under way, nor the simulator's.
 */
import { NONE } from '../../contract/peer.ts';
import type { Finding } from './finding.ts';
import type { Hooks, Invariant } from './invariant.ts';
import { violationOf } from './violation.ts';

/** A hook threw, or returned what is no finding. `cause`: what it threw. */
class HookError extends Error {
  override readonly name = 'HookError';
  readonly invariant: string;
  readonly hook: string;

  constructor(invariant: string, hook: string, cause: unknown) {
    super(`${invariant}: ${hook} failed`, { cause });
    this.invariant = invariant;
    this.hook = hook;
  }
}

/** `error` if a hook has failed; null for anything else, which may be a proxy that cannot even be asked. */
export function asHookError(error: unknown): HookError | null {
  try {
    return error instanceof HookError ? error : null;
  } catch {
    return null;
  }
}

/** Those of the simulator, which are called as they are: a wrapper would cost each event some calls. */
const ours = new WeakSet<Invariant>();

/** For invariants that come with the simulator. */
export function trust(invariants: readonly Invariant[]): void {
  for (const each of invariants) ours.add(each);
}

type Hook = (...facts: readonly unknown[]) => Finding | null | undefined;

/** The hook of this name, which throws {@link HookError} and nothing else; undefined: there is none. */
export function hookOf<K extends keyof Hooks<Finding>>(
  invariant: Invariant,
  name: K,
): Invariant[K] {
  const run = invariant[name];
  if (run === undefined || ours.has(invariant)) return run;
  const accountable: Hook = (...facts) => {
    try {
      const finding = (run as Hook)(...facts);
      if (finding === undefined) throw new TypeError(`${name} returned undefined`);
      // Its words may throw as well.
      if (finding !== null) violationOf(invariant, NONE, finding);
      return finding;
    } catch (error) {
      throw new HookError(invariant.name, name, error);
    }
  };
  return accountable as Invariant[K];
}
