/**
 * Measures the explorer page: generation time and size, and in Chromium the time until it responds
 * to keys, the time per step, the heap size and the time to create a branch.
 *
 * Needs Chromium. Set CHROMIUM to its path if that is not /usr/bin/chromium.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromium, type Browser, type CDPSession } from 'playwright-core';
import { Recording } from '../record/recording.ts';
import { runPage } from '../explorer/run-page.ts';
import { ownRaft } from '../scenarios/subject.ts';
import { Session } from '../debugger/session.ts';
import { chaosSchedule } from './debugger.ts';

const LENGTHS = [1_000, 10_000, 100_000, 500_000];
const STEPS = 50;
const ROUNDS = 3;

interface Opened {
  readonly openMs: number;
  readonly verifiedMs: number;
  readonly stepMs: number;
  readonly heapMib: number;
}

async function metrics(session: CDPSession): Promise<ReadonlyMap<string, number>> {
  const { metrics: all } = await session.send('Performance.getMetrics');
  return new Map(all.map(({ name, value }) => [name, value]));
}

async function open(browser: Browser, path: string): Promise<Opened> {
  const page = await browser.newPage({ viewport: { width: 1_400, height: 900 } });
  try {
    await page.goto(pathToFileURL(path).href);
    await page.waitForSelector('.row', { timeout: 60_000 });
    // The page's clock starts at the navigation.
    const openMs = await page.evaluate('performance.now()');
    await page.waitForSelector('.replay.verified', { timeout: 120_000 });
    const verifiedMs = await page.evaluate<number>('performance.now()');
    const session = await page.context().newCDPSession(page);
    await session.send('Performance.enable');
    const before = await metrics(session);
    for (let i = 0; i < STEPS; i++) await page.keyboard.press('j');
    const after = await metrics(session);
    const taskMs = (after.get('TaskDuration')! - before.get('TaskDuration')!) * 1e3;
    return {
      openMs: Number(openMs),
      verifiedMs,
      stepMs: taskMs / STEPS,
      heapMib: after.get('JSHeapUsedSize')! / 1_048_576,
    };
  } finally {
    await page.close();
  }
}

/** Chosen so that the branch has just over 6,000 events. */
const PARENT_EVENTS = 6_250;
const FORK = PARENT_EVENTS - 200;
/** Pauses before the click. The engine warms up meanwhile, so an immediate click has to wait. */
const PAUSES_MS = [3_000, 3_000, 3_000, 0];

/** A page script that times from the click on "Crash" to the frame after the branch is shown. */
const TIME_A_CRASH = `new Promise((done) => {
  const start = performance.now();
  [...document.querySelectorAll('#details button')].find((each) => each.textContent === 'Crash').click();
  const look = () => requestAnimationFrame(document.querySelector('.comparison') ? () => done(performance.now() - start) : look);
  look();
})`;

/**
 * Times the first branch of a fresh page, which is the slowest. Throws Error if its hash differs
 * from that of the same branch in the stepper.
 */
async function branchCost(browser: Browser, path: string): Promise<void> {
  const session = new Session(ownRaft, chaosSchedule(PARENT_EVENTS));
  writeFileSync(path, await runPage(session.recording, { code: {} }));
  session.seek(FORK);
  const { node } = session.recording.events.slice(FORK).find(({ name }) => name === 'timer')!;
  const { length, result } = session.inject({ kind: 'crash', node }).recording;
  const times: string[] = [];
  for (const pauseMs of PAUSES_MS) {
    const page = await browser.newPage({ viewport: { width: 1_400, height: 900 } });
    await page.goto(`${pathToFileURL(path).href}#event=${FORK}&sel=n${node}&tab=what-if`);
    await page.waitForSelector('.pending');
    const readyMs = await page.evaluate<number>('performance.now()');
    await page.waitForTimeout(pauseMs);
    const branchMs = await page.evaluate<number>(TIME_A_CRASH);
    times.push(
      `${branchMs.toFixed(0)} ms (offered ${readyMs.toFixed(0)} ms after loading began, clicked ${pauseMs} ms later)`,
    );
    const hash = await page.textContent('.fact code');
    if (hash !== result.hash.slice(0, 8))
      throw new Error(`the page has ${hash}, the stepper ${result.hash}`);
    await page.close();
  }
  console.log(`\nA branch of ${length} events, with the stepper's hash:\n${times.join('\n')}`);
}

/** Prints the best of a few rounds for each run length. */
export async function explorerCost(): Promise<void> {
  console.log(
    '| events | make, ms | page, MB | open, ms | verified, ms | step, ms of the main thread | heap, MiB |\n' +
      '| --- | --- | --- | --- | --- | --- | --- |',
  );
  const directory = mkdtempSync(join(tmpdir(), 'explorer-bench-'));
  const browser = await chromium.launch({
    executablePath: process.env['CHROMIUM'] ?? '/usr/bin/chromium',
    args: ['--no-sandbox', '--disable-gpu', '--disable-background-networking'],
  });
  try {
    for (const events of LENGTHS) {
      const recording = new Recording(ownRaft, chaosSchedule(events));
      const start = performance.now();
      const html = await runPage(recording, { code: {} });
      const makeMs = performance.now() - start;
      const path = join(directory, 'run.html');
      writeFileSync(path, html);
      const rounds: Opened[] = [];
      for (let round = 0; round < ROUNDS; round++) rounds.push(await open(browser, path));
      const best = (read: (each: Opened) => number): number => Math.min(...rounds.map(read));
      console.log(
        `| ${events} | ${makeMs.toFixed(0)} | ${(Buffer.byteLength(html) / 1e6).toFixed(2)} | ` +
          `${best((each) => each.openMs).toFixed(0)} | ${best((each) => each.verifiedMs).toFixed(0)} | ` +
          `${best((each) => each.stepMs).toFixed(1)} | ` +
          `${best((each) => each.heapMib).toFixed(0)} |`,
      );
    }
    await branchCost(browser, join(directory, 'branch.html'));
  } finally {
    await browser.close();
    rmSync(directory, { recursive: true, force: true });
  }
}
