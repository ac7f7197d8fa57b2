/** Shortens texts for the page. Peers choose their messages and states, so any size can occur. */

/** Truncates `text` to `limit` characters and notes its full length. */
export function shorten(text: string, limit: number): string {
  if (text.length <= limit) return text;
  return `${text.slice(0, limit)}... (${text.length} characters in all)`;
}
