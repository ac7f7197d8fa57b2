/** What the sequence diagrams of a run and of a counterexample have in common. */
import { mermaidText } from './mermaid-text.ts';

/** Mermaid rejects longer texts (`maxTextSize`, counted as drawn). */
const MAX_CHARACTERS = 50_000;
/** Characters reserved for the header and footer. */
const RESERVED = 4_000;

export interface StepLines {
  readonly lines: string[];
  /** How many of the lines are messages. */
  readonly arrows: number;
}

/** The place of a note that spans all servers. */
export function allServers(size: number): string {
  return size > 1 ? `n1,n${size}` : 'n1';
}

/** Returns the line of a note over a server, or over {@link allServers}. */
export function note(place: string, text: string): string {
  return `  Note over ${place}: ${mermaidText(text)}`;
}

/** Returns a `sequenceDiagram` without a code fence. The lines of `violation` are marked at its end. */
export function diagram(
  size: number,
  lines: readonly string[],
  violation: readonly string[],
): string {
  return [
    'sequenceDiagram',
    ...Array.from({ length: size }, (_, i) => `  participant n${i + 1}`),
    ...lines,
    ...(violation.length === 0 ? [] : ['  rect rgb(255, 225, 225)', ...violation, '  end']),
    '',
  ].join('\n');
}

/** Renders as many of the last `count` steps as fit. `render` gets their positions, from 0. */
export function renderLast(
  count: number,
  maxArrows: number,
  render: (at: number) => StepLines,
): { readonly lines: string[]; readonly omitted: number } {
  const kept: string[][] = [];
  let characters = 0;
  let arrows = 0;
  for (let at = count - 1; at >= 0; at--) {
    const { lines, arrows: more } = render(at);
    for (const line of lines) characters += line.length + 1;
    arrows += more;
    if (characters > MAX_CHARACTERS - RESERVED || arrows > maxArrows) break;
    kept.push(lines);
  }
  return { lines: kept.toReversed().flat(), omitted: count - kept.length };
}
