/**
 * What a peer threw, in words, and where. Anything can be thrown, and looking at it can throw again: a getter, a revoked
 * proxy.
 */

import { originOf } from '../../lib/origins.ts';
import { PlacedError } from '../../lib/placed-error.ts';

/** Longer messages are cut: a peer may put its whole state into one. */
const MOST_CHARACTERS = 1_000;

/** `TypeError: x is not a function`. Name and message only, because stacks differ between engines. */
export function describeThrown(error: unknown): string {
  return safely('something that cannot be read', () => {
    const text = isError(error) ? `${error.name}: ${error.message}` : String(error);
    return text.length > MOST_CHARACTERS ? `${text.slice(0, MOST_CHARACTERS)}...` : text;
  });
}

/**
 * Where it was thrown: `/home/me/raft.ts:12:7`; empty if that is not known. If the user's code called something of this
 * library or of a package that threw, this is the line that called it.
 */
export function thrownAt(error: unknown): string {
  const told = safely('', () => (error instanceof PlacedError ? error.place : ''));
  if (told !== '') return told;
  const all = placesIn(error);
  // Further out is whoever runs the simulation.
  const end = all.findIndex((place) => /^sim[/\\]engine[/\\]/.test(pathInLibrary(place) ?? ''));
  const places = end < 0 ? all : all.slice(0, end);
  const own = places.filter((place) => !isOurs(place));
  return own[0] ?? places.find((place) => isPeer(place)) ?? '';
}

/** The files in a stack, those of packages left out, innermost first. */
function placesIn(error: unknown): readonly string[] {
  const stack = safely('', () => (isError(error) ? String(error.stack) : ''));
  const frames = stack.matchAll(
    /^ +at (?:.* \()?(?:file:\/\/)?((?:\/|[A-Za-z]:\\)[^()\n]+:[0-9]+:[0-9]+)\)?$/gm,
  );
  return [...frames]
    .map(([, place]) => originOf(place!))
    .filter((place) => !/[/\\]node_modules[/\\]/.test(place));
}

/** This very file in a stack says where the library is, also where a source map gives it another path. */
function pathInLibrary(place: string): string | null {
  const here =
    /(?:file:\/\/)?((?:\/|[A-Za-z]:\\)[^()\n]*)(?:sim[/\\]peer[/\\]thrown\.|dist[/\\]chunks[/\\])/.exec(
      new Error('here').stack ?? '',
    );
  const root = here?.[1];
  return root !== undefined && place.startsWith(root) ? place.slice(root.length) : null;
}

/** Whether it is code that calls peers, or that peers call. */
function isOurs(place: string): boolean {
  const path = pathInLibrary(place);
  // Examples are there to be changed.
  if (path === null || /\.test\.|^lab[/\\]examples[/\\]/.test(path)) return false;
  return /^(?:campaign|cli|contract|debugger|deprecated|dist|explorer|host|lab|lib|project|raft|record|search|sim|testkit)[/\\]/.test(
    path,
  );
}

/** Whether it is our own Raft. */
function isPeer(place: string): boolean {
  return /^raft[/\\]/.test(pathInLibrary(place) ?? '');
}

function isError(error: unknown): error is Error {
  return typeof error === 'object' && error !== null && 'message' in error && 'name' in error;
}

function safely(otherwise: string, look: () => string): string {
  try {
    return look();
  } catch {
    return otherwise;
  }
}
