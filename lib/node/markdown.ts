/** Puts arbitrary text into GitHub Flavored Markdown, so that it is shown as it is. */
import { printable } from '../errors.ts';

/** Markup anywhere in a line, GitHub's mathematics and emoji, and markup at the start of a line. */
const MARKUP = /[\\`*_{}[\]<>|#~&$]|:(?=[\w+-]+:)|^[-+=]|(?<=^[0-9]{1,9})[.)](?= |$)/g;

/** Escapes `text` for a paragraph, heading or table cell. Line breaks become spaces. */
export function markdownText(text: string): string {
  return oneLine(text).replaceAll(MARKUP, '\\$&');
}

/** Escapes `text` for the content of an HTML element within Markdown, on one line. */
export function htmlText(text: string): string {
  return oneLine(text).replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

/** A code span that holds `text`, on one line. */
export function inlineCode(text: string): string {
  const line = printable(text);
  const ticks = backticksAround(line, 1);
  const padding = /^[` ]|[` ]$/.test(line) ? ' ' : '';
  return `${ticks}${padding}${line}${padding}${ticks}`;
}

/** The lines of a fenced block. The fence is longer than any that `lines` contain. */
export function codeBlock(language: string, lines: readonly string[]): string[] {
  const fence = backticksAround(lines.join('\n'), 3);
  return [`${fence}${language}`, ...lines, fence];
}

function backticksAround(text: string, min: number): string {
  let length = min;
  for (const [run] of text.matchAll(/`+/g)) length = Math.max(length, run.length + 1);
  return '`'.repeat(length);
}

function oneLine(text: string): string {
  return printable(text.trim().replaceAll(/[\r\n\t]+/g, ' '));
}
