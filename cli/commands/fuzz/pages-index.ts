/** The index over the pages of a campaign's failures: one HTML file without a script, which loads nothing. */
import { formatMicros } from '../../../record/format/format.ts';
import { htmlPage, htmlText as text, wideHtml } from '../../report/html-page.ts';
import { grouped, plural } from '../../terminal/format.ts';
import { commandLine } from '../../terminal/commands.ts';

/** What stands above the failures. */
export interface IndexHead {
  /** `Scenario chaos, 5 servers, seeds 1..2000: 2,000 runs` */
  readonly title: string;
  readonly hasPassed: boolean;
  readonly verdict: string;
  /** `Seeds`, `Commit`, `Speed` and so on, each with its text. */
  readonly facts: readonly (readonly [name: string, text: string])[];
}

/** A failure and what was written of it; names are of files in the same directory. */
export interface IndexEntry {
  readonly property: string;
  readonly kind: string;
  readonly message: string | null;
  readonly origin: string;
  /** The schedule file. */
  readonly file: string | null;
  /** How commands name the run as it was found; null: not at all. */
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
  /** What could not be done. */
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

/** The text of the file. */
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
    ...(shrunk === null ? [] : [lines('Story', shrunk.story)]),
    ...(problem === null ? [] : [`<p class="faint">${text(problem)}</p>`]),
    ...commands(entry),
  ];
  return `<section>\n${parts.join('\n')}\n</section>`;
}

function links({ found, shrunk, file }: IndexEntry): string[] {
  const list: string[] = [];
  if (shrunk !== null) {
    const { page, decisions, servers } = shrunk;
    const size = `${plural(decisions, 'decision')}, ${plural(servers, 'server')}`;
    list.push(`<li>${link(page, 'Made small')}: ${size} (${link(shrunk.file, 'schedule')})</li>`);
  }
  if (found !== null) {
    const { page, events, servers, simulatedUs } = found;
    const size = `${grouped(events)} events in ${formatMicros(simulatedUs)} of cluster time, ${plural(servers, 'server')}`;
    const schedule = file === null ? '' : ` (${link(file, 'schedule')})`;
    list.push(`<li>${link(page, 'As it was found')}: ${size}${schedule}</li>`);
  }
  return list;
}

function commands({ target, shrunk }: IndexEntry): string[] {
  const list = [
    ...(target === null || target === ''
      ? []
      : [commandLine(`replay ${target} --trace`), commandLine(`step ${target} --at-cause`)]),
    ...(shrunk === null ? [] : [commandLine(`save ${shrunk.file} --as NAME`)]),
  ];
  return list.length === 0 ? [] : [lines('Commands', list)];
}

function lines(label: string, list: readonly string[]): string {
  return wideHtml(label, `<pre>${list.map((line) => text(line)).join('\n')}</pre>`);
}

function link(file: string, words: string): string {
  return `<a href="${encodeURIComponent(file)}">${text(words)}</a>`;
}
