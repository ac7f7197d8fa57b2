/**
 * `raft-sim fuzz --report`: writes a self-contained directory with an explorer page and a schedule
 * file for each failure, both original and shrunk, and an index.
 */
import { join } from 'node:path';
import { failureFileName, type FailureReport } from '../../../campaign/failures/failure.ts';
import type { FailureNote } from '../../../campaign/kinds/fuzz/fuzz.ts';
import { MAX_PAGE_EVENTS, runPage } from '../../../explorer/run-page.ts';
import { printable, RaftSimError } from '../../../lib/errors.ts';
import { writeArtefact } from '../../../project/files/artefact.ts';
import { readSchedule } from '../../../project/files/read-schedule.ts';
import { readTextFile } from '../../../project/files/read-text.ts';
import { printCounterexample } from '../../../record/counterexample/print.ts';
import { formatMicros } from '../../../record/format/format.ts';
import { Recording } from '../../../record/recording.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import { printUnwritten } from '../../output/campaign.ts';
import { commandsOfRun, fileTarget, seedTarget, commandLine } from '../../output/command-lines.ts';
import { grouped, isTimed, label, plural } from '../../output/format.ts';
import { htmlPage, htmlText as text, wideHtml } from '../../output/html-page.ts';
import type { Pages } from '../../output/page-code.ts';
import type { Terminal } from '../../output/terminal.ts';
import type { Shrinker } from './shrinker.ts';

const OPTION = '--report';
const SHRINK_MS = 60_000;

export interface FuzzReportRequest {
  readonly scenario: Scenario;
  readonly pages: Pages;
  readonly reports: readonly FailureReport[];
  /** Failures found before the campaign was resumed. */
  readonly earlier: readonly FailureNote[];
  readonly head: IndexHead;
}

/** Writes the directory. A write error is printed, not thrown, and earlier files are kept. */
export async function writeFuzzReport(
  terminal: Terminal,
  { scenario, pages, reports, earlier, head }: FuzzReportRequest,
  shrinker: Shrinker,
): Promise<void> {
  const failures = [
    ...earlier.map((note) => earlierFailure(scenario, note)),
    ...reports.map((report) => newFailure(report)),
  ];
  try {
    const entries: IndexEntry[] = [];
    for (const failure of failures) {
      entries.push(await writeFailure(scenario, pages, failure, shrinker));
    }
    const index = fuzzReportIndex(head, entries);
    const path = writeArtefact(pages.directory, 'index.html', index, OPTION);
    terminal.out(`${label('Pages')}${printable(path)}, ${plural(entries.length, 'failure')}`);
  } catch (error) {
    if (!(error instanceof RaftSimError)) throw error;
    printUnwritten(terminal, 'report', error);
  }
}

/** A failure of this process, or what the journal knows about an earlier one. */
interface Failure {
  readonly property: string;
  readonly kind: string;
  /** The violation's message. The journal does not keep it. */
  readonly message: string | null;
  /** `seed 42`, `regression two-votes`. */
  readonly origin: string;
  readonly hash: string;
  readonly artefact: string | null;
  /** Null if the run cannot be shown. `problem` then gives the reason. */
  readonly schedule: Schedule | null;
  readonly problem: string | null;
  /** The arguments that name the run without a file. Null if only a file can. */
  readonly target: string | null;
}

function newFailure({ violation, seed, regression, scenario, ...rest }: FailureReport): Failure {
  const { property, kind, message } = violation;
  const { result, artefact, schedule } = rest;
  return {
    property,
    kind,
    message,
    origin: regression === undefined ? `seed ${seed}` : `regression ${regression}`,
    hash: result.hash,
    artefact,
    ...withinPageLimit(schedule, result.events),
    target: regression === undefined ? seedTarget(seed, scenario, schedule.config) : null,
  };
}

