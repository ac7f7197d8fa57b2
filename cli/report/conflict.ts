/** The rows of a report that name the conflict and its cause. */
import { COLUMNS } from '../../lib/wrap.ts';
import { describeCause, printSides } from '../../record/cause/card.ts';
import type { Conflict } from '../../record/cause/conflict.ts';
import { label } from '../terminal/format.ts';
import type { Terminal } from '../terminal/terminal.ts';

export function printConflict(terminal: Terminal, conflict: Conflict | null): void {
  if (conflict === null) return;
  printSides(conflict, COLUMNS - label('').length).forEach((line, i) => {
    terminal.out(`${label(i === 0 ? 'Conflict' : '')}${line}`);
  });
  const cause = describeCause(conflict);
  if (cause !== null) terminal.out(`${label('Cause')}${cause}`);
}
