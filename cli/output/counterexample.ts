/** The parts of a shrunk run's report that `shrink` and `fuzz` share. */
import { printable } from '../../lib/errors.ts';
import type { CounterexampleTrace } from '../../record/counterexample/counterexample.ts';
import { printCounterexample } from '../../record/counterexample/print.ts';
import { findingsOf, lookAtLines } from '../../record/counterexample/report.ts';
import type { Violation } from '../../sim/check/violation.ts';
import { printViolation } from './print-violation.ts';
import { wrapping, type Terminal } from './terminal.ts';

const COLOURS = { broken: 'red', reference: 'yellow', lost: 'cyan', faint: 'dim' } as const;

/** A headline names the `original` check. If the shrunk run violates another, this completes it and prints a second. */
export function printOtherCheck(
  terminal: Terminal,
  original: Violation,
  story: CounterexampleTrace,
): void {
  const { property } = story.header.violation ?? original;
  if (property === original.property) return;
  printViolation(terminal, original, { hasRule: false });
  terminal.out(terminal.style('red', `The shrunk run violates ${printable(property)} instead:`));
}

export function printShrunkViolation(terminal: Terminal, story: CounterexampleTrace): void {
  const { violation } = story.header;
  const lookAt = lookAtLines(findingsOf(story), wrapping(terminal).columns);
  // The steps end with the drawing.
  if (violation !== null)
    printViolation(terminal, { ...violation, drawing: [] }, { hasTable: true, lookAt });
}

/** The whole diagnosis, and the steps with their messages. `maxSteps` is as for `printCounterexample`. */
export function stepLines(
  terminal: Terminal,
  story: CounterexampleTrace,
  maxSteps?: number,
): string[] {
  return printCounterexample(
    story,
    (part, text) => terminal.style(COLOURS[part], text),
    terminal.columns,
    { maxSteps, omitsViolation: true },
  ).map((line) => line && `  ${line}`);
}
