/** Formats the user's line for a cause or a suspect. */
import type { SourceLocation } from '../../contract/peer.ts';
import { printable } from '../../lib/errors.ts';
import { wrapBelow } from '../../lib/wrap.ts';
import type { Condition, SourceExcerpt } from '../source.ts';

/** The lines of a code frame before and after its own. */
const BEFORE = 2;
const AFTER = 1;
const MAX_CALLERS = 2;
/** The callers of a line that throws. */
const MAX_STACK = 12;

const OWNERS = { application: ' (your code)', library: " (the library's code)" };

/** Formats a line as `raft.go:12 in vote`, with its owner if the peer is an application on a library. */
export function describeLocation({ file, line, function: name, owner }: SourceLocation): string {
  return `${file}:${line}${name ? ` in ${name}` : ''}${owner ? OWNERS[owner] : ''}`;
}

export function describeCondition(condition: Condition): string {
  return `after ${describeLocation(condition)} returned ${condition.returned}`;
}

/** Whether the line only received the input of its step, so that the fault may be in anything that it calls. */
export function onlyDispatches({ action, text }: SourceExcerpt): boolean {
  return action === 'handle' && text !== 'throws' && text !== 'pauses';
}

/**
 * Returns lines of at most `width` characters: the location and what it did, a code frame if
 * `isFramed` and otherwise the line alone, and the other functions that took part.
 */
export function printSource(source: SourceExcerpt, width: number, isFramed: boolean): string[] {
  const { text, callers, condition } = source;
  const did = text === undefined ? '' : `: ${text}`;
  const others = [
    ...(condition === undefined ? [] : [describeCondition(condition)]),
    ...callers
      .slice(0, text === 'throws' ? MAX_STACK : MAX_CALLERS)
      .map((each) => `from ${describeLocation(each)}`),
  ];
  const head = `${onlyDispatches(source) ? 'noticed in' : 'at'} ${describeLocation(source)}${did}`;
  return [
    ...wrapWords(head, width),
    ...frameLines(source, width, isFramed),
    ...(isFramed ? others : others.slice(0, 2)).flatMap((each) => wrapWords(each, width)),
  ];
}

function wrapWords(text: string, width: number): string[] {
  return wrapBelow(printable(text), 2, width);
}

/** Quotes the line, with its neighbours if `isFramed`. */
export function frameLines(
  { line, code }: SourceExcerpt,
  width: number,
  isFramed: boolean,
): string[] {
  if (code === null) return [];
  const rows = code.lines
    .map((text, i) => ({ number: code.first + i, text: text.replaceAll('\t', '  ').trimEnd() }))
    .filter(({ number, text }) =>
      isFramed ? number >= line - BEFORE && number <= line + AFTER && text !== '' : number === line,
    );
  const indent = Math.min(...rows.map(({ text }) => text.length - text.trimStart().length));
  const digits = String(rows.at(-1)?.number).length;
  return rows.map(({ number, text }) => {
    const mark = number === line ? '>' : ' ';
    const row = printable(`${mark} ${String(number).padStart(digits)} | ${text.slice(indent)}`);
    return row.length <= width ? row : `${row.slice(0, width - 3)}...`;
  });
}
