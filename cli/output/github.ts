/**
 * The GitHub Actions reporter: an annotation per failure, and a job summary with counterexamples.
 * See https://docs.github.com/en/actions/reference/workflows-and-actions/workflow-commands
 */
import { appendFileSync } from 'node:fs';
import {
  describeExcused,
  describeKnown,
  type CampaignReport,
  type ReportedFailure,
} from '../../project/config/reporter.ts';
import { systemErrorCode } from '../../lib/errors.ts';
import { describeSkipped, summariseChecks } from '../../record/format/checks.ts';
import type { CheckResult } from '../../sim/check/invariants/catalogue.ts';

/** A job summary is limited to 1 MiB, so further failures are only counted. */
const MAX_FAILURES = 5;

/** Formats a failure as an `::error` workflow command. */
export function formatAnnotation({ property, message, seed, regression }: ReportedFailure): string {
  const origin = regression === null ? `seed ${seed}` : `regression ${regression}`;
  return `::error title=${escapeProperty(`${property} (${origin})`)}::${escapeData(message)}`;
}

function escapeData(text: string): string {
  return text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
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

/** Formats the job summary as Markdown. */
export function formatJobSummary(report: CampaignReport): string {
  const { title, verdict, failures, furtherFailures, problems, gaps, counts, hash } = report;
  const { runs = 0, events = 0 } = counts;
  const sign = SIGNS[verdict] ?? '⚠️';
  const lines = [`### ${sign} raft-sim: ${escapeText(title)}`, ''];
  for (const failure of failures.slice(0, MAX_FAILURES)) lines.push(...formatFailure(failure), '');
  const rest = failures.length - MAX_FAILURES;
  if (rest > 0) lines.push(`And ${rest} failures of other kinds.`, '');
  if (furtherFailures > 0) lines.push(`${furtherFailures} further runs failed.`, '');
  const missed = verdict === 'untested' ? gaps : [];
  for (const text of [...problems, ...missed]) lines.push(`- ${escapeText(text)}`);
  for (const known of report.known ?? [])
    lines.push(`- Known: ${escapeText(describeKnown(known))}`);
  if (report.excused != null) lines.push(`- Excused: ${describeExcused(report.excused)}`);
  lines.push(...checkTable(report.catalogue ?? []));
  lines.push('', `${runs} runs, ${events} events, hash \`${hash}\``, '');
  return lines.join('\n');
}

function checkTable(checks: readonly CheckResult[]): readonly string[] {
  if (checks.length === 0) return [];
  const rows = checks.map((check) => {
    const result = check.times > 0 ? `evaluated ${check.times} times` : describeSkipped(check);
    return `| ${escapeText(check.name)} | ${escapeText(result)} |`;
  });
  const summary = summariseChecks(checks).replaceAll('&', '&amp;').replaceAll('<', '&lt;');
  return [
    '',
    `<details><summary>Checks: ${summary}</summary>`,
    '',
    '| Check | Result |',
    '| --- | --- |',
    ...rows,
    '',
    '</details>',
  ];
}

const FENCE = '```';

function formatFailure(failure: ReportedFailure): readonly string[] {
  const { property, message, statement, source, seed, commands, shrunk } = failure;
  const replay = commands['replay'];
  return [
    `**${escapeText(property)}** is broken in seed ${seed}: ${escapeText(message)}`,
    '',
    `> ${escapeText(statement)} [${escapeText(source)}]`,
    '',
    ...(shrunk === null
      ? []
      : [
          `${FENCE}mermaid`,
          shrunk.diagram,
          FENCE,
          '',
          '<details><summary>Counterexample as text</summary>',
          '',
          `${FENCE}text`,
          ...shrunk.story.map((line) => line.replaceAll(FENCE, "'''")),
          FENCE,
          '',
          '</details>',
          '',
        ]),
    ...(replay === undefined ? [] : [`${FENCE}sh`, replay, FENCE]),
  ];
}

/** Escapes the characters that Markdown or HTML would interpret. */
function escapeText(text: string): string {
  return text.replaceAll(/[\\`*_{}[\]<>|#]/g, (sign) => `\\${sign}`);
}

/**
 * Appends to the job summary, if GitHub has named a file for it. Returns a description of the error
 * if that fails, and null otherwise.
 */
export function appendSummary(
  text: string,
  path = process.env['GITHUB_STEP_SUMMARY'],
): string | null {
  if (path === undefined || path === '') return null;
  try {
    appendFileSync(path, text);
    return null;
  } catch (error) {
    return `${path} (${systemErrorCode(error)})`;
  }
}
