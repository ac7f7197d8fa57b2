/**
 * If a hosted Raft does not show its log, its view has the stored one, which changes only at a write. This
 * follows the arrays of one step, to find the statement that changed the log in memory before that write.
 */
import { types } from 'node:util';
import type { LogView } from '../../contract/index.ts';
import { fieldsOf } from '../../lib/values/raft-fields.ts';

/** A member that holds an array. `owners` are its object and the objects through which that was reached. */
interface Member {
  readonly owners: readonly object[];
  readonly name: string;
}

/** A log is looked for this far below a variable, as in `server.state.log.entries`. */
const MAX_DEPTH = 3;

export class LogChanges<At> {
  private readonly seen = new Set<object>();
  private readonly members: Member[] = [];
  /** The contents that each array has had, oldest first, each with the statement that made it. */
  private readonly versions = new Map<unknown[], { items: unknown[]; at: At | undefined }[]>();

  /** Attributes new and changed arrays to `actor`. Those that a function `isGiven` may be older than the step. */
  see(values: readonly unknown[], isGiven: boolean, actor: () => At): void {
    for (const { owners, name } of this.members) this.compare(Reflect.get(owners[0]!, name), actor);
    for (const value of values) this.visit(value, [], isGiven ? () => undefined : actor);
  }

  /**
   * Returns the statement that gave the state's copy of `log` its entry at `index`, or without an index its
   * length. Returns undefined unless the step has changed exactly one array of the state that fits the log.
   */
  makerOf(
    log: LogView,
    index: number | undefined,
    holdsState: (object: object) => boolean,
  ): At | undefined {
    const arrays = this.members.flatMap(({ owners, name }) => {
      const versions = this.versions.get(Reflect.get(owners[0]!, name) as unknown[]);
      const last = versions?.at(-1);
      return last?.at && fits(last.items, log) && owners.some(holdsState) ? [versions!] : [];
    });
    if (new Set(arrays).size !== 1) return undefined;
    const versions = arrays[0]!;
    const final = versions.at(-1)!.items;
    const read = (items: unknown[]): unknown =>
      index === undefined ? items.length : items[final.length - 1 - log.lastIndex + index];
    return versions[versions.findLastIndex(({ items }) => read(items) !== read(final)) + 1]!.at;
  }

  private visit(value: unknown, above: readonly object[], actor: () => At | undefined): void {
    if (typeof value !== 'object' || value === null || types.isProxy(value)) return;
    if (Array.isArray(value)) return this.compare(value, actor);
    if (above.length === MAX_DEPTH || this.seen.has(value)) return;
    this.seen.add(value);
    const owners = [value, ...above];
    for (const [name, member] of fieldsOf(value)) {
      if (!types.isProxy(member) && Array.isArray(member)) this.members.push({ owners, name });
      this.visit(member, owners, actor);
    }
  }

  private compare(array: unknown, actor: () => At | undefined): void {
    if (types.isProxy(array) || !Array.isArray(array)) return;
    const versions = this.versions.get(array) ?? [];
    const items = versions.at(-1)?.items;
    if (items?.length === array.length && items.at(-1) === array.at(-1)) return;
    versions.push({ items: array.slice(), at: actor() });
    this.versions.set(array, versions);
  }
}

/** Whether an array has the length and the last term of a log. It may begin with a placeholder. */
function fits(items: readonly unknown[], log: LogView): boolean {
  const count = log.lastIndex - log.snapshotIndex;
  if (items.length !== count && items.length !== count + 1) return false;
  const members = fieldsOf(Object(items.at(-1)) as object);
  return count === 0 || members.some(([, value]) => value === log.entryAt(log.lastIndex)?.term);
}
