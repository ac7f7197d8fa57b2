/**
 * Describes what a peer threw, and where. Any value can be thrown, and inspecting it can throw
 * again, for example through a getter or a revoked proxy.
 */

import { safely } from '../../lib/errors.ts';
import {
  framesOf,
  libraryFolder,
  originalLocation,
  PlacedError,
} from '../../lib/source-locations.ts';

/** Longer messages are truncated, because a peer may put its whole state into one. */
const MAX_CHARACTERS = 1_000;

/**
 * `TypeError: x is not a function`. Name and message only, because stacks differ between engines.
 * `rewrite` gets the text before it is truncated.
 */
export function describeThrown(error: unknown, rewrite = (text: string): string => text): string {
  return safely('something that cannot be read', () => {
    const text = rewrite(isError(error) ? `${error.name}: ${error.message}` : String(error));
    return text.length > MAX_CHARACTERS ? `${text.slice(0, MAX_CHARACTERS)}...` : text;
  });
}

/**
 * Returns where an error was thrown, such as `/home/me/raft.ts:12:7`, or '' if unknown. If the
 * user's code called into this library or a package, it returns the line of that call.
 */
export function thrownAt(error: unknown): string {
  return thrownThrough(error)[0] ?? '';
}

/** The place of {@link thrownAt}, followed by its callers in the user's code. */
export function thrownThrough(error: unknown): readonly string[] {
  const known = safely('', () => (error instanceof PlacedError ? error.place : ''));
  if (known !== '') return [known];
  const all = placesIn(error);
  // Frames beyond the engine belong to the caller of the simulation.
  const end = all.findIndex((place) => /^sim[/\\]engine[/\\]/.test(pathInLibrary(place) ?? ''));
  const places = end < 0 ? all : all.slice(0, end);
  const own = places.filter((place) => !isLibraryCode(place));
  return own.length > 0 ? own : places.filter((place) => isBuiltInRaft(place));
}

/**
 * Whether the library's own code has failed, without being called by the user's. A host passes on the
 * errors of its guests as other types.
 */
export function isOwnFailure(error: unknown): boolean {
  const stack = safely('', () =>
    isError(error) && [TypeError, RangeError, ReferenceError].some((it) => error.constructor === it)
      ? String(error.stack)
      : '',
  );
  const [thrower] = framesOf(/^ +at .*:\d+:\d+\)?$/m.exec(stack)?.[0] ?? '');
  return thrower !== undefined && isLibraryCode(thrower) && thrownAt(error) === '';
}

const declarations = new WeakMap<object, 'claims' | 'view'>();

/** Notes that `error` came from this member of the peer, and returns it. */
export function thrownBy(member: 'claims' | 'view', error: unknown): unknown {
  if (typeof error === 'object' && error !== null) declarations.set(error, member);
  return error;
}

export function declarationBehind(error: unknown): 'claims' | 'view' | undefined {
  return declarations.get(error as object);
}

/** A function that only throws for its callers, each of which is a place of its own. */
const ASSERTION =
  /^ +at (?:\w+\.)?(?:assert|assertThat|invariant|ensure|fail|panic|unreachable) \(/;

/** Lists the locations in a stack, innermost first, omitting an assertion helper and packages. */
function placesIn(error: unknown): readonly string[] {
  const stack = safely('', () => (isError(error) ? String(error.stack) : ''));
  // Node's `assert` leaves its own frame out, and source maps may then name its caller after it.
  const thrower = stack.startsWith('AssertionError [') ? '' : (/^ +at .*/m.exec(stack)?.[0] ?? '');
  return framesOf(ASSERTION.test(thrower) ? stack.replace(thrower, '') : stack)
    .map((place) => originalLocation(place))
    .filter((place) => !/[/\\]node_modules[/\\]/.test(place));
}

/** Returns the path relative to the library's root, or null if it is outside. */
function pathInLibrary(place: string): string | null {
  const root = libraryFolder();
  return root !== undefined && place.startsWith(root) ? place.slice(root.length) : null;
}

/** Reports whether a location is in the library's own code. */
function isLibraryCode(place: string): boolean {
  const path = pathInLibrary(place);
  // Examples count as user code, because users are meant to edit them.
  if (path === null || /\.test\.|^lab[/\\]examples[/\\]/.test(path)) return false;
  return /^(?:api|campaign|cli|contract|debugger|dist|explorer|host|lab|lib|linearizability|project|raft|record|search|sim)[/\\]/.test(
    path,
  );
}

/** Reports whether a location is in the built-in Raft. */
function isBuiltInRaft(place: string): boolean {
  return /^raft[/\\]/.test(pathInLibrary(place) ?? '');
}

function isError(error: unknown): error is Error {
  return typeof error === 'object' && error !== null && 'message' in error && 'name' in error;
}
