/** Tells the errors with which a class turns a request down from those that show a bug in it. */

const ASSERTION_NAME = /assert|invariant/i;
const ASSERTION_MESSAGE = /^(?:assert(?:ion)?|invariant)[ _]?(?:fail|error|violat|:)/i;
/** The innermost frame of an error that a function such as `assert` has thrown. */
const ASSERTION_FRAME =
  /^ +at (?:\S+\.)?(?:assert|invariant|unreachable)\d*(?:That|Never|Equal|True|Defined)? /;

/**
 * Whether an error is one that the language raises for a mistake, or a failed assertion. Assertion
 * libraries have no common class, so this looks at the error's names, its message and its thrower.
 */
export function isBug(error: unknown): boolean {
  if ([TypeError, ReferenceError, RangeError].some((each) => error instanceof each)) return true;
  return isAssertion(error) || (error instanceof Error && isAssertion(error.cause));
}

function isAssertion(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  const { name, message, code } = error as Error & { readonly code?: unknown };
  return (
    [name, error.constructor.name, code].some((each) => ASSERTION_NAME.test(String(each))) ||
    ASSERTION_MESSAGE.test(message) ||
    // V8 formats a stack when it is first read, which most refusals are spared.
    (error.constructor === Error &&
      ASSERTION_FRAME.test(/^ +at .*/m.exec(error.stack ?? '')?.[0] ?? ''))
  );
}

/** The message of any thrown value, with the name of its class if that says more than `Error`. */
export function messageOf(error: unknown): string {
  if (error instanceof Error) {
    return error.name === 'Error' ? error.message : `${error.name}: ${error.message}`;
  }
  const { message } = (error ?? {}) as { readonly message?: unknown };
  if (typeof message === 'string') return message;
  try {
    return typeof error === 'string' ? error : (JSON.stringify(error) ?? '');
  } catch {
    return '';
  }
}
