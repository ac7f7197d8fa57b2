/** Word wrapping for terminal output. */

/** The default terminal width. */
export const COLUMNS = 80;
/** The width of the report of a run or a campaign, unless a terminal has its own. */
export const REPORT_COLUMNS = 100;

/** The minimum width of a wrapped column. */
const MIN_COLUMN_WIDTH = 24;

/** A word such as `src/raft.ts:24`, which a terminal or an editor can open only in one piece. */
const LOCATION = /\.\w+:\d/;
/** A line looks no further ahead for the end of a location, so that a long text takes linear time. */
const MAX_LOCATION = 1024;
/** The start of an absolute location, whose folders may have spaces in their names. */
const ABSOLUTE_LOCATION =
  /(?<=^|\s)(?:[A-Z]:)?(?:[/\\][^\s/\\:,;"]+(?: [^\s/\\:,;"]+){0,6})+[/\\][^\s/\\:]+\.\w+:\d/g;

/**
 * Splits text into one or more lines of at most `width` characters, at spaces if possible. Only a line that
 * ends with a location may be longer.
 */
export function wrap(text: string, width: number): string[] {
  const lines: string[] = [];
  let rest = text;
  while (rest.length > width) {
    const ahead = rest.slice(0, width + MAX_LOCATION);
    const joined = ahead.replace(ABSOLUTE_LOCATION, (path) => path.replaceAll(' ', '_'));
    const space = joined.lastIndexOf(' ', width);
    const end = `${joined} `.indexOf(' ', width);
    const word = rest.slice(space + 1, end);
    const isAfterText = rest.slice(0, Math.max(space, 0)).trim() !== '';
    const startsLine = isAfterText && (space > width / 3 || word.length <= width);
    const cut = startsLine ? space : LOCATION.test(word) ? end : width;
    if (cut === rest.length) break;
    lines.push(rest.slice(0, cut).trimEnd());
    rest = rest.slice(cut).trimStart();
  }
  return [...lines, rest];
}

/** Wraps a table row so that continuation lines align with the end of `head`. */
export function wrapRow(head: string, text: string, width = COLUMNS): string[] {
  return wrapBelow(head + text, head.length, width);
}

/** This is like {@link wrap}, but indents every line after the first by `indent`. */
export function wrapBelow(text: string, indent: number, width: number): string[] {
  const [first = '', ...rest] = wrap(text, width);
  if (rest.length === 0) return [first];
  // Reduce the indent rather than print a column of single words.
  const columnWidth = Math.max(width - indent, Math.min(MIN_COLUMN_WIDTH, width));
  return [
    first,
    ...wrap(text.slice(first.length).trimStart(), columnWidth).map(
      (line) => ' '.repeat(width - columnWidth) + line,
    ),
  ];
}
