/**
 * GitHub Actions: an annotation for each failure, and a summary of the job with the story and its diagram.
 * https://docs.github.com/en/actions/reference/workflows-and-actions/workflow-commands
 */
import { appendFileSync } from 'node:fs';
import {
  describeExcused,
  type CampaignReport,
  type ReportedFailure,
} from '../../project/config/reporter.ts';
import { systemErrorCode } from '../../lib/system-error.ts';
import { describeSkipped, summariseChecks } from '../../record/format/checks.ts';
import type { CheckResult } from '../../sim/check/invariants/catalogue.ts';

/** Stories beyond these are in the files: a summary may have 1 MiB. */
const MOST_STORIES = 5;

/** A line that the service takes for an annotation. */
export function annotationOf({ property, message, seed, regression }: ReportedFailure): string {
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

/** The summary as Markdown. */
export function summaryOf(report: CampaignReport): string {
  const { title, verdict, failures, furtherFailures, problems, gaps, counts, hash } = report;
  const { runs = 0, events = 0 } = counts;
  const sign = SIGNS[verdict] ?? '⚠️';
  const lines = [`### ${sign} raft-sim: ${escapeText(title)}`, ''];
  for (const failure of failures.slice(0, MOST_STORIES)) lines.push(...toldIn(failure), '');
  const rest = failures.length - MOST_STORIES;
  if (rest > 0) lines.push(`And ${rest} failures of other kinds.`, '');
  if (furtherFailures > 0) lines.push(`${furtherFailures} further runs failed.`, '');
  const missed = verdict === 'untested' ? gaps : [];
  for (const text of [...problems, ...missed]) lines.push(`- ${escapeText(text)}`);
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

function toldIn(failure: ReportedFailure): readonly string[] {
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

/** Text that Markdown and HTML leave alone. */
function escapeText(text: string): string {
  return text.replaceAll(/[\\`*_{}[\]<>|#]/g, (sign) => `\\${sign}`);
}

/** Adds to the summary of the job, if the service has named a file for it. Returns why it could not; null if it could. */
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
