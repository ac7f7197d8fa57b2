/** Lays out the help text that follows the list of options. */
import { COLUMNS, wrap, wrapRow } from '../../lib/wrap.ts';

/**
 * Fills paragraphs to 80 columns and wraps the second column of two-column rows. Other indented
 * lines are not changed, so that commands can be copied.
 */
export function fillHelp(text: string): string {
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
