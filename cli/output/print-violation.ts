/** Prints a violation for every command. A passing `replay` loads this too, so it loads no diagnosis. */
import { violationLines, type ViolationOptions } from '../../record/counterexample/rows.ts';
import type { Violation } from '../../sim/check/violation.ts';
import { wrapping, type Terminal } from './terminal.ts';

export function printViolation(
  terminal: Terminal,
  violation: Violation,
  options: ViolationOptions = {},
): void {
  const emphasise = (text: string): string => terminal.style('bold', text);
  const lines = violationLines(violation, wrapping(terminal).columns, { ...options, emphasise });
  for (const line of lines) terminal.out(line);
}
