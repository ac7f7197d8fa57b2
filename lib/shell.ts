/** Quoting for the commands that reports suggest. */
import { printable } from './errors.ts';

/** Quotes `text` as one shell word. */
export function shellWord(text: string): string {
  if (/^[\w./@%+=:,-]+$/.test(text)) return text;
  if (printable(text) === text) return `'${text.replaceAll("'", "'\\''")}'`;
  // Control characters must not reach the terminal, so every byte is escaped.
  const bytes = new TextEncoder().encode(text);
  return `$'${Array.from(bytes, (byte) => `\\x${byte.toString(16).padStart(2, '0')}`).join('')}'`;
}

/** Quotes `path` as one shell word that cannot be mistaken for an option. */
export function shellQuote(path: string): string {
  return shellWord(path.startsWith('-') ? `./${path}` : path);
}
