/**
 * Checks of hosted code that cost too much for every step. A host adds one when that code runs, and a
 * simulation performs them before it returns to its caller, so that no result escapes them.
 */
export const deferredChecks = new Set<() => void>();

/** Performs and removes the checks. Throws the first error, and leaves none for a later run. */
export function performDeferredChecks(): void {
  if (deferredChecks.size === 0) return;
  const errors: unknown[] = [];
  for (const check of deferredChecks) {
    deferredChecks.delete(check);
    try {
      check();
    } catch (error) {
      errors.push(error);
    }
  }
  if (errors.length > 0) throw errors[0];
}
