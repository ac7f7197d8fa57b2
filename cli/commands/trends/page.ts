/** Trends as a self-contained HTML page without scripts, in the reader's colour scheme. */
import type {
  FailureTrend,
  Trend,
  Trends,
  Version,
  Day,
} from '../../../campaign/history/trends.ts';
import { escapeHtml } from '../../../explorer/html.ts';
import { htmlPage, htmlText as text, wideHtml } from '../../output/html-page.ts';
import { commandLine } from '../../output/command-lines.ts';
import { shellQuote, capitalise, grouped, plural } from '../../output/format.ts';
import {
  describeBound,
  describeExcused,
  describeHangs,
  isClean,
  compact,
  formatDate,
  describeViolations,
  describeSighting,
  describeState,
  describeSubject,
  pointsOf,
  versionName,
} from './report.ts';

const STYLE = `
h1 { font-size: 1rem; font-weight: 600; margin: 0; } h2 { font-size: 1rem; margin: 2.2rem 0 .6rem; } h3 { font-size: 1rem; margin: 0; }
article + article { border-top: 1px solid var(--line); margin-top: 3rem; padding-top: 2rem; }
.verdict { font-size: 1.5rem; line-height: 1.3; font-weight: 600; margin: .3rem 0 0; }
p { margin: .2rem 0; overflow-wrap: anywhere; }
.charts { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, 26rem), 1fr)); gap: 1.6rem 2.5rem; margin-top: 2rem; }
figure { margin: 0; } figcaption { display: flex; justify-content: space-between; }
svg { display: block; width: 100%; height: 5.5rem; margin-top: .3rem; border-bottom: 1px solid var(--line); }
rect { fill: var(--bar); } rect.failed { fill: var(--bad); }
.axis { display: flex; justify-content: space-between; color: var(--faint); font-size: .8rem; }
ul { list-style: none; margin: 0; padding: 0; } li { border-top: 1px solid var(--line); padding: .7rem 0; }
code { font-size: .85rem; }
table { border-collapse: collapse; min-width: min(100%, 38rem); font-variant-numeric: tabular-nums; }
th, td { border-top: 1px solid var(--line); padding: .35rem clamp(.7rem, 3vw, 1.5rem) .35rem 0; text-align: left; white-space: nowrap; }
th { border: 0; color: var(--faint); font-weight: 400; } .number { text-align: right; } td:last-child, th:last-child { padding-right: 0; }
`;

const MAX_VERSIONS = 10;

export function trendsPage({ trends }: Trends): string {
  return htmlPage({
    title: ` trends: ${trends.map(({ peer }) => peer)[0] ?? ''}`,
    style: STYLE,
    body: trends.map((trend) => article(trend)).join('\n'),
  });
}

function article(trend: Trend): string {
  const { days, versions, failures } = trend;
  const [open, fixed] = [false, true].map((isMended) =>
    failures.filter(({ gone }) => (gone?.isMended === true) === isMended),
  );
  const newest = versions.at(-1)!;
  const { observable, unproven } = pointsOf(trend);
  const listed = versions.map((each) => ({
    ...each,
    missing: each.missing.filter((name) => observable.includes(name)),
  }));
  const note = `\n<p class="faint">Perhaps not observable with this peer and scenario: ${text(unproven.join(', '))}.</p>`;
  const found = describeViolations(newest);
  const bound = describeBound(newest);
  const hangs = describeHangs(trend).map(
    (line) => `\n<p class="maybe">${text(capitalise(line))}.</p>`,
  );
  return `<article>
<h1>${text(describeSubject(trend))}</h1>
<p class="verdict ${isClean(trend) ? 'good' : 'bad'}">${text(capitalise(found))}</p>
<p>${text(capitalise(bound))}, with 95 % confidence.</p>${newest.excused === 0 ? '' : `\n<p class="maybe">${text(describeExcused(newest))}.</p>`}${hangs.join('')}
${open!.length === 0 ? '' : `<h2>Failures</h2>\n${list(open!)}`}
<div class="charts">
${chartsOf(observable.length)
  .map((chart) => renderChart(days, chart))
  .join('\n')}
</div>
${fixed!.length === 0 ? '' : `<h2>Fixed</h2>\n${list(fixed!)}`}
<h2>Versions</h2>
${versionTable(listed)}${unproven.length === 0 ? '' : note}
</article>`;
}

function chartsOf(points: number): readonly Chart[] {
  return [
    { title: 'Seeds per day', valueOf: ({ runs }) => runs, format: compact, marksFailures: true },
    { title: 'Events per day', valueOf: ({ events }) => events, format: compact },
    {
      title: 'Events per second',
      valueOf: ({ events, elapsedMs }) => events / (Math.max(elapsedMs, 1) / 1_000),
      format: compact,
    },
    {
      title: 'Coverage points reached',
      valueOf: ({ reached }) => reached.length,
      format: (value) => `${value} of ${points}`,
      max: points,
    },
  ];
}

function list(failures: readonly FailureTrend[]): string {
  return `<ul>\n${failures.map((each) => failure(each)).join('\n')}\n</ul>`;
}

