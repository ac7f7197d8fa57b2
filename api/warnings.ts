/** The library's warnings. Node prints them under every test runner, even one that hides the console. */
import { printable } from '../lib/errors.ts';

/** A property may give the same cause for a warning hundreds of times. */
const warned = new Set<string>();

export function warnOnce(code: string, text: string): void {
  if (!warned.has(text)) process.emitWarning(printable(text), { type: 'RaftSimWarning', code });
  warned.add(text);
}
