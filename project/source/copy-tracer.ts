/**
 * Follows the copies that one step makes of a server's state, or of an object inside it. To learn what a
 * copy shows, it briefly puts the copy's members into the original and reads the server's view. That works
 * wherever the original is held. A copy inherits the changes of its source, so a discarded one leaves none.
 */
import { types } from 'node:util';
import type { PeerView, SourceAction } from '../../contract/index.ts';
import { fieldsOf } from '../../lib/values/raft-fields.ts';
import { keyOfChange, type Field } from '../../record/history/keys.ts';
import { unlessInconsistent } from './field-changes.ts';

/** A value that a copy showed for the first time. `At` describes the statement. */
export interface Change<At> {
  readonly action: SourceAction;
  readonly key: string;
  readonly at: At;
}

interface Version<At> {
  readonly object: object;
  readonly source?: Version<At> | undefined;
  /** The keys of the values that it last showed. They are undefined until it has had a view. */
  keys?: readonly string[] | undefined;
  changes: readonly Change<At>[];
}

/** Objects that share most of the names of their members. */
interface Family<At> {
  readonly names: ReadonlySet<string>;
  /** The member that the server's view reads, if there is one. */
  original?: object | undefined;
  versions: Version<At>[];
}

/** After a step has cost this many views and objects, its copies are no longer followed. */
const MAX_EFFORT = 50_000;
/** In each family, this many of the newest copies are compared after each statement. */
const MAX_COMPARED = 12;

export class CopyTracer<At> {
  private readonly fields: readonly Field[];
  private readonly view: () => PeerView;
  private readonly families: Family<At>[] = [];
  /** The number of members that each object had when it was last seen. A constructor adds more. */
  private readonly sizes = new Map<object, number>();
  /** The changes that {@link take} has not returned yet, oldest first. */
  private readonly pending = new Set<Change<At>>();
  /** Where each array was first returned, and the items that it had then. */
  private readonly arrays = new Map<unknown, { readonly at: At; readonly items: unknown[] }>();
  private effort = 0;

  /** `view` returns what the server shows now. It may throw. */
  constructor(fields: readonly Field[], view: () => PeerView) {
    this.fields = fields;
    this.view = view;
  }

  /** Looks for copies in `value` and below it. `sources` are the objects that its statement has spread. */
  see(value: unknown, sources: readonly unknown[] = []): void {
    if (typeof value !== 'object' || value === null || this.effort++ > MAX_EFFORT) return;
    const members = unlessInconsistent(() => fieldsOf(value));
    if (members === undefined || this.sizes.get(value) === members.length) return;
    this.sizes.set(value, members.length);
    for (const [, member] of members) this.see(member);
    if (members.length > 0 && !(Array.isArray(value) || types.isMap(value)))
      this.adopt(value, sources);
  }

  /** A function has returned `value`. An array has no names by which to recognise it as a copy of the log. */
  returned(value: unknown, actor: () => At): void {
    if (
      !types.isProxy(value) &&
      Array.isArray(value) &&
      !this.sizes.has(value) &&
      this.effort < MAX_EFFORT
    )
      this.arrays.set(value, { at: actor(), items: value.slice() });
  }

  /** Attributes whatever the copies show for the first time to the statement `actor`. */
  compare(actor: () => At): void {
    for (const { original, versions } of this.families) {
      if (original === undefined || this.effort > MAX_EFFORT) continue;
      for (const version of versions.slice(-MAX_COMPARED)) {
        const keys = unlessInconsistent(() =>
          withValues(original, new Map(fieldsOf(version.object)), () => this.keys()),
        );
        const showsSame = (other: Version<At>): boolean => other.keys?.join() === keys?.join();
        if (keys === undefined || showsSame(version) || !this.isShown(original)) continue;
        // The source of a clone, a draft or a finished draft is unknown, but it shows the same values.
        const earlier = [version, version.source, versions.findLast(showsSame)]
          .concat(versions.toReversed())
          .find((each) => each?.keys !== undefined);
        const changes = this.fields.flatMap(({ action }, index) => {
          const key = keys[index]!;
          if (key === earlier?.keys![index]) return [];
          const maker =
            action === 'log' ? this.makerOfLog(original, version.object, key) : undefined;
          return { action, key, at: maker ?? actor() };
        });
        // A change of the original is no copy's, and the caller sees it in the server's own view.
        if (version.object !== original) for (const change of changes) this.pending.add(change);
        version.changes = [...(earlier?.changes ?? []), ...changes];
        version.keys = keys;
      }
    }
  }

