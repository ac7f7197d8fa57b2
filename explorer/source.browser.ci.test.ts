/** The code of every event on the page, and the panes and keys around it. @isolated */
// oxlint-disable-next-line import/no-unassigned-import -- it restores the source tracer
import '../test/with-tracing.ts';
import { readSchedule } from '../project/files/read-schedule.ts';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals';
import { ASYNC_CLASS, drawSeed, hostEdited } from '../host/class/testing.ts';
import { Recording } from '../record/recording.ts';
import { withMembers } from '../lib/with-members.ts';
import { simulate } from '../sim/simulate.ts';
import { describeInBrowser, launchBrowser } from '../test/browser.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';
import { leading } from '../test/tier.ts';
import { runPage } from './run-page.ts';

const BUGS = `configuration-forgotten commit-by-counting commit-to-end-of-log double-vote early-ack
  forgotten-vote lease-without-margin match-goes-back overlapping-changes pre-vote-counted
  snapshot-drops-suffix stale-snapshot-installed truncates-always unconfirmed-read upper-median wiped-disk
  identical-timeouts term-not-saved`.split(/\s+/);

const folder = temporaryFolder();
let browser, page;

async function open(recording) {
  const html = await runPage(recording, { code: {} });
  expect(Buffer.byteLength(html)).toBeLessThan(2e6);
  writeFileSync(join(folder, 'run.html'), html);
  page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  await page.goto(pathToFileURL(join(folder, 'run.html')).href);
  await page.waitForFunction('window.__explorer');
  await page.click('#tab-source');
}

/** Returns the events in which the simulator calls the peer. */
function eventsWithSteps({ peer, schedule, events }) {
  let steps = 0;
  const counted =
    (name) =>
    (...args) => (steps++, peer[name](...args));
  const counting = withMembers(peer, { init: counted('init'), step: counted('step') });
  const simulation = simulate({ peer: counting, ...schedule, strict: false });
  return [...events.keys()].filter((event) => {
    steps = 0;
    simulation.runTo(event + 1);
    return steps > 0;
  });
}

/** Steps through the `count` first events, or the last, and returns those that show an executed line. */
async function eventsWithCode(count, isFromEnd = false) {
  await page.keyboard.press(isFromEnd ? 'End' : 'Home');
  const found = await page.evaluate(
    async ([steps, isBackwards]) => {
      // The layout of thousands of events would take minutes.
      document.querySelector('.details').style.display = 'none';
      const key = isBackwards ? 'ArrowLeft' : 'ArrowRight';
      const shown = [];
      // The events are counted here, because `__explorer.view` follows only after the next frame.
      for (let step = 0; step <= steps; step++) {
        const at = isBackwards ? __explorer.run.length - step : step;
        if (document.querySelector('.code .ran')) shown.push(at - 1);
        dispatchEvent(new KeyboardEvent('keydown', { key }));
        await Promise.resolve();
      }
      return shown;
    },
    [count, isFromEnd],
  );
  return found.filter((event) => event >= 0).toSorted((a, b) => a - b);
}

const text = (selector) => page.innerText(selector);
const box = (selector) => page.locator(selector).boundingBox();

describeInBrowser('the Source panel', () => {
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterEach(() => page?.close());
  afterAll(() => browser?.close());

  test.each(leading(BUGS, 1, 1))(
    'has the code of every event of %s in which the peer ran',
    async (bug) => {
      const { file, scenario } = readSchedule(`docs/bugs/${bug}.json`);
      const recording = new Recording(scenario.peer, file.schedule);
      expect(recording.violation).not.toBeNull();
      await open(recording);
      expect(await eventsWithCode(recording.length)).toEqual(eventsWithSteps(recording));
    },
  );

  test('has the first and the last events of a stall whose code is too large', async () => {
    const { file, scenario } = readSchedule('docs/bugs/vote-kept-in-new-term.json');
    const recording = new Recording(scenario.peer, file.schedule);
    await open(recording);
    const isNearAnEnd = (event) => event < 500 || event >= recording.length - 500;
    const shown = [...(await eventsWithCode(700)), ...(await eventsWithCode(700, true))];
    expect(shown.filter(isNearAnEnd)).toEqual(eventsWithSteps(recording).filter(isNearAnEnd));
    expect(shown.length).toBeLessThan(1_100);
  });

  test('of a class shows values and the events of a line, in panes that can be resized', async () => {
    const { peer, schedule } = drawSeed(await hostEdited(folder, ASYNC_CLASS), 1, 'chaos');
    const limits = { ...schedule.config.limits, maxEvents: 600 };
    await open(new Recording(peer, { ...schedule, config: { ...schedule.config, limits } }));
    expect(await text('.coverage')).toContain('the code of #0 to #499.');
    await page.click('.calls button:text-matches("^awaitLeader")');
    const leads = `.code li:has-text("this.role = 'leader';")`;
    await page.click(leads);
    await page.click('.line-events .link');
    expect(await text('.status')).toContain('becomes leader');
    expect(await text(`${leads}[aria-current=true] samp`)).toBe('this.role = "leader"');
    expect(await text('.calls')).toContain('ask (resumed)');
    expect(await text('.changed')).toMatch(/role\s+candidate → leader/);
    await page.click('.code li:has-text("async onInstallSnapshot")');
    expect(await text('.line-events')).toContain('never ran in the recorded events');
    expect(await page.$eval('.code', (code) => code.scrollWidth - code.clientWidth)).toBe(0);
    await page.keyboard.press('ArrowLeft');
    expect(await text('.status')).not.toContain('becomes leader');

    for (const [pane, side, dx, dy] of [
      ['.side', 'width', 40, 0],
      ['.events', 'width', -40, 0],
      ['.evidence', 'height', 0, -40],
    ]) {
      const before = (await box(pane))[side];
      const { x, y, width, height } = await box(`${pane} > .splitter`);
      await page.hover(`${pane} > .splitter`);
      await page.mouse.down();
      await page.mouse.move(x + width / 2 + dx, y + height / 2 + dy);
      await page.mouse.up();
      expect((await box(pane))[side]).toBeCloseTo(before - 40, -1);
      await page.dblclick(`${pane} > .splitter`);
      expect((await box(pane))[side]).toBe(before);
    }
  });
});
