/**
 * The GitHub Actions reporter: an annotation per failure, and a job summary with counterexamples.
 * See https://docs.github.com/en/actions/reference/workflows-and-actions/workflow-commands
 */
import { appendFileSync, statSync } from 'node:fs';
import { isAbsolute, relative, sep } from 'node:path';
import { folderWith } from '../../lib/node/find-upwards.ts';
import type { CampaignReport, ReportedFailure } from '../../project/config/reporter.ts';
import { printable, systemErrorCode } from '../../lib/errors.ts';
import { codeBlock, htmlText, markdownText } from '../../lib/node/markdown.ts';
import { describeSkipped, summariseChecks } from '../../record/format/checks.ts';
import type { CheckResult } from '../../sim/check/invariants/catalogue.ts';
import { shorten as shortenTo } from './format.ts';
import { withoutBracketCommands } from './log-commands.ts';
import { describeOrigin } from './origin.ts';

/** GitHub discards the summary of a step if it is larger than 1 MiB. */
const MAX_SUMMARY_BYTES = 1_000_000;
/** Further failures are only counted. */
const MAX_FAILURES = 5;
/** The characters of one name or message. An invariant may put a whole state into its message. */
const MAX_TEXT = 4_000;
/** Mermaid does not draw a longer diagram, and nobody reads a longer text. */
const MAX_BLOCK = 50_000;

/** Formats a failure as an `::error` workflow command. */
export function formatAnnotation(failure: ReportedFailure, scenario: string): string {
  const { property, message, suspect } = failure;
  const origin = describeOrigin(failure, scenario);
  const title = escapeProperty(`${shorten(property)} (${origin})`);
  return `::error ${placeProperties(suspect)}title=${title}::${escapeData(shorten(message))}`;
}

/** GitHub resolves a file from the root of the repository, and cannot show one outside it. */
function placeProperties(suspect: ReportedFailure['suspect']): string {
  if (suspect === undefined) return '';
  const root = folderWith('.', '.git') ?? process.env['GITHUB_WORKSPACE'] ?? '.';
  const file = relative(root, suspect.file).replaceAll(sep, '/');
  if (file.startsWith('../') || isAbsolute(file)) return '';
  return `file=${escapeProperty(file)},line=${suspect.line},`;
}

function escapeData(text: string): string {
  const safe = text.replaceAll(/[^\r\n]+/g, (line) => withoutBracketCommands(printable(line)));
  return safe.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
}

function escapeProperty(text: string): string {
  return escapeData(text).replaceAll(':', '%3A').replaceAll(',', '%2C');
}

const SIGNS: Readonly<Partial<Record<CampaignReport['verdict'], string>>> = {
  passed: '✅',
  failed: '❌',
  diverged: '❌',
  lost: '❌',
};

const OMITTED = 'Some of this summary is omitted, because GitHub limits its size.\n';

/** Formats the job summary as Markdown, omitting the blocks that would exceed `maxBytes`. */
export function formatJobSummary(report: CampaignReport, maxBytes = MAX_SUMMARY_BYTES): string {
  const { title, verdict, failures, furtherFailures, problems, counts, hash } = report;
  const { runs = 0, events = 0 } = counts;
  const { summary = verdict, reasons = [], facts = [] } = report;
  const rest = failures.length - MAX_FAILURES;
  const rows = facts.map(([name, text]) => (name === '' ? text : `${name}: ${text}`));
  const blocks = [
    ...failures
      .slice(0, MAX_FAILURES)
      .flatMap((failure) => formatFailure(failure, report.scenario)),
    rest > 0 ? [`And ${rest} failures of other kinds.`] : [],
    furtherFailures > 0 ? [`${furtherFailures} further runs failed.`] : [],
    ...[summary, ...reasons.slice(1), ...problems].map((text) => [`- ${escapeText(text)}`]),
    rows.map((text) => `- ${escapeText(text)}`),
    checkTable(report.catalogue ?? []),
  ]
    .filter((lines) => lines.length > 0)
    .map((lines) => `${lines.join('\n')}\n`);
  const head = `### ${SIGNS[verdict] ?? '⚠️'} raft-sim: ${escapeText(title)}\n`;
  const foot = `${runs} runs, ${events} events, hash \`${hash}\`\n`;
  let freeBytes = maxBytes - Buffer.byteLength([head, OMITTED, foot].join('\n'));
  const kept = blocks.filter((block) => {
    const bytes = Buffer.byteLength(block) + 1;
    if (bytes > freeBytes) return false;
    freeBytes -= bytes;
    return true;
  });
  return [head, ...kept, ...(kept.length < blocks.length ? [OMITTED] : []), foot].join('\n');
}

function checkTable(checks: readonly CheckResult[]): readonly string[] {
  if (checks.length === 0) return [];
  const rows = checks.map((check) => {
    const result = check.times > 0 ? `evaluated ${check.times} times` : describeSkipped(check);
    return `| ${escapeText(check.name)} | ${escapeText(result)} |`;
  });
  const summary = htmlText(shorten(summariseChecks(checks)));
  return [
    `<details><summary>Checks: ${summary}</summary>`,
    '',
    '| Check | Result |',
    '| --- | --- |',
    ...rows,
    '',
    '</details>',
  ];
}

/** Returns blocks of lines, each of which is complete Markdown. */
function formatFailure(failure: ReportedFailure, scenario: string): readonly (readonly string[])[] {
  const { property, message, statement, source, commands, shrunk } = failure;
  const replay = commands['replay'];
  return [
    [
      `**${escapeText(property)}** is broken in ${escapeText(describeOrigin(failure, scenario))}: ${escapeText(message)}`,
    ],
    [`> ${escapeText(statement)} \\[${escapeText(source)}\\]`],
    shrunk === null || shrunk.diagram.length > MAX_BLOCK
      ? []
      : codeBlock('mermaid', [shrunk.diagram]),
    shrunk === null
      ? []
      : [
          '<details><summary>Counterexample as text</summary>',
          '',
          ...codeBlock('text', [shortenTo(shrunk.story.join('\n'), MAX_BLOCK)]),
          '',
          '</details>',
        ],
    replay === undefined ? [] : codeBlock('sh', [replay]),
  ];
}

function shorten(text: string): string {
  return shortenTo(text, MAX_TEXT);
}

function escapeText(text: string): string {
  return markdownText(shorten(text));
}

/** The file that GitHub has named for the summary of this step, or null. */
export function stepSummaryPath(): string | null {
  return process.env['GITHUB_STEP_SUMMARY'] || null;
}

/**
 * Appends to the summary of a step. Earlier commands of the step count towards its limit. Returns a
 * description of the problem if that fails, and null otherwise.
 */
export function appendSummary(report: CampaignReport, path: string): string | null {
  try {
    const used = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
    // A blank line ends whatever block the earlier text has left open.
    const gap = used === 0 ? '' : '\n';
    const text = gap + formatJobSummary(report, MAX_SUMMARY_BYTES - used - gap.length);
    if (used + Buffer.byteLength(text) > MAX_SUMMARY_BYTES) return `${path} (it is full)`;
    appendFileSync(path, text);
    return null;
  } catch (error) {
    return `${path} (${systemErrorCode(error)})`;
  }
}
