/** What every page that is written here must be in a browser: whole on every screen, readable by everybody, and silent. */
import { pathToFileURL } from 'node:url';
import { expect } from '@jest/globals';
import type { AxeResults } from 'axe-core';
import axe from 'axe-core';
import type { Browser, Page } from 'playwright-core';
import { leading } from './tier.ts';

/** Screens: a telephone, a large window, a small one; each light and dark. The most different ones come first. */
const ALL = [
  [390, 'light'],
  [1400, 'dark'],
  [1000, 'light'],
  [390, 'dark'],
  [1400, 'light'],
  [1000, 'dark'],
] as const;
export const SCREENS = leading(ALL, 1, 1);

/** Opens the file at `path` and looks at it; `more` may look further. */
export async function expectReadable(
  browser: Browser,
  path: string,
  [width, colorScheme]: (typeof SCREENS)[number],
  more: (tab: Page) => Promise<void> = () => Promise.resolve(),
): Promise<void> {
  const context = await browser.newContext({ viewport: { width, height: 900 }, colorScheme });
  const tab = await context.newPage();
  const told: string[] = [];
  tab.on('request', (request) => told.push(request.url()));
  tab.on('console', (message) => told.push(message.text()));
  const address = pathToFileURL(path).href;
  await tab.goto(address);
  expect(told).toEqual([address]);
  expect(await tab.evaluate<number>('document.documentElement.scrollWidth')).toBe(width);
  await more(tab);
  await tab.evaluate(axe.source);
  const { violations } = await tab.evaluate<AxeResults>('axe.run()');
  expect(violations.map(({ id, nodes }) => [id, nodes.map(({ html }) => html)])).toEqual([]);
  await context.close();
}
