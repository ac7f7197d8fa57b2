/**
 * Days as bars, in SVG. Pictures stretch to the width they are given, and texts stay outside, so that both can be read on a
 * phone and on a wide screen alike.
 */
import { escapeHtml } from '../../../explorer/html.ts';
import { plural } from '../../terminal/format.ts';
import type { Day } from '../../../campaign/history/trends.ts';

export interface Chart {
  readonly title: string;
  readonly valueOf: (day: Day) => number;
  readonly wordsOf: (value: number) => string;
  /** What the highest bar can be; left out: the highest that there is. */
  readonly most?: number;
  /** Whether days with a violation stand out. */
  readonly tellsFailures?: true;
}

/** As many days as a phone has room for. */
const MOST_DAYS = 90;
/** A bar as wide as the page says nothing. */
const FEWEST_DAYS = 14;
const DAY_MS = 24 * 3_600_000;
const HEIGHT = 40;

/** The days that are shown: so many, up to the last one. */
export function spanOf(days: readonly Day[]): { readonly first: string; readonly count: number } {
  const [start, end] = [days[0]!, days.at(-1)!].map(({ date }) => Date.parse(date));
  const all = Math.round((end! - start!) / DAY_MS) + 1;
  const count = Math.min(MOST_DAYS, Math.max(FEWEST_DAYS, all));
  return { first: new Date(end! - (count - 1) * DAY_MS).toISOString().slice(0, 10), count };
}

/** A figure, with the value of the last day. */
export function chartOf(days: readonly Day[], chart: Chart): string {
  const { title, valueOf, wordsOf, most } = chart;
  const { first, count } = spanOf(days);
  const shown = days.filter(({ date }) => date >= first);
  const values = shown.map(valueOf);
  const highest = Math.max(...values);
  const top = Math.max(most ?? highest, 1);
  const bars = shown.map((day, i) => {
    const place = Math.round((Date.parse(day.date) - Date.parse(first)) / DAY_MS);
    const height = Math.max((values[i]! / top) * HEIGHT, 0.5);
    const failed = chart.tellsFailures === true && day.violations > 0;
    const words = `${day.date}: ${wordsOf(values[i]!)}${failed ? ', with violations' : ''}`;
    const box = `x="${place + 0.1}" y="${round(HEIGHT - height)}" width="0.8" height="${round(height)}"`;
    return `<rect${failed ? ' class="failed"' : ''} ${box}><title>${escapeHtml(words)}</title></rect>`;
  });
  const last = wordsOf(values.at(-1)!);
  const range = `between ${wordsOf(Math.min(...values))} and ${wordsOf(highest)}`;
  const failedDays = shown.filter(({ violations }) => violations > 0).length;
  const isMarked = chart.tellsFailures === true && failedDays > 0;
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
