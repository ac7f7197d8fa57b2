import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { run, type Outcome } from '../../../test/command-line.ts';
import { NO_RUNS } from '../../../campaign/kinds/fuzz/totals.ts';
import { scenarioNamed } from '../../../scenarios/index.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { catalogueOf } from '../../../sim/coverage/catalogue.ts';
import { completePeer } from '../../../sim/peer/complete-peer.ts';
import { raft } from '../../../raft/index.ts';
import { situationsOf } from '../../../sim/coverage/tally.ts';
import { escapeHtml } from '../../../explorer/html.ts';
import { coverageHtml } from './html.ts';
import { markOf, short, printCoverage } from './table.ts';
import type { Terminal } from '../../output/terminal.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { sized } from '../../../test/tier.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { runInFolder } from '../../../test/command-in-folder.ts';

const directory = temporaryFolder();
const RUNS = sized(4);
const SEEDS = `1..${RUNS}`;

function keeping(lines: string[]): Terminal {
  return {
    out: (line) => lines.push(line),
    err: (line) => lines.push(line),
    style: (_style, text) => text,
    data: () => undefined,
    styleErr: (_style, text) => text,
  };
}

const failures = join(directory, 'failures');

function coverage(...args: string[]): Promise<Outcome> {
  return run('coverage', ...args, '--failures', failures);
}

const kindsNamed = (names: readonly string[]): Record<string, null> =>
  Object.fromEntries(names.map((name) => [name, null]));

/** A scenario whose peer gives its messages malicious names. */
const hostileKinds = ['<img src=x onerror=alert(1)>', '"&\'\u001b[31m\u202e</td>', 'a'.repeat(300)];
const chaos = scenarioNamed('chaos')!;
const hostile: Scenario = {
  ...chaos,
  name: '<b>',
  peer: { ...chaos.peer, kinds: kindsNamed(hostileKinds) },
};

