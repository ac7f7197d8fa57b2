/** Renders a linearizability violation as an HTML timeline with one lane per client. */
import { layOutLanes, type Bar, type Lane } from '../../../linearizability/lanes.ts';
import type { Source } from '../../../linearizability/read/source.ts';
import { htmlPage, htmlText as text, wideHtml } from '../../output/html-page.ts';
import { capitalise } from '../../output/format.ts';
import type { Finding } from './analysis.ts';
import { describeReason, excerpt, listOperations, titleOf } from './counterexample.ts';

/** Sizes in pixels: character width, lane height, bar height, and the width of the client names. */
const COLUMN = 9;
const LANE = 44;
const BAR = 30;
const NAMES = 90;

/** Longer counterexamples are abridged. */
const MAX_OPERATIONS = 100;

const STYLE = `
h1 { font-size: 1.5rem; line-height: 1.3; margin: 0; } p { margin: .4rem 0 1.6rem; overflow-wrap: anywhere; }
svg { display: block; font: 14px ui-monospace, monospace; } svg text { fill: var(--text); }
rect { fill: color-mix(in srgb, var(--bar) 25%, var(--back)); stroke: var(--bar); }
rect.bad { fill: color-mix(in srgb, var(--bad) 25%, var(--back)); stroke: var(--bad); }
line { stroke: var(--line); }
`;

/** Returns a self-contained HTML page. */
export function historyPage(source: Source, finding: Finding): string {
  const { model, reason } = finding;
  const operations = excerpt(finding, MAX_OPERATIONS);
  const { lanes, width } = layOutLanes(model, operations);
  const wrong = reason.code === 'no-order' ? null : reason.read;
  const [across, high] = [NAMES + (width + 1) * COLUMN, lanes.length * LANE];
  const words = describeReason(finding);
  const picture = `<svg role="img" aria-label="${text(words)}" width="${across}" height="${high}" viewBox="0 0 ${across} ${high}">
${lanes.map((lane, i) => laneSvg(lane, i * LANE, across, (bar) => bar.operation === wrong)).join('\n')}
</svg>`;
  return htmlPage({
    title: ' history',
    style: STYLE,
    body: `<h1 class="bad">${text(titleOf(finding))}</h1>
<p>${text(capitalise(words))}.</p>
${wideHtml('Operations by client', picture)}
${wideHtml('Operations by line', `<pre>${listOperations(source, finding, operations).map(text).join('\n')}</pre>`)}`,
  });
}

function laneSvg(
  { process, bars }: Lane,
  top: number,
  across: number,
  isWrong: (bar: Bar) => boolean,
): string {
  const middle = top + LANE / 2;
  const rects = bars.map((bar) => {
    const { from, to, words } = bar;
    const left = NAMES + from * COLUMN;
    const width = to === null ? across - left : (to - from + 1) * COLUMN;
    return `<rect${isWrong(bar) ? ' class="bad"' : ''} x="${left}" y="${middle - BAR / 2}" width="${width}" height="${BAR}" rx="3"/>
<text x="${left + COLUMN}" y="${middle + 5}">${text(words)}</text>`;
  });
  return `<line x1="${NAMES}" x2="${across}" y1="${middle}" y2="${middle}"/>
<text x="0" y="${middle + 5}">client ${text(process)}</text>
${rects.join('\n')}`;
}
