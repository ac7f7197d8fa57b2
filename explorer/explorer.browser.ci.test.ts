// @isolated: it needs the real tracer.
/** The page in a real browser. */
// oxlint-disable-next-line import/no-unassigned-import -- it restores the source tracer
import '../test/with-tracing.ts';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals';
import type { AxeResults } from 'axe-core';
import axe from 'axe-core';
import type { Browser, Page } from 'playwright-core';
import { loadApp } from './bundle.ts';
import { zip } from './columns/zip.ts';
import { packRun } from './payload.ts';
import { explorerPage, runPage, testRunPage } from './run-page.ts';
import { HOSTILE, hostilePeer, recordScenario } from './testing.ts';
import { describeInBrowser, launchBrowser } from '../test/browser.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';
import { terse } from '../test/peers/terse.ts';
import { expectReadable } from '../test/readable-page.ts';

const COMMANDS = [{ label: 'Step', text: 'raft-sim debug 2 --at {at}' }];

let browser: Browser;
let folder: string;
let pages: Page[] = [];
/** Requests that any page made beyond its own file, and errors in any page. */
let asked: string[] = [];
let errors: string[] = [];

async function write(name: string, recording: Parameters<typeof runPage>[0]): Promise<void> {
  writeFileSync(join(folder, name), await runPage(recording, { commands: COMMANDS }));
}

/** Writes a page in which the cause has a source line. */
async function writeWithSource(
  name: string,
  recording: Parameters<typeof runPage>[0],
): Promise<void> {
  const code = { first: 10, lines: ['\tif isFresh {', '\t\tvote = candidate'] };
  const place = { file: 'raft.go', line: 11, function: 'RequestVote', callers: [] };
  const sources = [{ ...place, event: 184, action: 'votedFor', code } as const];
  const payload = zip(packRun(recording, { story: [], commands: [], sources }));
  const page = { title: name, payload, app: await loadApp(), engine: { why: '' } };
  writeFileSync(join(folder, name), explorerPage(page));
}

async function open(name: string, hash = '', scheme: 'light' | 'dark' = 'light'): Promise<Page> {
  const context = await browser.newContext({
    viewport: { width: 1400, height: 900 },
    colorScheme: scheme,
    reducedMotion: 'reduce',
  });
  const page = await context.newPage();
  pages.push(page);
  page.on('request', (request) => {
    if (!request.url().startsWith('file:')) asked.push(request.url());
  });
  page.on('pageerror', ({ message }) => errors.push(message));
  page.on('console', (message) => {
    if (message.type() === 'error') errors.push(message.text());
  });
  await page.goto(`${pathToFileURL(join(folder, name)).href}${hash}`);
  await page.waitForSelector('.status');
  return page;
}

interface Shown {
  readonly at: number;
  readonly server: number;
  readonly filter: string;
  readonly tab: string;
  readonly causes: boolean;
  readonly message: number;
}

function viewOf(page: Page): Promise<Shown> {
  return page.evaluate<Shown>('window.__explorer.view');
}

async function press(page: Page, ...keys: string[]): Promise<Shown> {
  for (const key of keys) await page.keyboard.press(key);
  // The effect of a key is visible to the page and to queries within two frames.
  await page.evaluate('new Promise((r) => requestAnimationFrame(() => requestAnimationFrame(r)))');
  return viewOf(page);
}

/** Playwright waits by `eval` in the page, which the page forbids. */
async function until(page: Page, condition: string): Promise<void> {
  for (let tries = 0; tries < 500; tries++) {
    if (await page.evaluate<boolean>(condition)) return;
    await page.waitForTimeout(20);
  }
  throw new Error(`timed out waiting for ${condition}`);
}

/** Navigates by URL, with retries, because the page rewrites its URL shortly after each change. */
async function openTab(page: Page, tab: string): Promise<void> {
  await until(
    page,
    `window.__explorer.view.tab === '${tab}' || void (location.hash = '#event=149&tab=${tab}')`,
  );
}

function numberOf(page: Page, expression: string): Promise<number> {
  return page.evaluate<number>(expression);
}

const THEMES: ('light' | 'dark')[] = ['light', 'dark'];

