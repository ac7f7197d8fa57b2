/**
 * Release 0.9.0 looked for private fields in the source of a class, to decide whether `toJSON` stands
 * for an instance in a digest. Digests enter the hash, so the runs that it has stored must decide alike.
 */
import { hasBehaviour, type Versioned } from '../../contract/behaviours.ts';
import { classesOf, hasToJson } from '../../lib/values/instances.ts';
import { isReadAsJson } from '../../lib/values/value-text.ts';
import { kindOf, partsOf } from '../../lib/values/values.ts';

/** Matches the use of a private field, as written or as a compiler has lowered it. */
const PRIVATE_FIELD = /this\.#[\w$]+(?![\w$(])|_(?:classPrivateField|private)Get/;

/** A peer may take a digest too, and cannot say for which run. */
let isOlderRun = false;

/** Calls `execute` with the digests of the release that has stored `run`. */
export function withDigestsOf(run: Versioned, execute: () => void): void {
  const outer = isOlderRun;
  isOlderRun = !hasBehaviour(run, 'observedDigests');
  try {
    execute();
  } finally {
    isOlderRun = outer;
  }
}

/** Whether the digest of `value` is that of its `toJSON`, in the run that is under way. */
export function isDigestedAsJson(value: object, kind = kindOf(value)): boolean {
  if (!isOlderRun) return isReadAsJson(value, kind);
  if (kind !== 'instance' || !hasToJson(value)) return false;
  return (
    Symbol.iterator in value ||
    partsOf(value).length === 0 ||
    classesOf(value).some(({ constructor }) => PRIVATE_FIELD.test(String(constructor)))
  );
}
