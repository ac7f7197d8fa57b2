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
    else lines.push(...wrapRow(head, rest!));
  }
  fill();
  return lines.join('\n');
}

const HEADING = /^(?:Examples|Exit codes|Formats)$/;
const ROW = /^( {2}.*\S {2,})(\S.*)$/;