describeInBrowser('the explorer', () => {
  beforeAll(async () => {
    folder = temporaryFolder();
    browser = await launchBrowser();
    await write('bug.html', recordScenario('canary', 2));
    await writeWithSource('source.html', recordScenario('canary', 2));
    await write('logs.html', recordScenario('bug-commit-to-end-of-log', 1, { peers: 3 }));
    await write('long.html', recordScenario('chaos', 4, { maxEvents: 20_000, peers: 7 }));
    await write('hostile.html', recordScenario('canary', 2, { peer: hostilePeer }));
    await write('one.html', recordScenario('calm', 1, { maxEvents: 60, peers: 1 }));
    await write('terse.html', recordScenario('calm', 1, { maxEvents: 60, peer: terse }));
  });

  afterAll(async () => {
    await browser?.close();
  });

  afterEach(async () => {
    await Promise.all(pages.map((page) => page.context().close()));
    pages = [];
    const wrong = [...asked.map((url) => `asked for ${url}`), ...errors];
    [asked, errors] = [[], []];
    if (wrong.length > 0) throw new Error(wrong.join('\n'));
  });

  test("a Go test's page opens at its suspect, without the panels of a peer", async () => {
    const word = 'rf.commitIndex'.repeat(12);
    const event = { timeUs: 0, name: 'change', what: HOSTILE, message: -1, firstSent: 0, up: true };
    const html = await testRunPage({
      scenario: 'TestApplies',
      seed: '1',
      peer: 'raft',
      hash: '0',
      commands: [],
      opensAt: 'cause',
      test: { names: ['S0', 'S100.1'], failure: [HOSTILE], suspects: [0], omitted: 0 },
      events: [
        { ...event, node: 2, stack: 0, term: 3, changes: [['Raft.commitIndex', '2', '4']] },
        { ...event, node: 0, stack: -1, term: 0, changes: [] },
      ],
      messages: [],
      earlier: [[], []],
      stacks: [[{ file: 'raft.go', line: 2 }]],
      files: { 'raft.go': ['short', word] },
    });
    writeFileSync(join(folder, 'test.html'), html);
    const page = await open('test.html');
    expect(await viewOf(page)).toMatchObject({ at: 1, tab: 'source' });
    expect(await page.getByRole('tab').count()).toBe(4);
    expect(await page.innerHTML('#app')).not.toMatch(/[\0\u202e]/);
    expect(await page.textContent('#app')).toContain('\\u{202e}gnp');
    expect(await page.locator('.lane-head').allTextContents()).toEqual(['S0', 'S100.1t3']);
    const [short, long] = await Promise.all(
      [0, 1].map((i) => page.locator('.code li').nth(i).boundingBox()),
    );
    expect(long!.height).toBeGreaterThan(short!.height);
    await page.click('#tab-state');
    expect(await page.textContent('pre.values')).toBe('Raft.commitIndex: 4');
  });

  test('opens at the cause, with both facts, each linked to its event', async () => {
    const page = await open('bug.html');
    const length = await numberOf(page, 'window.__explorer.run.length');
    expect((await press(page)).at).toBe(185);
    expect(await page.textContent('.conflict-line')).toMatch(/for n4 in term 3#167.*term 3#184/);
    expect(await page.locator('.steps').count()).toBe(0);
    expect(await page.textContent('.cause')).toMatch(/Cause #184 n4 voted for n1 in term 3/);
    await page.getByRole('button', { name: 'Counterexample' }).click();
    expect(await page.textContent('.steps [aria-current=true]')).toContain('#184');
    expect(await page.locator('.side-of h3').allTextContents()).toEqual([
      expect.stringContaining('n4 voted for n4'),
      expect.stringContaining('n4 voted for n1'),
    ]);
    await page.locator('.side-of .link').first().click();
    expect(await page.textContent('.status')).toContain('n4 election timer');
    await page.getByRole('button', { name: 'Detection' }).click();
    expect((await press(page)).at).toBe(length);
    expect(await page.textContent('.verdict')).toContain('Vote Once');
    expect(await page.textContent('.status')).toContain('VIOLATION of Vote Once');
    expect(await page.locator('.row.selected').getAttribute('class')).toContain('broken');
    const red = await page.evaluate<string>(
      "getComputedStyle(document.documentElement).getPropertyValue('--violation')",
    );
    expect(red).toBe('#b3001b');
  });

  test('makes no network requests', async () => {
    const page = await open('bug.html');
    await press(page, 'Home', 'j', 'c', 'v', 'v', 'o', 'End');
    await page.waitForTimeout(300);
    expect(asked).toEqual([]);
    const loaded = "performance.getEntriesByType('resource').length";
    expect(await numberOf(page, loaded)).toBe(0);
  });

  test('opens at the start if there is no violation', async () => {
    const page = await open('long.html');
    expect((await viewOf(page)).at).toBe(0);
    expect(await page.textContent('.status')).toContain('Start of the run');
    expect(await page.inputValue('.place')).toBe('start');
    await press(page, 'y');
    expect(await page.textContent('.summary')).toMatch(/Elections won[1-9]/);
    expect(await page.locator('.row.selected').count()).toBe(0);
  });

  test('navigates anywhere by keyboard', async () => {
    const page = await open('bug.html');
    const length = await numberOf(page, 'window.__explorer.run.length');
    expect((await press(page, 'Home')).at).toBe(0);
    expect((await press(page, 'j', 'j', 'ArrowDown')).at).toBe(3);
    expect((await press(page, 'k')).at).toBe(2);
    expect((await press(page, 'End')).at).toBe(length);
    expect((await press(page, 'PageUp')).at).toBeLessThan(length - 3);
    expect((await press(page, 'X')).at).toBe(length);
    const server = await press(page, '2', ',');
    expect(server.server).toBe(2);
    const touched = await page.evaluate<number[]>(
      `(({ node, touches }) => [node, ...touches])(window.__explorer.run.event(${server.at - 1}))`,
    );
    expect(touched).toContain(2);
    expect((await press(page, '2')).server).toBe(0);
    const role = await press(page, 'Home', 'r');
    expect(await page.textContent('.status')).toContain('becomes candidate');
    expect((await press(page, 'R')).at).toBe(role.at);
    expect((await press(page, 't')).at).toBeGreaterThan(role.at);
    expect((await press(page, 'c')).causes).toBe(true);
    expect((await press(page, 'Escape')).causes).toBe(false);
    expect((await press(page, 'v')).tab).toBe('message');
  });

  test('follows a message from its arrival to its send and back', async () => {
    const page = await open('bug.html');
    const arrival = await numberOf(
      page,
      'window.__explorer.run.messages.find((m) => m.arrivals.length === 1).arrivals[0]',
    );
    await press(page, 'g');
    await page.keyboard.type(`#${arrival}`);
    expect((await press(page, 'Enter')).at).toBe(arrival + 1);
    const sent = await press(page, '[');
    expect(sent.at).toBeLessThan(arrival + 1);
    expect(sent.message).toBeGreaterThanOrEqual(0);
    expect((await press(page, ']')).at).toBe(arrival + 1);
  });

  test('shows one event number in the list, status line, go-to box and link', async () => {
    const page = await open('bug.html', '#event=59');
    const list = page.locator('[role=listbox]');
    const active = await list.getAttribute('aria-activedescendant');
    const option = page.locator(`#${active}`);
    expect(await option.getAttribute('aria-selected')).toBe('true');
    expect(await option.getAttribute('aria-posinset')).toBe('60');
    expect(await option.textContent()).toMatch(/^#59 /);
    expect(await page.textContent('[role=status]')).toMatch(/^#59 /);
    expect(await page.locator('.lane-head').count()).toBe(5);
    expect(await page.inputValue('.place')).toBe('#59');
    await until(page, "location.hash === '#event=59'");
  });

  test('gives the diagram most of the width of a desktop, and the first screen of a phone', async () => {
    const page = await open('bug.html');
    const wide = (await page.locator('.diagram').boundingBox())!;
    expect(wide.width / 1400).toBeGreaterThan(0.6);
    // The history and the logs take up to a quarter of the height.
    expect(wide.height / 900).toBeGreaterThan(0.45);
    const truncated = await numberOf(
      page,
      "[...document.querySelectorAll('.row .words')].filter((e) => e.scrollWidth > e.clientWidth).length",
    );
    expect(truncated / (await page.locator('.row').count())).toBeLessThan(0.25);
    expect(await page.isVisible('#details')).toBe(false);
    await press(page, 'p');
    expect(await page.isVisible('#details')).toBe(true);
    await page.setViewportSize({ width: 390, height: 844 });
    await press(page);
    const narrow = (await page.locator('.diagram').boundingBox())!;
    expect(narrow.height).toBeGreaterThan(350);
    expect(narrow.y + narrow.height).toBeLessThan(844);
  });

  test('has a few words in a row, and the rest in the status line', async () => {
    const page = await open('bug.html');
    expect(await page.textContent('.row.selected .words')).toBe('n4 receives RequestVote from n1');
    expect(await page.textContent('.status')).toContain(
      'RequestVote t3 last 4/1 from n1: votes for n1; writes t3 vote n1',
    );
  });

  test('links the cause to its source line', async () => {
    const page = await open('source.html', '#event=0');
    await page.getByRole('button', { name: 'raft.go:11' }).click();
    await press(page);
    expect(await page.textContent('#details')).toContain('raft.go:11 in RequestVote');
    expect(await page.textContent('.code [aria-current=true]')).toMatch(/^11 *vote = candidate$/);
    await page.locator('.row:not(.selected)').last().click();
    await press(page);
    expect(await page.textContent('#details')).toContain('These events have one: #184');
  });

  test('filters, and steps through the matches', async () => {
    const page = await open('bug.html', '#event=start');
    await press(page, '/');
    await page.keyboard.type('type:RequestVote -kind:deliver');
    await until(page, "document.querySelector('#filter-result').textContent.includes(' of ')");
    const rows = await page
      .locator('.row')
      .evaluateAll((list) => list.map((row) => row.getAttribute('title')));
    expect(rows.length).toBeGreaterThan(0);
    for (const row of rows) expect(row).toContain('RequestVote');
    const first = await press(page, 'Enter');
    expect(first.at).toBeGreaterThan(0);
    expect((await press(page, 'Enter')).at).toBeGreaterThan(first.at);
    expect((await press(page, 'Shift+Enter')).at).toBe(first.at);
    await page.fill('.filter input', '/(/');
    expect(await page.textContent('#filter-result')).toContain('not a regular expression');
    // An invalid filter hides nothing.
    expect(await page.locator('.row').count()).toBeGreaterThan(10);
  });

  test('a link restores the view, and the view is in the link', async () => {
    const hash = '#event=99&sel=n2&f=kind:timer&tab=log&causes=1';
    const page = await open('bug.html', hash);
    expect(await viewOf(page)).toEqual({
      at: 100,
      server: 2,
      message: -1,
      filter: 'kind:timer',
      tab: 'log',
      causes: true,
      index: 0,
      range: null,
      branch: '',
    });
    // Under a filter, a step goes to the next event that has a row.
    await press(page);
    const { at } = await press(page, 'k');
    expect(await page.textContent('.row.selected')).toContain('timer');
    await until(page, `location.hash.startsWith('#event=${at - 1}&')`);
    expect(new URL(page.url()).hash).toBe(hash.replace('99', String(at - 1)));
    const again = await open('bug.html', new URL(page.url()).hash);
    expect(await viewOf(again)).toEqual(await viewOf(page));
    const mad = await open('bug.html', '#event=999999998&sel=n9&msg=99999999');
    expect(await viewOf(mad)).toMatchObject({
      at: await numberOf(mad, 'window.__explorer.run.length'),
      server: 0,
      message: -1,
    });
  });

  test('shows the changes, messages, logs, invariants and causes of an event', async () => {
    const page = await open('bug.html');
    const panel = page.locator('[role=tabpanel]');
    const leading = await numberOf(
      page,
      "Array.from({ length: window.__explorer.run.length }, (_, i) => i).find((i) => window.__explorer.run.event(i).outcome.some((o) => o.startsWith('becomes leader')))",
    );
    await page.evaluate(`location.hash = '#event=${leading}'`);
    await until(page, `window.__explorer.view.at === ${leading + 1}`);
    await press(page);
    const role = panel.locator('.changes tr', { has: page.locator('th', { hasText: /^role$/ }) });
    expect(await role.textContent()).toBe('rolecandidate → leader');
    const tab = async (name: string): Promise<string> => {
      await page.getByRole('tab', { name }).click();
      await press(page);
      return (await panel.textContent()) ?? '';
    };
    expect(await tab('Message')).toContain('RequestVoteReply');
    expect(await tab('Logs')).toContain('match');
    expect(await panel.locator('.cell.entry').count()).toBeGreaterThan(0);
    const properties = await tab('Invariants');
    expect(properties.indexOf('Vote Once')).toBeLessThan(properties.indexOf('Election Safety'));
    expect(await panel.locator('.violated').count()).toBe(1);
    expect(await tab('Causes')).toContain('sent the message');
    await panel.locator('.jumps .link').first().click();
    expect((await press(page)).at).toBeLessThan(leading + 1);
  });

  test('a click on the diagram selects an event, and one on the strip goes there', async () => {
    const page = await open('long.html', '#event=4999');
    const canvas = page.locator('.canvas canvas');
    const box = (await canvas.boundingBox())!;
    await page.mouse.click(box.x + 20, box.y + 50);
    const { at } = await press(page);
    expect(Math.abs(at - 5_000)).toBeLessThan(40);
    expect(at).not.toBe(5_000);
    const strip = (await page.locator('.overview').boundingBox())!;
    await page.mouse.click(strip.x + strip.width / 2, strip.y + 20);
    const length = await numberOf(page, 'window.__explorer.run.length');
    expect(Math.abs((await press(page)).at / length - 0.5)).toBeLessThan(0.03);
  });

  test('keeps few rows in the document at any scroll position', async () => {
    const page = await open('long.html');
    const length = await numberOf(page, 'window.__explorer.run.length');
    for (const at of [0, 5_000, length - 10]) {
      await page.evaluate(`location.hash = '#event=${at - 1}'`);
      await until(page, `window.__explorer.view.at === ${at}`);
      await press(page);
      expect(await page.locator('.row').count()).toBeLessThan(80);
      if (at > 0) expect(await page.locator(`#event-${at - 1}`).count()).toBe(1);
    }
    await page.evaluate("document.querySelector('.canvas').scrollTop = 60000");
    await press(page);
    // The list follows the diagram.
    expect(await numberOf(page, "document.querySelector('.list').scrollTop")).toBe(60_000);
    const first = Number((await page.locator('.row .number').first().textContent())!.slice(1));
    expect(first).toBeGreaterThan(1_500);
    expect(first).toBeLessThanOrEqual(2_000);
  });

  test('the logs open at the disputed index, and keys go to the next disagreement', async () => {
    const page = await open('logs.html');
    expect(await page.textContent('.sought.disputed .index')).toBe('≠ 4');
    await press(page);
    await press(page, 'n');
    expect(await page.textContent('.sought .index')).toBe('≠ 5');
    await press(page, 'N');
    expect(await page.textContent('.sought .index')).toBe('≠ 4');
  });

  test('zooms by keys and wheel around the focus, and to a dragged range', async () => {
    const page = await open('long.html', '#event=4999');
    const middle = async (event: number): Promise<number> => {
      await press(page);
      const row = (await page.locator(`#event-${event}`).boundingBox())!;
      return row.y + row.height / 2;
    };
    const y = await middle(4_999);
    await press(page, 's', 's');
    expect(await page.textContent('.percent')).toBe('51 %');
    expect(Math.abs((await middle(4_999)) - y)).toBeLessThan(2);
    await page.mouse.move(700, y);
    await page.keyboard.down('Control');
    await page.mouse.wheel(0, 200);
    await page.keyboard.up('Control');
    await until(page, "document.querySelector('.percent').textContent === '26 %'");
    await page.mouse.down();
    await page.mouse.move(700, y + 100);
    await page.mouse.up();
    expect((await press(page, 'z')).at).toBe(5_000);
    expect(await page.textContent('.zoom-bar')).toMatch(/^#4999 to #50\d\d/);
    const top = await middle(4_999);
    expect(top - (await page.locator('.canvas').boundingBox())!.y).toBeLessThan(45);
    await press(page, 'a');
    expect(await middle(4_999)).toBeGreaterThan(top + 50);
  });

  test('every pane can be reached on a phone', async () => {
    await expectReadable(browser, join(folder, 'logs.html'), [390, 'light'], async (page) => {
      for (const [name, part] of [
        ['Events', '.list'],
        ['Diagram', '.canvas'],
        ['Details', '.matrix'],
      ] as const) {
        await page.getByRole('button', { name, exact: true }).click();
        expect(await page.isVisible(part)).toBe(true);
        expect(await page.locator(part).boundingBox()).toMatchObject({ x: 0, width: 390 });
      }
    });
  });

  test('the help says what the keys do, and closes', async () => {
    const page = await open('bug.html');
    await press(page, '?');
    expect(await page.locator('dialog.help').isVisible()).toBe(true);
    expect(await page.textContent('dialog.help')).toContain('next event of the selected server');
    await press(page, 'Escape');
    expect(await page.locator('dialog.help').isVisible()).toBe(false);
    expect((await press(page, 'Home')).at).toBe(0);
  });

  test('gives the command line and the link of the position', async () => {
    const page = await open('bug.html', '#event=41');
    await until(page, "location.hash === '#event=41'");
    await page.getByRole('button', { name: 'Copy…' }).click();
    expect(await page.textContent('#copy')).toContain('raft-sim debug 2 --at 42');
    expect(await page.textContent('#copy')).toContain('bug.html#event=41');
  });

  test('lists disabled invariants, but not opt-in checks', async () => {
    const page = await open('terse.html');
    await openTab(page, 'invariants');
    expect(await page.textContent('.side')).toContain('Disabled: ');
    expect(await page.textContent('.side')).toContain('the peer has no `claims`');
    const whole = await open('bug.html');
    await openTab(whole, 'invariants');
    expect(await whole.textContent('.side')).not.toContain('Disabled');
  });

  test.each(THEMES)('passes the accessibility checks in the %s theme', async (scheme) => {
    const page = await open('bug.html', '#event=149&causes=1', scheme);
    expect(await page.getAttribute('html', 'data-theme')).toBe(scheme);
    await page.evaluate(axe.source);
    const check = async (part: string): Promise<void> => {
      const { violations } = await page.evaluate<AxeResults>(`axe.run('${part}')`);
      expect(violations.map(({ id, nodes }) => [id, nodes.map(({ html }) => html)])).toEqual([]);
    };
    await check('html');
    await press(page, 'y', 'p');
    await check('html');
    for (const tab of ['message', 'log', 'invariants', 'causes']) {
      await openTab(page, tab);
      await check('.side');
    }
    await page.fill('.filter input', 'nothing is like this');
    await until(page, "document.querySelector('.empty') !== null");
    await check('.events');
    await page.fill('.filter input', '');
    await page.locator('.filter input').blur();
    await press(page, '?');
    await check('dialog.help');
  });

  test('the theme can be switched, and persists', async () => {
    const page = await open('bug.html');
    await press(page, 'o');
    expect(await page.getAttribute('html', 'data-theme')).toBe('dark');
    await page.reload();
    await page.waitForSelector('.status');
    expect(await page.getAttribute('html', 'data-theme')).toBe('dark');
  });

  test("displays a peer's strings without executing them", async () => {
    const page = await open('hostile.html');
    const dialogs: string[] = [];
    page.on('dialog', (dialog) => {
      dialogs.push(dialog.message());
      void dialog.dismiss();
    });
    for (const tab of ['state', 'message', 'log', 'invariants', 'causes']) {
      await openTab(page, tab);
    }
    await press(page, 'Home', 'j', 'j', ']', '[', 'c');
    await page.fill('.filter input', 'alert(1)');
    await until(page, "document.querySelector('#filter-result').textContent.includes(' of ')");
    expect(await page.locator('.row').count()).toBeGreaterThan(0);
    await page.locator('.row').first().click();
    await press(page);
    expect(await page.textContent('.status')).toContain(HOSTILE.slice(0, 30));
    expect(await page.innerHTML('#app')).not.toMatch(/[\0\u202e]/);
    expect(await page.locator('script').count()).toBe(3);
    expect(dialogs).toEqual([]);
  });

  test('displays a single-server cluster', async () => {
    const page = await open('one.html');
    await press(page, 'j', 'j', 'End');
    expect(await page.locator('.lane-head').count()).toBe(1);
    expect(await page.locator('.row.selected').count()).toBe(1);
  });

  test('reports a damaged payload', async () => {
    const recording = recordScenario('calm', 1, { maxEvents: 20, peers: 3 });
    const html = await runPage(recording, { commands: [] });
    writeFileSync(join(folder, 'broken.html'), html.replace(/(id="run">).{40}/, '$1'));
    const context = await browser.newContext();
    const page = await context.newPage();
    await page.goto(pathToFileURL(join(folder, 'broken.html')).href);
    await page.waitForSelector('#app.failed');
    expect(await page.textContent('#app')).toContain('This page cannot show its run');
    await context.close();
  });
});
