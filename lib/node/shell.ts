/** Quoting for the commands that reports suggest. */
import { printable } from '../errors.ts';

// The explorer's page may load this module.
const PLATFORM: string = typeof process === 'undefined' ? '' : process.platform;

/** Quotes `text` as one word, for a POSIX shell or else for both `cmd` and PowerShell. */
export function shellWord(text: string, platform = PLATFORM): string {
  if (platform === 'win32') {
    // PowerShell gives a meaning to a comma and to a leading `@`. Both shells read `""` as a quote.
    return /^[\w./:+-][\w./@:+-]*$/.test(text)
      ? text
      : `"${printable(text).replaceAll('"', '""')}"`;
  }
  if (/^[\w./@%+=:,-]+$/.test(text)) return text;
  if (printable(text) === text) return `'${text.replaceAll("'", "'\\''")}'`;
  // Control characters must not reach the terminal, so every byte is escaped.
  const bytes = new TextEncoder().encode(text);
  return `$'${Array.from(bytes, (byte) => `\\x${byte.toString(16).padStart(2, '0')}`).join('')}'`;
}

/** Quotes `path` as one shell word that cannot be mistaken for an option. */
export function shellQuote(path: string, platform = PLATFORM): string {
  // Windows accepts forward slashes, which need no quotes in any shell.
  const portable = platform === 'win32' ? path.replaceAll('\\', '/') : path;
  return shellWord(portable.startsWith('-') ? `./${portable}` : portable, platform);
}
