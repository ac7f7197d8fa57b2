/** The library's warnings. Node prints them under every test runner, even one that hides the console. */
import { printable } from '../lib/errors.ts';

/** A property may give the same cause for a warning hundreds of times. */
const warned = new Set<string>();

export function warnOnce(code: string, text: string): void {
  if (warned.has(text)) return;
  warned.add(text);
  process.emitWarning(printable(text), { type: 'RaftSimWarning', code });
  // Projects switch off Node's warnings to hide those about experimental features, but ours qualify a pass.
  if (process.env['NODE_NO_WARNINGS'] === '1' || Reflect.get(process, 'noProcessWarnings') === true)
    process.stderr.write(`[${code}] RaftSimWarning: ${printable(text)}\n`);
}
