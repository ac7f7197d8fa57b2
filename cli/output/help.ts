/** Lays out the help that stands below the list of options. */
import { COLUMNS, wrap, wrapRow } from '../../lib/wrap.ts';

/**
 * Help as it is printed: prose filled to the width of a terminal, rows of two columns with the second one wrapped. Other
 * lines that are set in are left as they are: commands are there to be copied.
 */
export function filled(text: string): string {
  const lines: string[] = [];
  let prose: string[] = [];
  const fill = (): void => {
    if (prose.length > 0) lines.push(...wrap(prose.join(' '), COLUMNS));
    prose = [];
  };
  for (const line of text.split('\n')) {
    if (line !== '' && !line.startsWith(' ') && !HEADING.test(line)) {
      prose.push(line);
      continue;
    }
    fill();
    const [, head, rest] = ROW.exec(line) ?? [];
    if (head === undefined || line.length <= COLUMNS) lines.push(line);
    else if (head.length <= MAX_FIRST_COLUMN) lines.push(...wrapRow(head, rest!));
    else lines.push(head.trimEnd(), ...wrapRow(' '.repeat(6), rest!));
  }
  fill();
  return lines.join('\n');
}

/** A wider first column gets a line to itself, so that a command in it stays whole. */
const MAX_FIRST_COLUMN = 56;

const HEADING = /^(?:Examples|Exit codes|Formats)$/;
const ROW = /^( {2}.*\S {2,})(\S.*)$/;
