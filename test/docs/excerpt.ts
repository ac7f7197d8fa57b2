/** Compares the output that a page shows with real output. `UPDATE_DOCS=1` corrects the page. */
import { writeFileSync } from 'node:fs';
import { expect } from '@jest/globals';
import { read } from './pages.ts';

/** This line stands for any number of omitted lines. */
const GAP = '\n...\n';

const unindented = (text: string) => text.replaceAll(/^ +| +$/gm, '');
const indentOf = (line: string) => line.search(/\S|$/);

/** Whether `output` has the parts of `shown` in order. Test runners indent, so that is ignored. */
export function isExcerpt(shown: string, output: string): boolean {
  let rest = unindented(output);
  return shown.split(GAP).every((part) => {
    const at = rest.indexOf(unindented(part));
    rest = rest.slice(at + unindented(part).length);
    return at >= 0;
  });
}

/** The index of the first line from `start` on that has the largest share of words with `wanted`. */
function closest(lines: readonly string[], wanted: string, start: number): number {
  const words = new Set(wanted.match(/\w+/g));
  const scores = lines.slice(start).map((line) => {
    const others = new Set(line.match(/\w+/g));
    const common = [...others].filter((word) => words.has(word)).length;
    return common / Math.max(1, words.size + others.size - common);
  });
  return start + scores.indexOf(Math.max(...scores));
}

/** Replaces each outdated part of `shown` with the lines of `output` that begin and end most alike. */
export function refreshed(shown: string, output: string): string {
  const lines = output.split('\n');
  const parts = shown.split(GAP).map((part) => {
    if (isExcerpt(part, output)) return part;
    const old = part.split('\n');
    const first = closest(lines, old[0]!, 0);
    const current = lines.slice(first, closest(lines, old.at(-1)!, first) + 1);
    const excess = Math.max(0, indentOf(current[0]!) - indentOf(old[0]!));
    return current.map((line) => line.slice(Math.min(excess, indentOf(line)))).join('\n');
  });
  return parts.join(GAP);
}

const fenced = (text: string) => `\`\`\`text\n${text}\n\`\`\``;

/** Expects that the `text` block `shown` of `page` is an excerpt of `output`. */
export function expectExcerpt(page: string, shown: string, output: string): void {
  const text = process.env['UPDATE_DOCS'] === '1' ? refreshed(shown, output) : shown;
  if (text !== shown) writeFileSync(page, read(page).split(fenced(shown)).join(fenced(text)));
  // On a mismatch, Jest prints the difference between the page and the whole output.
  expect(isExcerpt(text, output) ? text : output).toBe(text);
}