describe('raft-sim coverage', () => {
  const html = join(directory, 'coverage.html');
  const json = join(directory, 'new', 'coverage.json');
  let first: Outcome;
  beforeAll(async () => {
    first = await coverage('--scenario', 'chaos', '--seeds', SEEDS, '--html', html, '--json', json);
  });

  test('prints every message kind, event, coverage point and fault, in 80 columns', () => {
    expect(first.code).toBe(0);
    for (const name of [
      ...Object.keys(chaos.peer.kinds!),
      'flush timer',
      ...situationsOf(raft),
      'crash',
    ]) {
      expect(first.out).toMatch(new RegExp(`^${name}(?: |$)`, 'm'));
    }
    expect(first.out).toMatch(/\d+ of \d+ Raft situations, \d+ of 262 pairs of role and event/);
    const table = first.out.slice(first.out.indexOf(' term '), first.out.lastIndexOf('Not tested'));
    const widest = Math.max(...table.split('\n').map((line) => [...line].length));
    expect(widest).toBeLessThanOrEqual(80);
  });

  ciTest('prints the same with workers as without', async () => {
    const args = ['coverage', '--scenario', 'chaos', '--seeds', SEEDS, '--jobs', '2'];
    const { out } = await runInFolder(args, { cwd: directory });
    expect(out).toContain('situations ');
    expect(first.out.startsWith(out.trimEnd())).toBe(true);
  });

  test('writes one HTML file without scripts or external resources', () => {
    const page = readFileSync(html, 'utf8');
    expect(page).not.toMatch(/<script|<link|<img|<iframe|javascript:|https?:|url\(|\son\w+=/i);
    const [, style] = /<style>([\s\S]*?)<\/style>/.exec(page)!;
    const digest = createHash('sha256').update(style!).digest('base64');
    expect(page).toContain(`default-src &#39;none&#39;; style-src &#39;sha256-${digest}&#39;`);
    expect(page).toContain('prefers-color-scheme: dark');
    for (const { name } of catalogueOf(completePeer(chaos.peer)).cells) {
      expect(page).toContain(`title="${name}`);
    }
    for (const name of situationsOf(raft)) expect(page).toContain(`>${name}</th>`);
    expect(readdirSync(directory).filter((name) => name.endsWith('.tmp'))).toEqual([]);
  });

  test('writes the counts as JSON', () => {
    const file = JSON.parse(readFileSync(json, 'utf8')) as {
      readonly runs: number;
      readonly cells: readonly { readonly name: string; readonly count: number }[];
      readonly situations: readonly { readonly name: string; readonly count: number }[];
    };
    expect(file.runs).toBe(RUNS);
    expect(file.cells.map(({ name }) => name)).toEqual(
      catalogueOf(completePeer(chaos.peer)).cells.map(({ name }) => name),
    );
    expect(file.situations.find(({ name }) => name === 'leader-elected')!.count).toBeGreaterThan(0);
  });

  ciTest('with --strict, fails on coverage gaps (exit code 6)', async () => {
    const { code, out } = await coverage('--scenario', 'chaos', '--seeds', '1..2', '--strict');
    expect(code).toBe(6);
    expect(out).toContain('situations never reached:');
  });

  ciTest('counts violations and continues (exit code 1)', async () => {
    const { code, out } = await coverage('--scenario', 'canary', '--seeds', '1..4');
    expect(code).toBe(1);
    expect(out).toContain('4 runs');
    expect(out).toContain('Vote Once (local), seed canary:2');
    expect(existsSync(failures)).toBe(true);
  });

  test.each([
    [['--seeds', '1..'], 'a range that ends'],
    [['--html', directory], 'the name of a file'],
    [['--json', ''], 'the name of a file'],
    [['--html', 'x', '--json', './x'], 'another file'],
    [['--scenario', 'caos'], "Did you mean 'chaos'?"],
  ])('rejects %j before it runs anything (exit code 2)', async (args, words) => {
    const { code, out, err } = await coverage(...args);
    expect([code, out]).toEqual([2, '']);
    expect(err).toContain(words);
  });

  test('reports before it runs anything if a file cannot be written (exit code 2)', async () => {
    const { code, out, err } = await coverage('--html', '/dev/null/x/coverage.html');
    expect([code, out]).toEqual([2, '']);
    expect(err).toContain('E_WRITE');
    expect(err).toContain('--html');
  });
});

describe('names that a peer chose', () => {
  test('are escaped in HTML', () => {
    const page = coverageHtml({ headline: '<i>', facts: [], scenario: hostile, totals: NO_RUNS });
    expect(page).not.toMatch(/<img|<i>|<b>/);
    // oxlint-disable-next-line no-control-regex -- they are what must not get through
    expect(page).not.toMatch(/[\u001b\u202e]/);
    expect(page).toContain('&lt;img src=x onerror=alert(1)&gt;');
    const tags = (text: string): number => text.split('<').length;
    const harmless: Scenario = {
      ...hostile,
      name: 'x',
      peer: { ...chaos.peer, kinds: kindsNamed(['a', 'b', 'c']) },
    };
    const other = coverageHtml({ headline: 'x', facts: [], scenario: harmless, totals: NO_RUNS });
    expect(tags(page)).toBe(tags(other));
    expect(escapeHtml(`"'&<>`)).toBe('&quot;&#39;&amp;&lt;&gt;');
  });

  test('are printable and truncated on a terminal', () => {
    const lines: string[] = [];
    printCoverage(keeping(lines), NO_RUNS, hostile);
    // oxlint-disable-next-line no-control-regex -- they are what must not get through
    expect(lines.join('\n')).not.toMatch(/[\u001b\u202e]/);
    expect(Math.max(...lines.map((line) => [...line].length))).toBeLessThanOrEqual(80);
  });
});

test('counts take four characters, and marks distinguish missing from impossible', () => {
  expect([0, 999, 1_000, 3_999, 999_999, 1e6, 5.5e9].map(short)).toEqual([
    '0',
    '999',
    '1k',
    '3k',
    '999k',
    '1M',
    '5G',
  ]);
  const cells = catalogueOf(completePeer(chaos.peer)).cells;
  const impossible = cells.find(({ status }) => status === 'impossible')!;
  const reachable = cells.find(({ status }) => status === 'reachable')!;
  expect(markOf(impossible, {})).toEqual({ text: '·', kind: 'impossible' });
  expect(markOf(impossible, { [impossible.name]: 2 })).toEqual({
    text: '!2',
    kind: 'contradicted',
  });
  expect(markOf(reachable, {})).toEqual({ text: '-', kind: 'missing' });
  expect(markOf(reachable, { [reachable.name]: 7 })).toEqual({ text: '7', kind: 'reached' });
});

test('the table and the page do not list an unobservable point as unreached, and the JSON keeps its count', async () => {
  const [html, json] = [join(directory, 'calm.html'), join(directory, 'calm.json')];
  const files = ['--html', html, '--json', json];
  const { out } = await coverage(
    '--scenario',
    'calm',
    '--servers',
    '3',
    '--seeds',
    '1..1',
    ...files,
  );
  const page = readFileSync(html, 'utf8');
  const { situations } = JSON.parse(readFileSync(json, 'utf8'));
  const rows = (name) => [
    new RegExp(`^${name} +-`, 'm').test(out),
    page.includes(`>${name}</th>`),
    situations.some((each) => each.name === name),
  ];
  expect(rows('two-leaders')).toEqual([true, true, true]);
  expect(rows('leader-crashed')).toEqual([false, false, true]);
  for (const text of [out, page]) expect(text).toMatch(/Not observable [^.]*leader-crashed/);
});
