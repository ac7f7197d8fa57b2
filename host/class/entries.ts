/** Learns from a learning run where the entries of a class hold what clients have asked for. */
import type { Command, OwnStore, Service, StoreCall } from '../../contract/index.ts';
import { COMMANDS, type LearningRun } from './learning-run.ts';
import { isObject, leavesOf, type Fields } from './fields.ts';
import type { EntryFormat } from './storage.ts';

/** Finds the proposed commands in the stored entries. Returns a note, or null if it failed. */
export function learnCommands(
  { written, conventions }: LearningRun,
  format: EntryFormat,
): string | null {
  const undecided = written.filter((entry) => format.override?.(entry as never) === undefined);
  const candidates = undecided
    .flatMap((entry) => leavesOf(entry))
    // In a class, a list is a batch of commands. A program's is more often a key and its value.
    .flatMap((leaf) =>
      conventions.isProgram && Array.isArray(leaf.value) ? leavesOf(leaf.value, leaf.path) : leaf,
    )
    .filter(({ value }) => value === COMMANDS[0] || value === String(COMMANDS[0]));
  // An adapter may use the command as the id of its request too.
  const found = candidates.find(({ name }) => !/id$|serial|seq/i.test(name)) ?? candidates[0];
  if (found === undefined) return undecided.length < written.length ? '' : null;
  format.path = found.path;
  format.isText = typeof found.value === 'string';
  return `a command is \`${found.path.join('.')}\` of an entry`;
}

/** Whether the JSON text of a logged command holds a call. Null if the call has nothing to look for. */
type Search = (service: Service, call: StoreCall, text: string) => boolean | null;

const SEARCHES: Readonly<Record<string, Search>> = {
  value(service, { operation }, text) {
    const value = service.values?.(operation, undefined)?.at(-1);
    if (value === undefined) return null;
    const json = JSON.stringify(value);
    return text.includes(typeof value === 'string' ? json.slice(1, -1) : json);
  },
  id(_, { name }, text) {
    // The id c1.7 must not be found in c1.70, nor in that of its retry.
    for (let at = text.indexOf(name); at >= 0; at = text.indexOf(name, at + 1)) {
      if (!/[\dr]/.test(text[at + name.length] ?? '')) return true;
    }
    return false;
  },
};

const texts = new WeakMap<object, string>();

function textOf(command: Command): string {
  if (!isObject(command)) return JSON.stringify(command ?? null);
  return texts.getOrInsertComputed(command, () => JSON.stringify(command));
}

/**
 * Finds out how to recognise the entry of a call to the class's own store, and which field of an entry
 * the log checks compare. The note is null if no way held for every write, as when values are encoded.
 */
export function learnWrites(
  run: LearningRun,
  format: EntryFormat,
): { readonly note: string | null; readonly search: string | null } {
  const { written, writes, conventions } = run;
  const { service } = conventions;
  const fields = [...new Set(['command', ...written.flatMap((entry) => Object.keys(entry))])];
  const commandOf = (entry: Fields, field: string): Command => {
    const given = format.override?.(entry as never);
    return given === undefined
      ? entry[field]
      : (given as { readonly command?: Command } | null)?.command;
  };
  for (const [name, search] of Object.entries(SEARCHES)) {
    // What was in the log before the call cannot identify it.
    const isFound = (field: string): boolean =>
      writes.every(({ call, entriesBefore }) => {
        const holds = (entry: Fields): boolean =>
          search(service, call, textOf(commandOf(entry, field))) === true;
        return written.findIndex(holds) >= entriesBefore;
      });
    const field = writes.length === 0 ? undefined : fields.find(isFound);
    if (field === undefined) continue;
    format.path = [field];
    return { note: `a write is found in the log by its ${name}`, search: name };
  }
  // A field with a number or a flag may be the server's own bookkeeping, which the others lack.
  const varies = (field: string): boolean => {
    const values = written
      .map((entry) => entry[field])
      .filter((each) => typeof each === 'string' || isObject(each));
    return new Set(values.map(textOf)).size >= Math.max(2, writes.length);
  };
  format.path = [fields.find(varies) ?? 'command'];
  return { note: null, search: null };
}

/** Recognises entries by the `search` that {@link learnWrites} has chosen, if it has found one. */
export function storeWith(service: Service, search: string | null): OwnStore {
  const holds = search === null ? undefined : SEARCHES[search];
  return { isLoggedAs: (call, command) => holds?.(service, call, textOf(command)) ?? true };
}
