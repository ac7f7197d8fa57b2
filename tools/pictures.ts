/**
 * Takes the manual's screenshots of the explorer: `npm run docs:pictures`. It needs Chromium; set
 * CHROMIUM if that is not /usr/bin/chromium.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { execFileSync } from 'node:child_process';
import { chromium } from 'playwright-core';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const RUN = ['1', '--scenario', 'bug-commit-to-end-of-log', '--servers', '3'];

/** Each screenshot's URL fragment and theme, and the button to click first. */
const PICTURES = [
  { name: 'explorer', hash: '', theme: 'light', click: null },
  { name: 'explorer-what-if', hash: '#tab=what-if', theme: 'dark', click: 'Drop' },
] as const;

const directory = mkdtempSync(join(tmpdir(), 'pictures-'));
try {
  const page = join(directory, 'run.html');
  const command = [join(ROOT, 'tools/build/run-cached.js'), 'explore', ...RUN, '-o', page];
  execFileSync(process.execPath, command, { cwd: ROOT });
  const browser = await chromium.launch({
    executablePath: process.env['CHROMIUM'] ?? '/usr/bin/chromium',
    args: ['--no-sandbox', '--disable-gpu', '--disable-background-networking'],
  });
  try {
    for (const { name, hash, theme, click } of PICTURES) {
      const tab = await browser.newPage({
        viewport: { width: 1_440, height: 790 },
        colorScheme: theme,
      });
      await tab.goto(pathToFileURL(page).href + hash);
      await tab.waitForSelector('.replay.verified');
      if (click !== null)
        await tab.getByRole('button', { name: click, exact: true }).first().click();
      await tab.waitForTimeout(1_500);
      const path = join(ROOT, 'docs/pictures', `${name}.png`);
      await tab.screenshot({ path });
      // The pictures ship in the package, and a palette makes them much smaller.
      execFileSync('pngquant', ['--force', '--ext', '.png', '--nofs', path]);
      await tab.close();
    }
  } finally {
    await browser.close();
  }
} finally {
  rmSync(directory, { recursive: true, force: true });
}
