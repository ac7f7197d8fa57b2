/** How a decorator that judges its peer ends a run. */
import type { Violation } from './violation.ts';

/** Thrown in a step, it is reported as the violation that it holds, and not as an error of the peer. */
export class BrokenRule extends Error {
  override readonly name = 'BrokenRule';
  readonly violation: Violation;

  constructor(violation: Violation) {
    super(violation.message);
    this.violation = violation;
  }
}

/** The violation in `error`; null for anything else, which may be a proxy that cannot even be asked. */
export function violationIn(error: unknown): Violation | null {
  try {
    return error instanceof BrokenRule ? error.violation : null;
  } catch {
    return null;
  }
}
