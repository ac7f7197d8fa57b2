/** Formats values for the page. Peers choose their messages and states, so any size can occur. */

/** Truncates `text` to `limit` characters and notes its full length. */
export function shorten(text: string, limit: number): string {
  if (text.length <= limit) return text;
  return `${text.slice(0, limit)}... (${text.length} characters in all)`;
}

/**
 * Formats a value as JSON, with readable forms for what JSON lacks: `9n`, `Map`, `Set` and
 * `undefined`. Never throws.
 */
export function formatJson(value: unknown, indent = 0): string {
  try {
    return JSON.stringify(value, replace, indent) ?? String(value);
  } catch (error) {
    return `(cannot be shown: ${error instanceof Error ? error.message : String(error)})`;
  }
}

function replace(this: unknown, _key: string, value: unknown): unknown {
  switch (typeof value) {
    case 'bigint':
      return `${value}n`;
    case 'undefined':
      // An undefined field is omitted, but an array element must keep its position.
      return Array.isArray(this) ? '(undefined)' : undefined;
    case 'function':
    case 'symbol':
      return `(${typeof value})`;
    case 'number':
      // JSON would turn NaN and the infinities into null.
      return Number.isFinite(value) ? value : `(${value})`;
    default:
      if (value instanceof Map) return { Map: [...(value as Map<unknown, unknown>)] };
      if (value instanceof Set) return { Set: [...(value as Set<unknown>)] };
      return value;
  }
}