function failure(one: FailureTrend): string {
  const { property, kind, first, last, gone } = one;
  const { name, reason } = describeState(one);
  // Fixed failures are already under a heading that says so.
  const state =
    gone?.isMended === true
      ? ''
      : ` <span class="${gone === null ? 'bad' : 'maybe'}">${name}</span>`;
  const command = gone === null ? commandLine(`replay ${shellQuote(last.file)}`) : null;
  return `<li><h3>${text(property)} <span class="faint">(${text(kind)})</span>${state}</h3>
<p>${text(capitalise(reason))}.</p>
<p class="faint">First ${text(describeSighting(first))}, last ${text(describeSighting(last))}</p>
${command === null ? '' : `<p><code>${text(command)}</code></p>`}</li>`;
}

function versionTable(versions: readonly Version[]): string {
  const rows = versions.slice(-MAX_VERSIONS).toReversed();
  const showsMissing = rows.some(({ missing }) => missing.length > 0);
  const others = versions.length - rows.length;
  const more = others === 0 ? '' : `\n<p class="faint">and ${plural(others, 'version')} before</p>`;
  const table = `<table>
<thead><tr><th scope="col">version</th><th scope="col">since</th><th scope="col" class="number">runs</th><th scope="col" class="number">violations</th>${showsMissing ? '<th scope="col">never reached</th>' : ''}</tr></thead>
<tbody>
${rows.map((version) => row(version, showsMissing)).join('\n')}
</tbody></table>`;
  return `${wideHtml('Versions', table)}${more}`;
}

function row(version: Version, showsMissing: boolean): string {
  const { firstMs, runs, violations, missing } = version;
  const bad = violations > 0 ? ' bad' : '';
  const never = missing.length > 3 ? plural(missing.length, 'coverage point') : missing.join(', ');
  return `<tr><td>${text(versionName(version))}</td><td>${formatDate(firstMs)}</td><td class="number">${grouped(runs)}</td><td class="number${bad}">${grouped(violations)}</td>${showsMissing ? `<td>${text(never)}</td>` : ''}</tr>`;
}

/**
 * A bar chart over days. The SVG stretches to the available width and the text stays outside it, so
 * the chart is legible on both phones and wide screens.
 */
export interface Chart {
  readonly title: string;
  readonly valueOf: (day: Day) => number;
  readonly format: (value: number) => string;
  /** The top of the scale; by default the highest value. */
  readonly max?: number;
  /** Whether to highlight days with a violation. */
  readonly marksFailures?: true;
}

/** As many bars as fit on a phone. */
const MAX_DAYS = 90;
/** Keeps a single bar from filling the page. */
const MIN_DAYS = 14;
const DAY_MS = 24 * 3_600_000;
const HEIGHT = 40;

/** The range of days to show, ending with the latest. */
function spanOf(days: readonly Day[]): { readonly first: string; readonly count: number } {
  const [start, end] = [days[0]!, days.at(-1)!].map(({ date }) => Date.parse(date));
  const all = Math.round((end! - start!) / DAY_MS) + 1;
  const count = Math.min(MAX_DAYS, Math.max(MIN_DAYS, all));
  return { first: new Date(end! - (count - 1) * DAY_MS).toISOString().slice(0, 10), count };
}

/** Renders a figure whose caption has the value of the last day. */
function renderChart(days: readonly Day[], chart: Chart): string {
  const { title, valueOf, format, max } = chart;
  const { first, count } = spanOf(days);
  const shown = days.filter(({ date }) => date >= first);
  const values = shown.map(valueOf);
  const highest = Math.max(...values);
  const top = Math.max(max ?? highest, 1);
  const bars = shown.map((day, i) => {
    const place = Math.round((Date.parse(day.date) - Date.parse(first)) / DAY_MS);
    const height = Math.max((values[i]! / top) * HEIGHT, 0.5);
    const failed = chart.marksFailures === true && day.violations > 0;
    const words = `${day.date}: ${format(values[i]!)}${failed ? ', with violations' : ''}`;
    const box = `x="${place + 0.1}" y="${round(HEIGHT - height)}" width="0.8" height="${round(height)}"`;
    return `<rect${failed ? ' class="failed"' : ''} ${box}><title>${escapeHtml(words)}</title></rect>`;
  });
  const last = format(values.at(-1)!);
  const range = `between ${format(Math.min(...values))} and ${format(highest)}`;
  const failedDays = shown.filter(({ violations }) => violations > 0).length;
  const isMarked = chart.marksFailures === true && failedDays > 0;
  const legend = isMarked ? '<span class="bad">violations</span>' : '';
  const marked = isMarked ? `; violations on ${plural(failedDays, 'day')}` : '';
  const label = `${title}, ${first} to ${shown.at(-1)!.date}: ${last} on the last day, ${range}${marked}`;
  return `<figure>
<figcaption>${escapeHtml(title)} <b>${escapeHtml(last)}</b></figcaption>
<svg role="img" aria-label="${escapeHtml(label)}" viewBox="0 0 ${count} ${HEIGHT}" preserveAspectRatio="none">
${bars.join('\n')}
</svg>
<p class="axis"><span>${first}</span>${legend}<span>${shown.at(-1)!.date}</span></p>
</figure>`;
}

function round(value: number): number {
  return Math.round(value * 100) / 100;
}
