/** Checks in a real browser that the trends page fits every screen and is accessible. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Browser } from 'playwright-core';
import { writeFakeResult } from '../../../campaign/history/testing.ts';
import { describeInBrowser, launchBrowser } from '../../../test/browser.ts';
import { run } from '../../../test/command-line.ts';
import { expectReadable, SCREENS } from '../../../test/readable-page.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';

describeInBrowser('the page of trends', () => {
  let browser: Browser;
  let page: string;

  beforeAll(async () => {
    const folder = temporaryFolder();
    const runs = 1_000_000;
    for (let day = 0; day < 100; day++) {
      const date = new Date(Date.UTC(2026, 0, 1 + day)).toISOString().slice(0, 10);
      const [commit, first] = [`${Math.floor(day / 5)}`.padStart(8, 'a'), (day % 5) * runs + 1];
      const failures = [12, 13, 60, 99].includes(day)
        ? { 'Vote Once': first, [`Rule ${day}`]: first + 900_000 }
        : {};
      writeFakeResult(folder, { date, first, runs, commit, failures, missing: ['tail-lost'] });
    }
    page = join(folder, 'trends.html');
    await run('trends', folder, '--html', page);
    browser = await launchBrowser();
  });

  afterAll(async () => {
    await browser?.close();
  });

  test.each(SCREENS)('%d pixels wide, %s', async (...screen) => {
    await expectReadable(browser, page, screen, async (tab) => {
      const bars = await tab.locator('svg').first().locator('rect').count();
      expect(bars).toBe(90);
    });
  });
});