  /** The server has begun to show `keys`. Returns the changes of the copies that led there, in order. */
  take(keys: readonly string[]): Change<At>[] {
    const kept = this.families.flatMap(({ versions }) => {
      const changed = versions.filter(({ changes }) => changes.some((it) => this.pending.has(it)));
      // The server may also have taken the members of a copy, and not the copy itself.
      return (
        changed.findLast(({ object }) => this.isShown(object)) ??
        changed.findLast((each) => keys.some((key) => each.keys!.includes(key))) ??
        []
      );
    });
    // A wrapper repeats the changes of the state inside it.
    const firstWith = new Map<string, Version<At>>();
    return [...this.pending].filter((change) => {
      const version = kept.find(({ changes }) => changes.includes(change));
      if (version === undefined) return false;
      this.pending.delete(change);
      if (!firstWith.has(change.key)) firstWith.set(change.key, version);
      return firstWith.get(change.key) === version;
    });
  }

  /** Whether the server's term or commit index is a member of `object`. */
  holdsState(object: object): boolean {
    const other = this.summaryWith(object, (each) => (typeof each === 'number' ? each + 1 : each));
    return other !== undefined && other !== this.summary();
  }

  /** Whether `object` holds the state, or an object that the view needs. A log entry does neither. */
  private isShown(object: object): boolean {
    return (
      this.holdsState(object) ||
      this.summaryWith(object, (each) => (typeof each === 'object' ? null : each)) !==
        this.summary()
    );
  }

  /** The statement that returned an array of `copy`, if that array alone makes the original show `key`. */
  private makerOfLog(original: object, copy: object, key: string): At | undefined {
    const shows = (): boolean => unlessInconsistent(() => this.keys().includes(key)) === true;
    for (const [name, value] of shows() ? [] : fieldsOf(copy)) {
      const array = this.arrays.get(value);
      if (array && withValues(original, new Map(fieldsOf(original)).set(name, array.items), shows))
        return array.at;
    }
    return undefined;
  }

  private adopt(object: object, sources: readonly unknown[]): void {
    const names = Object.keys(object);
    const isSource = (each: Version<At>): boolean => sources.includes(each.object);
    const isAlike = ({ names: known }: Family<At>): boolean =>
      2 * names.filter((name) => known.has(name)).length > Math.max(names.length, known.size);
    const family = this.families.find(isAlike);
    if (family === undefined)
      return void this.families.push({
        names: new Set(names),
        versions: [{ object, changes: [] }],
      });
    const known = family.versions.map((each) => each.object);
    if (known.includes(object)) return;
    // A hosted reducer may replace its state several times in one step.
    const candidates = family.original || known.length === 1 ? [...known, object] : [object];
    const original = candidates.find((each) => this.isShown(each));
    if (original !== undefined && original !== family.original) {
      family.original = original;
      const keys = unlessInconsistent(() => this.keys());
      family.versions = [{ object: original, keys, changes: [] }];
    }
    if (object !== original)
      family.versions.push({ object, source: family.versions.findLast(isSource), changes: [] });
  }

  private keys(): string[] {
    this.effort++;
    const view = this.view();
    return this.fields.map((field) => keyOfChange(field, view));
  }

  private summary(): string | undefined {
    this.effort++;
    return unlessInconsistent(() => {
      const { term, commitIndex } = this.view();
      return `${term} ${commitIndex}`;
    });
  }

  private summaryWith(object: object, replace: (value: unknown) => unknown): string | undefined {
    // A draft would remember the assignments.
    if (types.isProxy(object)) return this.summary();
    const values = new Map(fieldsOf(object).map(([name, value]) => [name, replace(value)]));
    return withValues(object, values, () => this.summary());
  }
}

/** Calls `read` while the data members of `object` are `values`. It calls no getter or setter. */
function withValues<T>(object: object, values: ReadonlyMap<string, unknown>, read: () => T): T {
  const names = Object.keys(object);
  for (const name of values.keys()) if (!Object.hasOwn(object, name)) names.push(name);
  const saved: { readonly name: string; readonly old: PropertyDescriptor | undefined }[] = [];
  for (const name of names) {
    const old = Object.getOwnPropertyDescriptor(object, name);
    if (old === undefined || (old.writable && old.value !== values.get(name)))
      saved.push({ name, old });
  }
  for (const { name, old = { configurable: true } } of saved)
    Reflect.defineProperty(object, name, { ...old, value: values.get(name) });
  try {
    return read();
  } finally {
    for (const { name, old } of saved) {
      if (old === undefined) Reflect.deleteProperty(object, name);
      else Reflect.defineProperty(object, name, old);
    }
  }
}