/** Reads a failure from before the campaign was resumed. Only its file is left. */
function earlierFailure(scenario: Scenario, note: FailureNote): Failure {
  const { property, kind, seed, hash, artefact } = note;
  const known = { property, kind, message: null, origin: `seed ${seed}`, hash, target: null };
  try {
    if (artefact === null) throw new Error('its schedule file could not be written');
    const { schedule, expect } = readSchedule(artefact).file;
    if (schedule.scenario !== scenario.name) throw new Error('its file holds another scenario');
    return { ...known, artefact, ...withinPageLimit(schedule, expect?.position ?? 0) };
  } catch (error) {
    const words = error instanceof Error ? error.message : String(error);
    return { ...known, artefact: null, schedule: null, problem: words };
  }
}

function withinPageLimit(
  schedule: Schedule,
  events: number,
): Pick<Failure, 'schedule' | 'problem'> {
  if (events <= MAX_PAGE_EVENTS) return { schedule, problem: null };
  const problem = `It has ${grouped(events)} events, more than a page can hold (${grouped(MAX_PAGE_EVENTS)}).`;
  return { schedule: null, problem };
}

async function writeFailure(
  scenario: Scenario,
  pages: Pages,
  failure: Failure,
  shrinker: Shrinker,
): Promise<IndexEntry> {
  const { property, kind, message, origin, hash, artefact, schedule, problem } = failure;
  const { directory, code } = pages;
  const fileName = (extension: string): string => failureFileName(property, hash, extension);
  let file: string | null = null;
  if (artefact !== null) {
    const content = readTextFile(artefact, 'a schedule file');
    file = writeArtefact(directory, fileName('json'), content, OPTION);
  }
  const entry = { property, kind, message, origin, file: file === null ? null : fileName('json') };
  if (schedule === null) {
    return { ...entry, target: null, found: null, shrunk: null, problem };
  }
  const target = failure.target ?? (file === null ? '' : fileTarget(file));
  const recording = new Recording(scenario.peer, schedule);
  const html = await runPage(recording, { commands: commandsOfRun(target), code });
  writeArtefact(directory, fileName('html'), html, OPTION);
  return {
    ...entry,
    message: recording.violation?.message ?? message,
    target,
    found: {
      page: fileName('html'),
      events: recording.length,
      servers: recording.size,
      simulatedUs: recording.result.simulatedUs,
    },
    ...(await writeShrunk(scenario, pages, { hash, schedule, origin, fileName }, shrinker)),
  };
}

interface Found {
  readonly hash: string;
  readonly schedule: Schedule;
  readonly origin: string;
  readonly fileName: (extension: string) => string;
}

async function writeShrunk(
  scenario: Scenario,
  { directory, code }: Pages,
  { hash, schedule, origin, fileName }: Found,
  shrinker: Shrinker,
): Promise<Pick<IndexEntry, 'shrunk' | 'problem'>> {
  const [page, file] = [fileName('shrunk.html'), fileName('shrunk.json')];
  const output = join(directory, file);
  try {
    const request = { hash, schedule, source: origin, output, timeMs: SHRINK_MS };
    const { result, story } = await shrinker.shrink(request);
    const recording = new Recording(scenario.peer, result.best.schedule);
    const commands = commandsOfRun(fileTarget(output));
    const html = await runPage(recording, { commands, story, code });
    writeArtefact(directory, page, html, OPTION);
    const decisions = result.best.decisions.length;
    const summary = { decisions, servers: recording.size, story: printCounterexample(story) };
    return { shrunk: { page, file, ...summary }, problem: null };
  } catch (error) {
    // For example, the violation may depend on timing, which shrinking does not preserve.
    if (!(error instanceof RaftSimError) || error.code === 'E_WRITE') throw error;
    return { shrunk: null, problem: `Not shrunk: ${error.message}` };
  }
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

function commandBlock({ target, shrunk }: IndexEntry): string[] {
  const list = [
    ...(target === null || target === ''
      ? []
      : [commandLine(`replay ${target} --trace`), commandLine(`step ${target} --at-cause`)]),
    ...(shrunk === null ? [] : [commandLine(`save ${shrunk.file} --as NAME`)]),
  ];
  return list.length === 0 ? [] : [lines('Commands', list)];
}

function lines(title: string, list: readonly string[]): string {
  return wideHtml(title, `<pre>${list.map((line) => text(line)).join('\n')}</pre>`);
}

function link(file: string, words: string): string {
  return `<a href="${encodeURIComponent(file)}">${text(words)}</a>`;
}
