/** Generates the sections of docs/reference that list the error codes and the checks. */
import { readFileSync } from 'node:fs';
import type { ErrorCode } from '../lib/errors.ts';
import { exitCodeFor } from '../lib/node/exit-codes.ts';
import { allChecks, type Check } from '../sim/check/invariants/catalogue.ts';
import { OBSERVATIONS, observationsOf } from '../sim/check/observations.ts';

/** The generated section of each page, by its path from the root of the repository. */
export function generatedSections(): ReadonlyMap<string, string> {
  return new Map([
    ['docs/reference/errors.md', printErrorCodes(readFileSync('lib/errors.ts', 'utf8'))],
    ['docs/reference/checks.md', printChecks(allChecks())],
  ]);
}

const SECTION = /(<!-- generated: \w+ -->\n)[\s\S]*(<!-- end generated -->)/;

/** Replaces the text between a page's markers. Throws if the page has none. */
export function withSection(page: string, section: string): string {
  if (!SECTION.test(page)) throw new Error('the page has no generated section');
  return page.replace(SECTION, (_, start: string, end: string) => `${start}\n${section}\n\n${end}`);
}

/** Lists the members of `ErrorCode` in `source`. Throws if one lacks a comment of one line. */
export function printErrorCodes(source: string): string {
  const members = source.matchAll(/(?:\/\*\* (.*) \*\/\n +)?\| '(E_\w+)'/g);
  return table(
    ['Code', 'Exit code', 'Meaning'],
    [...members].map(([, meaning, code]) => {
      if (meaning === undefined) throw new Error(`${code} needs a comment of one line`);
      return [`\`${code}\``, String(exitCodeFor({ code: code as ErrorCode })), meaning];
    }),
  );
}

const GROUPS: readonly (readonly [heading: string, belongs: (check: Check) => boolean])[] = [
  ['End-to-end invariants', ({ group, kind }) => group === 'invariant' && kind === 'end-to-end'],
  ['Local invariants', ({ group, kind }) => group === 'invariant' && kind !== 'end-to-end'],
  ['Liveness', ({ group }) => group === 'liveness'],
  ['The peer interface', ({ group }) => group === 'contract'],
];

function printChecks(checks: readonly Check[]): string {
  return GROUPS.flatMap(([heading, belongs]) => [
    `## ${heading}`,
    table(
      ['Name', 'Statement', 'Needs'],
      checks.filter(belongs).map((check) => [check.name, check.statement, needs(check)]),
    ),
  ]).join('\n\n');
}

/** What a peer must provide for the check to apply. */
function needs(check: Check): string {
  return [
    check.bookkeeping && 'opt-in',
    check.judges && `the input \`${check.judges}\``,
    check.files === 'needed' && 'the option `files`',
    check.needsDesign && `the design \`${check.needsDesign}\``,
    ...observationsOf(check).map((each) => OBSERVATIONS[each]),
  ]
    .filter(Boolean)
    .join(', ');
}

/** A Markdown table without its empty columns. */
export function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => {
    const used = cells.filter((_, i) => rows.some((row) => row[i] !== ''));
    return `| ${used.map((cell) => cell.replaceAll(/\s+/g, ' ').replaceAll('|', '\\|')).join(' | ')} |`;
  };
  return [header, header.map(() => '---'), ...rows].map(line).join('\n');
}
