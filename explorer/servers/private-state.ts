/**
 * Diffs the parts of a peer's state that the tracks do not cover, such as `state.votes`
 * and `progress.2.mode`.
 */
import { isServiceState } from '../../record/server.ts';
import { shorten } from '../data/shorten.ts';
import { asTexts, differences } from '../../record/shown/differences.ts';
import { isRepeated } from '../../record/shown/server.ts';
import { partAt } from '../../record/shown/values.ts';
import { isObject } from '../../lib/values/values.ts';
import type { TextDifference } from '../../record/diff.ts';

/** Further changes of one event are only counted. */
const MAX_CHANGES = 40;
/** The maximum number of values that one diff visits. */
const MAX_VISITS = 4_000;
const PATH_LENGTH = 120;
const REMARK_LENGTH = 200;

/** The paths of a leader's progress that the tracks cover. */
const IN_TRACKS = /^progress(?:\.\d+(?:\.(?:matchIndex|nextIndex))?)?$/;

/** A server's own state, and the known fields of its view. */
export interface OwnState {
  readonly state: unknown;
  readonly known: Readonly<Record<string, unknown>>;
}

/** Returns the changed leaves in traversal order. Never throws, whatever the state contains. */
export function privateChanges(before: OwnState, after: OwnState): TextDifference[] {
  if (before.state === after.state) return [];
  const isTracked = (path: string): boolean =>
    [before, after].every(
      ({ state, known }) =>
        Object.hasOwn(known, path) && isRepeated(known, path, partAt(state, [path])),
    );
  let visits = 0;
  const hasProgress = isTracked('progress');
  const skips = (path: string, was: unknown, is: unknown): boolean => {
    if (++visits > MAX_VISITS || isServiceState(path)) return true;
    if (!hasProgress || !path.startsWith('progress')) return isTracked(path);
    // An object that exists on both sides may have changed in fields that no track covers.
    return IN_TRACKS.test(path) && !(isObject(was) && isObject(is));
  };
  try {
    const leaves = [...differences(before.state, after.state, { skips, isQuick: true })];
    const changes = leaves.slice(0, MAX_CHANGES).map((leaf) => {
      const texts = asTexts(leaf);
      return {
        path: shorten(displayPath(leaf.path, hasProgress), PATH_LENGTH),
        before: integerText(leaf.before) ?? texts.before,
        after: integerText(leaf.after) ?? texts.after,
      };
    });
    const [more, isCut] = [leaves.length - changes.length, visits > MAX_VISITS];
    if (more === 0 && !isCut) return changes;
    return [
      ...changes,
      remark(isCut ? '(the rest was not compared)' : `(and ${more} more changes)`),
    ];
  } catch (error) {
    return [remark(error instanceof Error ? error.message : String(error))];
  }
}

function displayPath(path: string, hasProgress: boolean): string {
  if (hasProgress && path.startsWith('progress.')) return path;
  return path === '' ? 'state' : `state.${path}`;
}

function remark(words: string): TextDifference {
  return { path: 'state', before: null, after: shorten(words, REMARK_LENGTH) };
}

function integerText(value: unknown): string | undefined {
  return Number.isSafeInteger(value) && !Object.is(value, -0)
    ? (value as number).toString()
    : undefined;
}
