/** Prints the final states of a stall. */
import { printable } from '../../lib/errors.ts';
import type { Stall } from '../cause/stall.ts';

/** Returns the table in lines of at most `width` characters. The columns that do not fit follow below. */
export function printStates({ servers }: Stall, width: number): string[] {
  const [names, ...columns] = servers[0]!.map((_, at) => {
    const cells = servers.map((row) => printable(row[at]!, width >> 1));
    const longest = Math.max(...cells.map(({ length }) => length));
    return cells.map((cell) => `  ${cell.padEnd(longest)}`);
  });
  const bands = [names!];
  for (const column of columns) {
    if (bands.at(-1)![0]!.length + column[0]!.length > width) bands.push(names!);
    bands.push(bands.pop()!.map((line, at) => line + column[at]!));
  }
  return bands.flat().map((line) => line.trimEnd());
}
