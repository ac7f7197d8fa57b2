/**
 * Launches Chromium for tests of pages. The tests are skipped, with a warning, if it is not
 * installed. Set EXPLORER_BROWSER to 1 or to the path of a Chromium to make them mandatory.
 */
import { existsSync } from 'node:fs';
import { describe } from '@jest/globals';
import { chromium, type Browser } from 'playwright-core';

/** The first has no user interface, and so costs the least. */
const CHROMIUM_PATHS = [
  'chromium-headless-shell',
  'chromium',
  'chromium-browser',
  'google-chrome',
].map((name) => `/usr/bin/${name}`);
const wanted = process.env['EXPLORER_BROWSER'] ?? '';
const executable = wanted.includes('/') ? wanted : CHROMIUM_PATHS.find((path) => existsSync(path));

/** Like `describe`, but skips the tests if there is no browser. */
export function describeInBrowser(what: string, tests: () => void): void {
  const isMissing = executable === undefined && wanted === '';
  if (isMissing) console.warn(`no Chromium found: the tests of ${what} in a browser are skipped`);
  (isMissing ? describe.skip : describe)(`${what} in a browser`, tests);
}

export function launchBrowser(): Promise<Browser> {
  return chromium.launch({
    ...(executable === undefined ? {} : { executablePath: executable }),
    args: [
      '--no-sandbox',
      '--disable-gpu',
      '--disable-quic',
      '--no-first-run',
      '--disable-background-networking',
      '--disable-component-update',
      '--disable-sync',
    ],
  });
}
