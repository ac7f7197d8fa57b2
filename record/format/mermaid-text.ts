/**
 * Escapes text for Mermaid sequence diagrams. Many characters are special in that grammar, so all
 * but the harmless ones become entities: `;` is `#59;`.
 */
import { printable } from '../../lib/errors.ts';

/** Longest text of one label, in characters before escaping. */
const MAX_LABEL = 200;

/** Characters that mean nothing in Mermaid, HTML or Markdown. */
const HARMLESS = /[A-Za-z0-9 .,()/+=-]/;

/**
 * Escapes `text` as a one-line label. Entities break up the word `end`, which would close a block,
 * and anything that could be a directive, a comment, an entity, HTML or the end of a code fence.
 */
export function mermaidText(text: string): string {
  const words = printable(text, MAX_LABEL);
  let escaped = '';
  for (const character of words) {
    escaped += HARMLESS.test(character) ? character : entity(character);
  }
  return escaped.replaceAll(/\bend\b/gi, (word) => `${entity(word[0]!)}${word.slice(1)}`);
}

function entity(character: string): string {
  return `#${character.codePointAt(0)!};`;
}
