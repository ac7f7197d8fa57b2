/** Abbreviates plain data for traces: `{term: 2, entries: [{term: 2, command: 103}]}`. */

const MAX_STRING = 24;
const MAX_LENGTH = 160;
/** Longer lists show only their first and last item. */
const MAX_ITEMS = 4;

/** Formats `value` on one line, shortening long strings and lists. */
export function brief(value: unknown): string {
  const text = formatValue(value);
  return text.length <= MAX_LENGTH ? text : `${text.slice(0, MAX_LENGTH - 3)}...`;
}

function formatValue(value: unknown): string {
  if (value instanceof Uint8Array) return `${value.length} bytes`;
  if (Array.isArray(value)) return formatItems(value);
  if (typeof value === 'object' && value !== null) {
    const fields = Object.entries(value).map(([name, each]) => `${name}: ${formatValue(each)}`);
    return `{${fields.join(', ')}}`;
  }
  if (typeof value !== 'string') return String(value);
  return JSON.stringify(
    value.length <= MAX_STRING ? value : `${value.slice(0, MAX_STRING - 3)}...`,
  );
}

function formatItems(list: readonly unknown[]): string {
  if (list.length <= MAX_ITEMS) return `[${list.map(formatValue).join(', ')}]`;
  return `[${formatValue(list[0])}, ... ${formatValue(list.at(-1))}] (${list.length})`;
}

/** Parses `bytes` as UTF-8 JSON. Returns undefined if they are something else. */
export function plainIn(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes)) as unknown;
  } catch {
    return undefined;
  }
}
