/** Checks in a real browser that the history page fits every screen and is accessible. */
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Browser } from 'playwright-core';
import { describeInBrowser, launchBrowser } from '../../../test/browser.ts';
import { run } from '../../../test/command-line.ts';
import { expectReadable, SCREENS } from '../../../test/readable-page.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';

describeInBrowser('the picture of a history', () => {
  let browser: Browser;
  const page = join(temporaryFolder(), 'history.html');

  beforeAll(async () => {
    await run('check-history', resolve('examples/histories/stale-read.edn'), '--html', page);
    browser = await launchBrowser();
  });

  afterAll(async () => {
    await browser?.close();
  });

  test.each(SCREENS)('%d pixels wide, %s', async (...screen) => {
    await expectReadable(browser, page, screen, async (tab) => {
      expect(await tab.locator('svg rect').count()).toBe(3);
    });
  });
});
