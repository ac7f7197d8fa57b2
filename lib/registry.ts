/** A collection of named items that users can extend, such as strategies or export formats. */
import { closest, describeValue, RaftSimError, type ErrorCode } from './errors.ts';

let areCopiesAllowed = false;

/** Lets an item replace another of its name. The child process of a report loads one module several times. */
export function allowRegisteredCopies(): void {
  areCopiesAllowed = true;
}

export class Registry<T> {
  private readonly sort: string;
  private readonly registered = new Map<string, T>();
  /** The registered items, then those of the project in use. */
  private items = new Map<string, T>();

  /** `sort` names the kind of item in error messages, such as `strategy`. */
  constructor(sort: string) {
    this.sort = sort;
  }

  /** The names, in order of registration. */
  get names(): readonly string[] {
    return [...this.items.keys()];
  }

  get all(): readonly T[] {
    return [...this.items.values()];
  }

  /** Registers an item. Throws RaftSimError E_USAGE if a different item has this name. */
  add(name: string, item: T): void {
    this.requireFree(this.items, name, item);
    this.registered.set(name, item);
    this.items.set(name, item);
  }

  /**
   * Replaces the items that the previous project added with `added`. Throws RaftSimError E_USAGE,
   * and changes nothing, if a name is taken.
   */
  useProject(added: readonly (T & { readonly name: string })[]): void {
    const items = new Map(this.registered);
    for (const item of added) {
      this.requireFree(items, item.name, item);
      items.set(item.name, item);
    }
    this.items = items;
  }

  private requireFree(items: ReadonlyMap<string, T>, name: string, item: T): void {
    const known = items.get(name);
    if (known !== undefined && known !== item && !areCopiesAllowed) {
      throw new RaftSimError('E_USAGE', {
        source: `the ${this.sort} ${describeValue(name)}`,
        found: `another ${this.sort} of this name`,
        expected: 'a name that is not taken',
      });
    }
  }

  /** Returns the item with this name, or undefined. */
  get(name: string): T | undefined {
    return this.items.get(name);
  }

  /** Returns the item with this name, or throws RaftSimError `code` with `place` as its source. */
  expect(name: string, code: ErrorCode, place: { source: string; path?: string }): T {
    const item = this.items.get(name);
    if (item !== undefined) return item;
    const similar = closest(name, this.names);
    throw new RaftSimError(code, {
      ...place,
      found: describeValue(name),
      expected: `a registered ${this.sort}: ${this.names.join(', ')}`,
      ...(similar === undefined ? {} : { hint: `did you mean ${similar}?` }),
    });
  }
}
