/** What a failure's page shows on a laptop's screen before the user does anything. */
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import { describeInBrowser, launchBrowser } from '../test/browser.ts';
import { runInFolder } from '../test/command-in-folder.ts';
import { runProgramAlone } from '../test/program.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';

let browser: Browser;

/** Writes the page of a run, and opens it at 1440 by 900 pixels. */
async function explore(
  cwd: string,
  args: readonly string[],
  check: (page: Page) => Promise<void>,
): Promise<void> {
  // Only the sources give lines for a built-in Raft.
  const fromSources = args[0]!.startsWith(resolve('docs/bugs'));
  expect(
    await runProgramAlone(['explore', ...args, '-o', 'run.html'], { cwd, fromSources }),
  ).toMatchObject({
    code: 0,
  });
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  await page.goto(pathToFileURL(join(cwd, 'run.html')).href);
  await page.waitForSelector('.replay.verified');
  expect(await inView(page, '.row .pin')).toEqual(expect.arrayContaining(['A', 'B']));
  expect(await inView(page, '.history li')).toHaveLength(
    await page.evaluate<number>('window.__explorer.run.conflict.history.rows.length'),
  );
  expect(await inView(page, '.status')).toHaveLength(1);
  await page.setViewportSize({ width: 1440, height: 790 });
  expect((await inView(page, '.code li')).length).toBeGreaterThanOrEqual(20);
  await check(page);
  await page.close();
}

/** Returns the texts of the matching elements that are neither scrolled away nor covered. */
function inView(page: Page, selector: string): Promise<string[]> {
  return page.evaluate<string[]>(`[...document.querySelectorAll(${JSON.stringify(selector)})]
    .filter((each) => {
      const { x, y, height } = each.getBoundingClientRect();
      return each.contains(document.elementFromPoint(x + 5, y + height / 2));
    })
    .map((each) => each.innerText.replaceAll(/\\s+/g, ' ').trim())`);
}

const LINE = '.code [aria-current="true"]';

describeInBrowser('the first screen', () => {
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser?.close());

  test('of Figure 8 has the history, both facts, every log and highlighted code', async () => {
    await explore(
      temporaryFolder(),
      [resolve('docs/bugs/commit-by-counting.json')],
      async (page) => {
        const logs = ['index 1 2', 'n1 leader 1 3', 'n2 candidate 2', 'n3 follower 1'];
        expect(await inView(page, '.log-strip tr')).toEqual(logs);
        expect(await inView(page, LINE)).toEqual([expect.stringContaining('commitIndex = index')]);
        expect(await inView(page, '.code .hljs-keyword')).toContain('return');
        await page.click('#tab-state');
        await page.keyboard.press('y');
        await page.waitForSelector('.steps');
        expect(await inView(page, '.log-strip tr')).toEqual(logs);
      },
    );
  });

  test('of a stall has 20 lines of code, no empty logs, and the final states last', async () => {
    const cwd = temporaryFolder();
    cpSync('cli/templates/pure', cwd, { recursive: true });
    const file = join(cwd, 'raft.ts');
    writeFileSync(file, readFileSync(file, 'utf8').replace(/send\(.*'RequestVote',.*/, ''));
    const { out } = await runProgramAlone(
      ['fuzz', 'peer.ts', '--seeds', '1..5', '--servers', '3', '--jobs', '1'],
      { cwd },
    );
    expect(out).toMatch(/sends nothing .*campaign/);
    await runProgramAlone(['explore', '-o', 'run.html'], { cwd });
    const page = await browser.newPage({ viewport: { width: 1440, height: 790 } });
    await page.goto(pathToFileURL(join(cwd, 'run.html')).href);
    await page.waitForSelector('.code samp');
    expect((await inView(page, '.code li')).length).toBeGreaterThanOrEqual(20);
    expect(await page.textContent('.status')).toContain('election timer');
    expect(await page.textContent('.source h2')).toContain(' in campaign');
    expect(await page.isVisible('.log-strip')).toBe(false);
    expect(await page.textContent('.history li:last-child')).toMatch(/^In the end/);
  });

  test('of a lost write leads from each row of the history to its line', async () => {
    const cwd = temporaryFolder();
    cpSync('examples/class', cwd, { recursive: true });
    const remove = (file: string, code: RegExp): void =>
      writeFileSync(join(cwd, file), readFileSync(join(cwd, file), 'utf8').replace(code, ''));
    remove('wal.ts', /await this\.file!\.sync\(\);/);
    remove('wal-peer.ts', /disk(?:Errors|Damage): true,/g);
    const peer = ['--peer', 'wal-peer.ts'];
    const flags = '--servers 3 --seeds 1..20 --jobs 1'.split(' ');
    await runInFolder(['fuzz', ...peer, ...flags], { cwd });
    const shrunk = join(cwd, 'failures/.shrunk');
    await explore(cwd, [join(shrunk, readdirSync(shrunk)[0]!), ...peer], async (page) => {
      expect(await page.textContent('.headline h2')).toContain('Recovery Truth');
      expect(await page.textContent('.brief')).not.toContain('Suspect');
      expect(await inView(page, LINE)).toEqual([expect.stringContaining('appendFile')]);
      expect(await inView(page, '.log-strip b')).toHaveLength(
        await page.locator('.lane-head').count(),
      );
      const rows = await page.locator('.history code:not(:empty)').all();
      expect(rows.length).toBeGreaterThan(2);
      for (const row of rows) {
        const [place] = /\w+\.ts:\d+/.exec((await row.textContent())!)!;
        await row.click();
        expect(await page.textContent('.source h2 code')).toBe(place);
      }
    });
  });
});
