/**
 * Coverage as a self-contained HTML page without scripts, in the reader's colour scheme. Names
 * chosen by the peer are escaped like any other text.
 */
import { escapeHtml } from '../../../explorer/html.ts';
import {
  describeUnobservable,
  observableSituations,
} from '../../../campaign/coverage/observable.ts';
import type { Totals } from '../../../campaign/kinds/fuzz/totals.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { catalogueOf, LOG_RELATIONS, type Cell } from '../../../sim/coverage/catalogue.ts';
import { completePeer } from '../../../sim/peer/complete-peer.ts';
import { ROLES } from '../../../contract/index.ts';
import { matrixOf } from '../../../sim/coverage/matrix.ts';
import { FAULT_NAMES, SITUATIONS } from '../../../sim/coverage/tally.ts';
import { LEGEND, markOf, short } from './table.ts';
import { htmlPage, htmlText, wideHtml } from '../../output/html-page.ts';
import { grouped } from '../../output/format.ts';

const STYLE = `
body { max-width: 76rem; }
h1 { font-size: 1.4rem; line-height: 1.3; margin: 0; } h2 { font-size: 1.1rem; margin: 2rem 0 .6rem; }
table { border-collapse: collapse; font-variant-numeric: tabular-nums; }
th, td { border: 1px solid var(--line); padding: .15rem .5rem; text-align: right; }
th { font-weight: 600; } th[scope=row], td.text, th.text { text-align: left; } th[scope=colgroup] { text-align: center; }
td.reached { background: var(--tint); } td.missing { color: var(--maybe); font-weight: 600; }
td.impossible { color: var(--faint); } td.contradicted { color: var(--bad); font-weight: 700; }
td.text:last-child { min-width: 16rem; } p.note { max-width: 60rem; }
`;

export interface CoveragePage {
  /** For example, `Scenario chaos, 5 servers, seeds 1..40: 40 runs`. */
  readonly headline: string;
  /** The verdict, the peer and the totals. */
  readonly facts: readonly (readonly [name: string, text: string])[];
  readonly scenario: Scenario;
  readonly totals: Totals;
}

export function coverageHtml({ headline, facts, scenario, totals }: CoveragePage): string {
  const { cells, situations, faults } = totals.tally;
  const matrix = matrixOf(catalogueOf(completePeer(scenario.peer)));
  const roleHeads = ROLES.map(
    (role) => `<th scope="colgroup" colspan="${LOG_RELATIONS.length}">${role}</th>`,
  ).join('');
  const messages = matrix.messages.map(
    ({ event, term, cells: row }) =>
      `<tr><th scope="row">${escapeHtml(event)}</th><td class="text">${term ?? ''}</td>${cellsOf(row, cells)}</tr>`,
  );
  const others = matrix.others.map(
    ({ event, cells: row }) =>
      `<tr><th scope="row">${escapeHtml(event)}</th>${cellsOf(row, cells)}</tr>`,
  );
  const listed = observableSituations(scenario, totals);
  const omitted = describeUnobservable(scenario, listed);
  const named = listed.map(
    (name) =>
      `<tr><th scope="row">${name}</th>${countOf(situations[name])}<td class="text">${escapeHtml(SITUATIONS[name])}</td></tr>`,
  );
  const struck = FAULT_NAMES.filter(
    (name) => faults[name].attempted > 0 || scenario.faults.includes(name),
  ).map(
    (name) =>
      `<tr><th scope="row">${name}</th>${countOf(faults[name].attempted)}${countOf(faults[name].applied)}</tr>`,
  );
  const twoRows = ' rowspan="2"';
  const messageHeads = `${textHead('message', twoRows)}${textHead('term', twoRows)}${roleHeads}</tr>\n<tr>${heads(...LOG_RELATIONS).repeat(ROLES.length)}`;
  return htmlPage({
    title: ` coverage: ${scenario.name}`,
    style: STYLE,
    body: `<h1>${escapeHtml(headline)}</h1>
<p>${facts.map(([name, value]) => htmlText(name === '' ? value : `${name}: ${value}`)).join('<br>')}</p>
${table('Messages', messageHeads, messages)}
<p class="note">${escapeHtml(LEGEND.join(' '))} Hover over an impossible cell to see the reason.</p>
${table('Other events', textHead('event') + heads(...ROLES), others)}
${table('Coverage points', textHead('coverage point') + heads('times') + textHead('meaning'), named)}${omitted ? `\n<p class="note">${escapeHtml(omitted)}</p>` : ''}
${table('Faults', textHead('fault') + heads('attempted', 'applied'), struck)}`,
  });
}

function heads(...names: readonly string[]): string {
  return names.map((name) => `<th scope="col">${name}</th>`).join('');
}

function textHead(name: string, attributes = ''): string {
  return `<th${attributes} class="text" scope="col">${name}</th>`;
}

function table(title: string, head: string, rows: readonly string[]): string {
  const html = `<table>\n<thead><tr>${head}</tr></thead>\n<tbody>\n${rows.join('\n')}\n</tbody></table>`;
  return `<h2>${title}</h2>\n${wideHtml(title, html)}`;
}

function cellsOf(row: readonly Cell[], counts: Readonly<Record<string, number>>): string {
  return row
    .map((cell) => {
      const { text, kind } = markOf(cell, counts);
      const count = counts[cell.name] ?? 0;
      const why = cell.reason === '' ? '' : `: ${cell.reason}`;
      const title = escapeHtml(`${cell.name}${why}; ${grouped(count)} times`);
      return `<td class="${kind}" title="${title}">${escapeHtml(text)}</td>`;
    })
    .join('');
}

function countOf(count: number): string {
  const kind = count > 0 ? 'reached' : 'missing';
  return `<td class="${kind}" title="${grouped(count)}">${count > 0 ? short(count) : '-'}</td>`;
}
