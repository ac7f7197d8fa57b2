/** Compares a message with one that an earlier version of the peer has sent. */
import { loadValue, type StoredValue } from '../../lib/values/stored-value.ts';
import { isObject, kindOf, partsOf } from '../../lib/values/values.ts';

/** The values in a message, by their paths. */
type Leaves = ReadonlyMap<string, string>;

/** A file of an earlier release has only the description of a message. */
export interface Content {
  readonly kind: string;
  readonly says?: string | undefined;
  readonly fields?: StoredValue | undefined;
}

export interface Likeness {
  /** The names of the fields that differ. A field that only one of the messages has is no difference. */
  readonly differences: readonly string[];
  /** How many recorded values occur nowhere in the other message. This is all that a renamed field tells. */
  readonly missing: number;
}

/** Only this many values of a message are compared, which also ends the walk of a cycle. */
const MAX_LEAVES = 200;

/** This difference means that each message has a field that the other lacks. */
const SHAPE = 'shape';

export function compareMessages(recorded: Content, current: Content): Likeness {
  const leavesOf =
    recorded.fields !== undefined && current.fields !== undefined ? ofFields : ofText;
  const [a, b] = [leavesOf(recorded), leavesOf(current)];
  const differences = [...a].flatMap(([path, value]) =>
    (b.get(path) ?? value) === value ? [] : path,
  );
  if (hasOwn(a, b) && hasOwn(b, a)) differences.push(SHAPE);
  const values = [...b.values()];
  const missing = [...a.values()].filter((value) => {
    const at = values.indexOf(value);
    return at < 0 || values.splice(at, 1).length === 0;
  });
  return { differences, missing: missing.length };
}

function hasOwn(one: Leaves, other: Leaves): boolean {
  return [...one.keys()].some((path) => !other.has(path));
}

function ofFields({ kind, fields }: Content): Leaves {
  const leaves = new Map<string, string>();
  const open: [path: string, value: unknown][] = [['', loadValue(fields!)]];
  for (const [path, value] of open) {
    if (!isObject(value)) {
      // The name of the kind is compared apart, because it may have been changed.
      if (value !== kind) leaves.set(path, String(value));
    } else if (kindOf(value) === 'bytes') leaves.set(path, partsOf(value).join());
    else if (open.length < MAX_LEAVES) {
      if (Array.isArray(value)) leaves.set(`${path}.length`, String(value.length));
      for (const [key, part] of partsOf(value)) open.push([`${path}.${String(key)}`, part]);
    }
  }
  return leaves;
}

/** Takes each word of a description such as `Append t2 prev 3/1, granted` for the name of the numbers after it. */
function ofText({ kind, says = '' }: Content): Leaves {
  const leaves = new Map<string, string>();
  for (const [, word, rest] of says.replace(kind, '').matchAll(/(^|\p{L}+)(\P{L}*)/gu)) {
    const numbers = rest!.match(/\d+/g) ?? [];
    if (word !== '' || numbers.length > 0)
      leaves.set(word!, (leaves.get(word!) ?? '') + numbers.join());
  }
  return leaves;
}
