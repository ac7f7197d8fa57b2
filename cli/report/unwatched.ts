/** The line about rules that did not watch. */
import { describeUnwatched } from '../../record/format/rules.ts';
import { printable } from '../../lib/errors.ts';
import type { Unwatched } from '../../sim/check/unwatched.ts';
import { label } from '../terminal/format.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Prints nothing if all rules watched. */
export function printUnwatched(terminal: Terminal, unwatched: readonly Unwatched[]): void {
  if (unwatched.length === 0) return;
  terminal.out(`${label('Unwatched')}${printable(describeUnwatched(unwatched))}`);
}
