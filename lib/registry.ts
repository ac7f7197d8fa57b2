/** Named things of one sort that a user can add to: strategies, walkers, exports. */
import { closest, describeValue, RaftSimError, type ErrorCode } from './errors.ts';

export class Registry<T> {
  private readonly sort: string;
  private readonly registered = new Map<string, T>();
  /** The registered items, then those of the project in use. */
  private items = new Map<string, T>();

  /** `sort` says what is registered, for messages: `strategy`. */
  constructor(sort: string) {
    this.sort = sort;
  }

  /** In the order in which they were registered. */
  get names(): readonly string[] {
    return [...this.items.keys()];
  }

  get all(): readonly T[] {
    return [...this.items.values()];
  }

  /** Throws RaftSimError E_USAGE if the name belongs to another one. */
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
    if (known !== undefined && known !== item) {
      throw new RaftSimError('E_USAGE', {
        source: `the ${this.sort} ${describeValue(name)}`,
        found: `another ${this.sort} of this name`,
        expected: 'a name that is not taken',
      });
    }
  }

  /** The one of this name; undefined if there is none. */
  get(name: string): T | undefined {
    return this.items.get(name);
  }

  /** The same, where the name stands at `place`. Throws RaftSimError `code` if there is none. */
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
