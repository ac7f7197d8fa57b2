/** Generates the sections of docs/reference that list the commands and the checks. */
import type { Argument, Command } from 'commander';
import { createProgram } from '../cli/program.ts';
import { allChecks, type Check } from '../sim/check/invariants/catalogue.ts';
import { OBSERVATIONS, observationsOf } from '../sim/check/observations.ts';

/** The generated section of each page, by its path from the root of the repository. */
export async function generatedSections(): Promise<ReadonlyMap<string, string>> {
  return new Map([
    ['docs/reference/cli.md', printCommands(await createProgram())],
    ['docs/reference/invariants.md', printChecks(allChecks())],
  ]);
}

const SECTION = /(<!-- generated: \w+ -->\n)[\s\S]*(<!-- end generated -->)/;

/** Replaces the text between a page's markers. Throws if the page has none. */
export function withSection(page: string, section: string): string {
  if (!SECTION.test(page)) throw new Error('the page has no generated section');
  return page.replace(SECTION, (_, start: string, end: string) => `${start}\n${section}\n\n${end}`);
}

/** The options are left to `--help`, which explains them with examples. */
function printCommands({ commands }: Command): string {
  return table(
    ['Command', 'Purpose'],
    commands.map((command) => [
      `\`${[command.name(), ...command.registeredArguments.map(usage)].join(' ')}\``,
      command.description(),
    ]),
  );
}

function usage(argument: Argument): string {
  const name = `${argument.name()}${argument.variadic ? '...' : ''}`;
  return argument.required ? `<${name}>` : `[${name}]`;
}

const GROUPS: readonly (readonly [heading: string, belongs: (check: Check) => boolean])[] = [
  ['End-to-end invariants', ({ group, kind }) => group === 'invariant' && kind === 'end-to-end'],
  ['Local invariants', ({ group, kind }) => group === 'invariant' && kind !== 'end-to-end'],
  ['Liveness', ({ group }) => group === 'liveness'],
  ['The peer interface', ({ group }) => group === 'contract'],
];

function printChecks(checks: readonly Check[]): string {
  return GROUPS.flatMap(([heading, belongs]) => [
    `### ${heading}`,
    table(
      ['Name', 'Statement', 'Source', 'Needs'],
      checks
        .filter(belongs)
        .map((check) => [check.name, check.statement, check.source, needs(check)]),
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
function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => {
    const used = cells.filter((_, i) => rows.some((row) => row[i] !== ''));
    return `| ${used.map((cell) => cell.replaceAll(/\s+/g, ' ').replaceAll('|', '\\|')).join(' | ')} |`;
  };
  return [header, header.map(() => '---'), ...rows].map(line).join('\n');
}
