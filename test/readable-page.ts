/** Checks that a generated page fits the screen, is accessible, and makes no requests or logs. */
import { pathToFileURL } from 'node:url';
import { expect } from '@jest/globals';
import type { AxeResults } from 'axe-core';
import axe from 'axe-core';
import type { Browser, Page } from 'playwright-core';
import { leading } from './tier.ts';

/** A phone, a large window and a small one, in both themes. The most dissimilar come first. */
const ALL = [
  [390, 'light'],
  [1400, 'dark'],
  [1000, 'light'],
  [390, 'dark'],
  [1400, 'light'],
  [1000, 'dark'],
] as const;
export const SCREENS = leading(ALL, 1, 1);

/** Opens the file at `path` and checks it. `more` can add checks. */
export async function expectReadable(
  browser: Browser,
  path: string,
  [width, colorScheme]: (typeof SCREENS)[number],
  more: (tab: Page) => Promise<void> = () => Promise.resolve(),
): Promise<void> {
  const context = await browser.newContext({ viewport: { width, height: 900 }, colorScheme });
  const tab = await context.newPage();
  const activity: string[] = [];
  tab.on('request', (request) => activity.push(request.url()));
  tab.on('console', (message) => activity.push(message.text()));
  const address = pathToFileURL(path).href;
  await tab.goto(address);
  expect(activity).toEqual([address]);
  expect(await tab.evaluate<number>('document.documentElement.scrollWidth')).toBe(width);
  await more(tab);
  await tab.evaluate(axe.source);
  const { violations } = await tab.evaluate<AxeResults>('axe.run()');
  expect(violations.map(({ id, nodes }) => [id, nodes.map(({ html }) => html)])).toEqual([]);
  await context.close();
}
