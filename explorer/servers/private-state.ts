/**
 * Diffs and encodes the parts of a peer's state that the tracks do not cover, such as `state.votes`
 * and `progress.2.mode`.
 */
import { isServiceState } from '../../record/server.ts';
import type { Packer } from '../columns/pack.ts';
import { shorten } from '../data/shorten.ts';
import { ValueKind } from './fields.ts';
import { asTexts, differences } from '../../record/shown/differences.ts';
import { isRepeated } from '../../record/shown/server.ts';
import { partAt } from '../../record/shown/values.ts';
import { isObject } from '../../lib/values/values.ts';

/** A changed leaf. A safe integer is a number, any other value is text, and null means absent. */
export interface LeafChange {
  readonly path: string;
  readonly before: number | string | null;
  readonly after: number | string | null;
}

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
export function privateChanges(before: OwnState, after: OwnState): LeafChange[] {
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
        before: asInteger(leaf.before) ?? texts.before,
        after: asInteger(leaf.after) ?? texts.after,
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

function remark(words: string): LeafChange {
  return { path: 'state', before: null, after: shorten(words, REMARK_LENGTH) };
}

function asInteger(value: unknown): number | undefined {
  return Number.isSafeInteger(value) && !Object.is(value, -0) ? (value as number) : undefined;
}

/**
 * Encodes the changes of one server's private state as columns. An old value is stored only if it
 * differs from the previous new value, and integers are stored as deltas per path.
 */
export class PrivateChangeColumns {
  /** The number of changes at each moment, from moment 1. */
  private readonly counts: number[] = [];
  private readonly paths: string[] = [];
  private readonly kinds: number[] = [];
  private readonly integers: number[] = [];
  private readonly texts: string[] = [];
  /** For each path, its latest value and its latest integer value. */
  private readonly newest = new Map<string, LeafChange['after']>();
  private readonly counted = new Map<string, number>();

  /** Records the changes of the next moment. */
  add(changes: readonly LeafChange[]): void {
    this.counts.push(changes.length);
    for (const { path, before, after } of changes) {
      const isKnown = this.newest.has(path) && this.newest.get(path) === before;
      const was = isKnown ? ValueKind.Known : this.value(path, before);
      this.paths.push(path);
      this.kinds.push(4 * was + this.value(path, after));
      this.newest.set(path, after);
    }
  }

  pack(packer: Packer): void {
    packer.numbers(this.counts);
    packer.texts(this.paths);
    packer.numbers(this.kinds);
    packer.numbers(this.integers);
    packer.texts(this.texts);
  }

  private value(path: string, value: LeafChange['after']): number {
    if (value === null) return ValueKind.None;
    if (typeof value === 'string') {
      this.texts.push(value);
      return ValueKind.Text;
    }
    this.integers.push(value - (this.counted.get(path) ?? 0));
    this.counted.set(path, value);
    return ValueKind.Integer;
  }
}
