/** The campaign pages in a real browser. The trends page has a separate test. */
import { join } from 'node:path';
import { afterAll, beforeAll, test } from '@jest/globals';
import type { Browser } from 'playwright-core';
import { describeInBrowser, launchBrowser } from '../../test/browser.ts';
import { run } from '../../test/command-line.ts';
import { expectReadable, SCREENS } from '../../test/readable-page.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';

describeInBrowser('the pages of campaigns', () => {
  let browser: Browser;
  let folder: string;

  beforeAll(async () => {
    folder = temporaryFolder();
    const fuzz = ['fuzz', '--scenario', 'canary', '--seeds', '1..60'];
    await run(...fuzz, '--failures', join(folder, 'failures'), '--report', join(folder, 'report'));
    await run('coverage', '--seeds', '1..20', '--html', join(folder, 'coverage.html'));
    browser = await launchBrowser();
  });

  afterAll(async () => {
    await browser?.close();
  });

  test.each(SCREENS)('of failures, %d pixels wide, %s', async (...screen) => {
    await expectReadable(browser, join(folder, 'report', 'index.html'), screen);
  });

  test.each(SCREENS)('of coverage, %d pixels wide, %s', async (...screen) => {
    await expectReadable(browser, join(folder, 'coverage.html'), screen);
  });
});
