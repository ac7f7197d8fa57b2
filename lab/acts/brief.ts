/** Abbreviates plain data for traces: `{term: 2, entries: [{term: 2, command: 103}]}`. */

const LONGEST_TEXT = 24;
const LONGEST = 160;
/** Longer lists show only their first and last item. */
const ITEMS = 4;

/** Formats `value` on one line, shortening long strings and lists. */
export function brief(value: unknown): string {
  const text = told(value);
  return text.length <= LONGEST ? text : `${text.slice(0, LONGEST - 3)}...`;
}

function told(value: unknown): string {
  if (value instanceof Uint8Array) return `${value.length} bytes`;
  if (Array.isArray(value)) return listed(value);
  if (typeof value === 'object' && value !== null) {
    const fields = Object.entries(value).map(([name, each]) => `${name}: ${told(each)}`);
    return `{${fields.join(', ')}}`;
  }
  if (typeof value !== 'string') return String(value);
  return JSON.stringify(
    value.length <= LONGEST_TEXT ? value : `${value.slice(0, LONGEST_TEXT - 3)}...`,
  );
}

function listed(list: readonly unknown[]): string {
  if (list.length <= ITEMS) return `[${list.map(told).join(', ')}]`;
  return `[${told(list[0])}, ... ${told(list.at(-1))}] (${list.length})`;
}

/** Parses `bytes` as UTF-8 JSON. Returns undefined if they are something else. */
export function plainIn(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes)) as unknown;
  } catch {
    return undefined;
  }
}
