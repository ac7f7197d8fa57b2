/**
 * `raft-sim fuzz --report`: writes a self-contained directory with an explorer page and a schedule
 * file for each failure, both original and shrunk, and an index.
 */
import { join } from 'node:path';
import { catchUserError } from '../../../campaign/engine/errors.ts';
import {
  failureFileName,
  isRunOfSeed,
  savedRun,
  type FailureReport,
} from '../../../campaign/failures/failure.ts';
import { describeRerunError, rerun } from '../../../campaign/failures/rerun.ts';
import type { PageRequest } from '../../../campaign/failures/reruns.ts';
import { MAX_PAGE_EVENTS } from '../../../explorer/data/protocol.ts';
import { printable, RaftSimError } from '../../../lib/errors.ts';
import { writeArtefact } from '../../../project/files/artefact.ts';
import { readTextFile } from '../../../project/files/read-text.ts';
import { printCounterexample } from '../../../record/counterexample/print.ts';
import { formatMicros } from '../../../record/format/format.ts';
import { printUnwritten } from '../../output/campaign.ts';
import { seedTarget } from '../../../project/files/run-arguments.ts';
import { commandsOfRun, commandLine } from '../../output/command-lines.ts';
import { shellQuote, grouped, isTimed, label, plural } from '../../output/format.ts';
import { htmlPage, htmlText as text, wideHtml } from '../../output/html-page.ts';
import type { Pages } from '../../output/page-code.ts';
import type { Terminal } from '../../output/terminal.ts';
import { ABRIDGED, type Shrinker } from './shrinker.ts';
import { isWithoutFaults } from './without-faults.ts';
import { describeOrigin } from '../../output/origin.ts';

const OPTION = '--report';

export interface FuzzReportRequest {
  readonly pages: Pages;
  readonly reports: readonly FailureReport[];
  readonly head: IndexHead;
}

/** Writes the directory. A write error is printed, not thrown, and earlier files are kept. */
export async function writeFuzzReport(
  terminal: Terminal,
  { pages, reports, head }: FuzzReportRequest,
  shrinker: Shrinker,
): Promise<void> {
  try {
    const entries: IndexEntry[] = [];
    for (const report of reports) entries.push(await writeFailure(pages, report, shrinker));
    const index = fuzzReportIndex(head, entries);
    const path = writeArtefact(pages.directory, 'index.html', index, OPTION);
    terminal.out(`${label('Pages')}${printable(path)}, ${plural(entries.length, 'failure')}`);
  } catch (error) {
    if (!(error instanceof RaftSimError)) throw error;
    printUnwritten(terminal, 'report', error);
  }
}

async function writeFailure(
  { directory, code }: Pages,
  report: FailureReport,
  shrinker: Shrinker,
): Promise<IndexEntry> {
  const { violation, seed, regression, scenario, artefact, peers: servers } = report;
  const { schedule, result: saved } = savedRun(report);
  const { property, kind, message } = violation;
  const { events, simulatedUs } = saved;
  const { hash } = report.result;
  const fileName = (extension: string): string => failureFileName(property, hash, extension);
  const content = artefact === null ? null : readTextFile(artefact, 'a schedule file');
  const file =
    content === null ? null : writeArtefact(directory, fileName('json'), content, OPTION);
  const bySeed = isRunOfSeed(report) ? seedTarget(seed, scenario, schedule.config) : '';
  const target = file === null ? bySeed : shellQuote(file);
  const origin = describeOrigin({ seed, regression }, scenario);
  const entry = {
    property,
    kind,
    message,
    origin: isWithoutFaults(report) ? report.source : origin,
    file: file === null ? null : fileName('json'),
    target,
    found: null,
    shrunk: null,
  };
  /** Returns why the page is missing, or null. */
  const writePage = async (page: string, run: PageRequest): Promise<string | null> => {
    const html = await catchUserError(rerun(shrinker.subjectOf(report), 'page', { ...run, code }));
    if (html instanceof RaftSimError) return `No page: ${describeRerunError(html)}`;
    writeArtefact(directory, page, html, OPTION);
    return null;
  };
  const missing =
    events > MAX_PAGE_EVENTS
      ? `It has ${grouped(events)} events, more than a page can hold (${grouped(MAX_PAGE_EVENTS)}).`
      : report.unconfirmed !== null
        ? `No page: ${report.unconfirmed}`
        : await writePage(fileName('html'), { schedule, commands: commandsOfRun(target) });
  if (missing !== null) return { ...entry, problem: missing };
  const listed = { ...entry, found: { page: fileName('html'), events, servers, simulatedUs } };
  if (isWithoutFaults(report)) return { ...listed, problem: 'Not shrunk: it has no faults' };
  const [page, name] = [fileName('shrunk.html'), fileName('shrunk.json')];
  const shrunk = await shrinker.shrink(report, join(directory, name));
  if ('problem' in shrunk) return { ...listed, problem: `Not shrunk: ${shrunk.problem}` };
  const { story, result } = shrunk;
  const { schedule: small, decisions } = result.best;
  const commands = commandsOfRun(shellQuote(shrunk.file));
  const problem = await writePage(page, { schedule: small, commands, story });
  if (problem !== null) return { ...listed, problem };
  const size = { decisions: decisions.length, servers: small.config.peers };
  const summary = {
    page,
    file: name,
    target: shellQuote(shrunk.file),
    ...size,
    story: printCounterexample(story, undefined, undefined, ABRIDGED),
  };
  return { ...listed, shrunk: summary, problem: null };
}

