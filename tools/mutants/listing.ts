/** The results of the hunts, in words. */
import type { Argument } from './arguments.ts';
import { score, type Result } from './score.ts';

const READINGS: Readonly<Record<string, readonly Argument['kind'][]>> = {
  'all (the raw score)': [],
  'without the equivalent ones': ['equivalent'],
  'also without what is no protocol code': ['equivalent', 'no-protocol'],
  'also without harmless survivors': ['equivalent', 'no-protocol', 'harmless'],
};

const WIDTH = 60;

/** The score under each reading, as Markdown. */
export function scoreTable(results: readonly Result[]): string {
  const rows = Object.entries(READINGS).map(([name, excused]) => {
    const { all, found } = score(results, excused);
    return `| ${name} | ${all} | ${found} | ${((100 * found) / all).toFixed(1)} % |`;
  });
  return ['| mutants | number | found | score |', '| --- | --- | --- | --- |', ...rows].join('\n');
}

/** One line for the terminal. */
export function survivorLine(result: Result): string {
  const { id, file, line, original, replacement } = result.mutant;
  return `${id} ${file}:${line}  ${short(original)} -> ${short(replacement)}  ${fate(result)}`;
}

/** A page with every mutant, file by file. */
export function listing(results: readonly Result[], events: number): string {
  const files = new Set(results.map(({ mutant }) => mutant.file));
  const sections = [...files].map((file) => {
    const rows = results.filter(({ mutant }) => mutant.file === file).map(row);
    return [
      `## ${file}\n`,
      '| id | line | code | becomes | found by, after events |',
      '| --- | --- | --- | --- | --- |',
      ...rows,
    ].join('\n');
  });
  const about = `Written by \`npm run mutants -- --list\`, with ${events} events for each mutant. [What it means](../mutation-score.md).`;
  return `${['# All mutants', about, scoreTable(results), ...sections].join('\n\n')}\n`;
}

function row(result: Result): string {
  const { id, line, original, replacement } = result.mutant;
  return `| ${id} | ${line} | ${cell(original)} | ${cell(replacement)} | ${fate(result)} |`;
}

function fate({ outcome, argument }: Result): string {
  if (outcome.foundBy !== null) return `${outcome.foundBy}, ${outcome.events}`;
  const seen =
    outcome.reached === 0
      ? 'never reached'
      : `differs in ${outcome.differed} of ${outcome.reached} runs`;
  return `SURVIVES (${seen}); ${argument === undefined ? 'missed' : `${argument.kind}: ${argument.because}`}`;
}

function cell(code: string): string {
  return `\`${short(code).replaceAll('`', "'").replaceAll('|', '\\|')}\``;
}

function short(code: string): string {
  return code.length <= WIDTH ? code : `${code.slice(0, WIDTH - 1)}…`;
}
