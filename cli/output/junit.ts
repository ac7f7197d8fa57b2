/**
 * JUnit's XML, which every CI service reads. Each check and each test of the lab is a test case. It
 * fails if a run broke it, and is skipped if it never ran. The file follows Jenkins's schema.
 */
import { hostname } from 'node:os';
import type { CampaignReport, ReportedFailure } from '../../project/config/reporter.ts';
import { describeSkipped } from '../../record/format/checks.ts';
import { shorten } from './format.ts';
import type * as XmlBuilder from 'xmlbuilder2';
import { loadOnDemand } from '../../lib/node/on-demand.ts';
import { describeOrigin } from './origin.ts';

const xmlBuilder = (): typeof XmlBuilder => loadOnDemand('xmlbuilder2') as typeof XmlBuilder;

interface Case {
  readonly name: string;
  readonly kind: string;
  readonly failures: readonly ReportedFailure[];
  /** Why it was not evaluated; null if it was. */
  readonly skipped: string | null;
  readonly times: number;
}

/** Formats the report as XML. `startedAt` is when the campaign began. */
export function formatJunit(report: CampaignReport, startedAt: Date): string {
  const { title, scenario, problems, engine, peer, hash, elapsedMs, verdict } = report;
  const cases = buildCases(report);
  const failing = cases.filter(({ failures }) => failures.length > 0).length;
  // Whatever is not a pass must show as a failure or an error, even if no case explains it.
  const isUndecided =
    verdict !== 'passed' && (verdict !== 'failed' || failing === 0 || problems.length > 0);
  const seconds = (elapsedMs / 1_000).toFixed(3);
  const xml = xmlBuilder().create({
    version: '1.0',
    encoding: 'UTF-8',
    invalidCharReplacement: '?',
  });
  const suite = xml.ele('testsuites').ele('testsuite', {
    name: attribute(`${peer.name}, ${scenario}`),
    package: 'raft-sim',
    id: 0,
    timestamp: startedAt.toISOString().slice(0, 19),
    hostname: attribute(hostname()),
    tests: cases.length + (isUndecided ? 1 : 0),
    failures: failing,
    errors: isUndecided ? 1 : 0,
    skipped: cases.filter(({ skipped }) => skipped !== null).length,
    time: seconds,
  });
  const properties = suite.ele('properties');
  const rows = (report.facts ?? []).filter(([name]) => name !== '' && name !== 'Hash');
  for (const [name, value] of [
    ...Object.entries({ title, version: engine.version, hash }),
    ...rows.map(([label, text]) => [label.toLowerCase(), text] as const),
    ...cases.flatMap((each) =>
      each.times > 0 ? [[`evaluated: ${each.name}`, String(each.times)] as const] : [],
    ),
  ]) {
    properties.ele('property', { name: attribute(name), value: attribute(value) });
  }
  for (const { name, kind, failures, skipped } of cases) {
    const test = suite.ele('testcase', {
      name: attribute(name),
      classname: `raft-sim.${kind}`,
      time: 0,
    });
    if (skipped !== null) test.ele('skipped').txt(content(skipped));
    const [first] = failures;
    if (first === undefined) continue;
    const text = failures.flatMap((failure) => failureLines(failure, scenario)).join('\n');
    test
      .ele('failure', { message: attribute(first.message), type: attribute(first.property) })
      .txt(content(`\n${text}\n`));
  }
  if (isUndecided) {
    const { summary: message = verdict, reasons = [] } = report;
    suite
      .ele('testcase', { name: 'campaign', classname: 'raft-sim', time: seconds })
      .ele('error', { message: attribute(message), type: verdict })
      .txt(content([...new Set([...reasons, ...problems])].join('\n')));
  }
  suite.ele('system-out');
  suite.ele('system-err');
  return `${xml.end({ prettyPrint: true })}\n`;
}

/** This limit is in characters. Parsers limit the size of a node; libxml2's default is 10 MB. */
const MAX_CONTENT = 1_000_000;
const MAX_ATTRIBUTE = 10_000;

/**
 * Prepares text for the builder, which leaves anything that looks like a reference as it is, even
 * `&nbsp;` and `R&D;`. A parser would turn a literal CR into LF.
 */
function content(text: string, max = MAX_CONTENT): string {
  return shorten(text, max).replaceAll('&', '&amp;').replaceAll('\r', '&#13;');
}

/** In an attribute, a parser would also turn line breaks and tabs into spaces. */
function attribute(text: string): string {
  return content(text, MAX_ATTRIBUTE).replaceAll('\n', '&#10;').replaceAll('\t', '&#9;');
}

/** Returns a case for each check, lab test and other failure. One that never ran is skipped. */
function buildCases({
  checks,
  catalogue = [],
  failures,
  facts = [],
  gaps,
  verdict,
}: CampaignReport): readonly Case[] {
  const cases = new Map<string, Omit<Case, 'name' | 'failures'>>();
  for (const { name, kind, times } of checks) {
    cases.set(name, { kind, times, skipped: times > 0 ? null : 'it never ran' });
  }
  for (const check of catalogue) {
    const { name, kind, times } = check;
    cases.set(name, { kind, times, skipped: times > 0 ? null : describeSkipped(check) });
  }
  for (const { property, kind } of failures) {
    cases.set(property, { kind, times: cases.get(property)?.times ?? 0, skipped: null });
  }
  // CI services show skipped cases, but few show the properties of a suite.
  if (verdict === 'passed' && gaps.length > 0)
    cases.set('Not tested', { kind: 'coverage', times: 0, skipped: gaps.join('\n') });
  const warnings = facts.flatMap(([label, text]) => (label === 'Warning' ? text : []));
  if (warnings.length > 0)
    cases.set('Warnings', { kind: 'coverage', times: 0, skipped: warnings.join('\n') });
  return [...cases].map(([name, { kind, times, skipped }]) => {
    const own = failures.filter(
      ({ property, brokenCheck }) => property === name || brokenCheck === name,
    );
    return { name, kind, times, skipped: own.length > 0 ? null : skipped, failures: own };
  });
}

/** Formats a failure as lines of text, with its counterexample and the commands that open it. */
function failureLines(failure: ReportedFailure, scenario: string): readonly string[] {
  const { message, statement, source, commands, shrunk } = failure;
  const origin = describeOrigin(failure, scenario);
  return [
    message,
    `${statement} [${source}]`,
    ...(shrunk === null ? [] : ['', ...shrunk.story]),
    '',
    `${origin}; to see more:`,
    ...Object.values(commands).map((command) => `  ${command}`),
  ];
}