/** The summary at the top of the index. */
export interface IndexHead {
  /** `Scenario chaos, 5 servers, seeds 1..2000: 2,000 runs` */
  readonly title: string;
  readonly hasPassed: boolean;
  readonly verdict: string;
  /** Rows such as `Peer` and `Commit`. */
  readonly facts: readonly (readonly [name: string, text: string])[];
}

/** A failure in the index. File names are relative to the report directory. */
export interface IndexEntry {
  readonly property: string;
  readonly kind: string;
  readonly message: string | null;
  readonly origin: string;
  /** The schedule file. */
  readonly file: string | null;
  /** The arguments that name the original run, if any do. */
  readonly target: string | null;
  readonly found: {
    readonly page: string;
    readonly events: number;
    readonly servers: number;
    readonly simulatedUs: number;
  } | null;
  readonly shrunk: {
    readonly page: string;
    readonly file: string;
    /** The argument that names that file in the directory in which the campaign ran. */
    readonly target: string;
    readonly decisions: number;
    readonly servers: number;
    readonly story: readonly string[];
  } | null;
  /** Why a page is missing. */
  readonly problem: string | null;
}

const STYLE = `
h1 { font-size: 1.4rem; line-height: 1.3; margin: 0; } h2 { font-size: 1.1rem; margin: 0; }
section { border-top: 1px solid var(--line); padding: 1.2rem 0; }
.verdict { font-weight: 600; }
dl { display: grid; grid-template-columns: max-content 1fr; gap: .2rem 1rem; margin: 1rem 0 1.5rem; }
dt { color: var(--faint); } dd { margin: 0; overflow-wrap: anywhere; }
p { margin: .4rem 0; overflow-wrap: anywhere; } ul { margin: .4rem 0; padding-left: 1.2rem; }
.wide { margin: .7rem 0; border: 1px solid var(--line); border-radius: 6px; }
pre { margin: 0; padding: .6rem .8rem; font-size: 13px; width: max-content; }
`;

/** Renders the index: one HTML file with no scripts and no external resources. */
export function fuzzReportIndex(head: IndexHead, entries: readonly IndexEntry[]): string {
  const { title, hasPassed, verdict, facts } = head;
  return htmlPage({
    title: `: ${title}`,
    style: STYLE,
    body: `<h1>${text(title)}</h1>
<p class="verdict ${hasPassed ? 'good' : 'bad'}">${text(verdict)}</p>
<dl>
${facts.map(([name, value]) => `<dt>${text(name)}</dt><dd>${text(value)}</dd>`).join('\n')}
</dl>
${entries.map((entry) => section(entry)).join('\n')}`,
  });
}

function section(entry: IndexEntry): string {
  const { property, kind, origin, message, problem, shrunk } = entry;
  const parts = [
    `<h2><span class="bad">${text(property)}</span> <span class="faint">(${text(kind)}), ${text(origin)}</span></h2>`,
    ...(message === null ? [] : [`<p>${text(message)}</p>`]),
    `<ul>${links(entry).join('')}</ul>`,
    ...(shrunk === null ? [] : [lines('Counterexample', shrunk.story)]),
    ...(problem === null ? [] : [`<p class="faint">${text(problem)}</p>`]),
    ...commandBlock(entry),
  ];
  return `<section>\n${parts.join('\n')}\n</section>`;
}

function links({ found, shrunk, file }: IndexEntry): string[] {
  const list: string[] = [];
  if (shrunk !== null) {
    const { page, decisions, servers } = shrunk;
    const size = `${plural(decisions, 'decision')}, ${plural(servers, 'server')}`;
    list.push(`<li>${link(page, 'Shrunk')}: ${size} (${link(shrunk.file, 'schedule')})</li>`);
  }
  if (found !== null) {
    const { page, events, servers, simulatedUs } = found;
    const time = isTimed(events, simulatedUs)
      ? ` in ${formatMicros(simulatedUs)} of cluster time`
      : '';
    const size = `${grouped(events)} events${time}, ${plural(servers, 'server')}`;
    const schedule = file === null ? '' : ` (${link(file, 'schedule')})`;
    list.push(`<li>${link(page, 'Original run')}: ${size}${schedule}</li>`);
  }
  return list;
}

function commandBlock({ target: original, shrunk }: IndexEntry): string[] {
  const target = shrunk?.target ?? original;
  const list = [
    ...(target === null || target === ''
      ? []
      : [commandLine(`replay ${target} --trace`), commandLine(`step ${target} --at-cause`)]),
    ...(shrunk === null ? [] : [commandLine(`save ${shrunk.target} --as NAME`)]),
  ];
  return list.length === 0 ? [] : [lines('Commands', list)];
}

function lines(title: string, list: readonly string[]): string {
  return wideHtml(title, `<pre>${list.map((line) => text(line)).join('\n')}</pre>`);
}

function link(file: string, words: string): string {
  return `<a href="${encodeURIComponent(file)}">${text(words)}</a>`;
}
