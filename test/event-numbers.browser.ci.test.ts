/** The number in a report selects the same event, with the same sentence, in every debugger. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { Editor } from '../cli/servers/dap/testing.ts';
import { runPage } from '../explorer/run-page.ts';
import { readSchedule } from '../project/files/read-schedule.ts';
import { locateEvents } from '../project/source/locate.ts';
import { buildCounterexample } from '../record/counterexample/counterexample.ts';
import { printReport } from '../record/counterexample/report.ts';
import { Recording } from '../record/recording.ts';
import { PLANTED_BUGS } from '../scenarios/bugs/index.ts';
import { describeInBrowser, launchBrowser } from './browser.ts';
import { run } from './command-line.ts';
import { JsDebugger, startDebuggee } from './js-debugger.ts';
import { MAIN } from './program.ts';
import { temporaryFolder } from './temporary-folder.ts';
import { leading } from './tier.ts';

const all = PLANTED_BUGS.map(({ name }) => {
  const path = `docs/bugs/${name}.json`;
  return { path, ...readSchedule(path) };
});
const stalls = all.filter(({ file }) => file.expect.kind === 'liveness').slice(0, 4);
const others = all.filter(({ file }, at) => file.expect.kind !== 'liveness' && at % 3 === 0);
const FAILURES = [others[0], ...stalls, ...others.slice(1, 16)];

async function inInspector(path, at) {
  const args = ['--inspect-port=0', MAIN, 'replay', path, '--inspect-at', at];
  const { url, child } = await startDebuggee(args, process.cwd());
  try {
    const tool = await JsDebugger.attach(url);
    return await tool.evaluate(await tool.stop(), 'event.sentence');
  } finally {
    child.kill('SIGKILL');
  }
}

async function inEditor(path, at) {
  const editor = new Editor([MAIN]);
  try {
    await editor.open({ run: path, at: Number(at) });
    return (await editor.frames())[0].name;
  } finally {
    await editor.close();
  }
}

function inStepper(path, at) {
  const options = { input: '', encoding: 'utf8' };
  const { stdout } = spawnSync(process.execPath, [MAIN, 'step', path, '--at', at], options);
  return /^=> +(.*)/m.exec(stdout)[1];
}

describeInBrowser('event numbers', () => {
  let browser;
  beforeAll(async () => void (browser = await launchBrowser()));
  afterAll(() => browser.close());

  async function open(recording) {
    const path = join(temporaryFolder(), 'run.html');
    writeFileSync(path, await runPage(recording));
    const page = await browser.newPage({ viewport: { width: 1400, height: 900 } });
    await page.goto(pathToFileURL(path).href);
    return page;
  }

  async function inPage(recording, at) {
    const page = await open(recording);
    await page.fill('input.place', `#${at}`);
    await page.keyboard.press('Enter');
    const sentence = await page.getAttribute(`#event-${at}.selected`, 'title');
    await page.close();
    return sentence;
  }

  test('the page of a stall has the facts of its report, and a row leads to its event', async () => {
    const [{ file, scenario }] = stalls;
    const counterexample = buildCounterexample(scenario.peer, file.schedule, {
      locate: locateEvents,
    });
    const report = printReport(counterexample, null, { columns: 300 }).join('\n');
    const page = await open(new Recording(scenario.peer, file.schedule));
    const shown = await page.textContent('.history');
    expect(shown).toContain(/Awaited +(.+)/.exec(report)[1]);
    expect(shown).toContain(/server +role.*\n.*/.exec(report)[0]);
    const { rows } = counterexample.diagnosis.history;
    for (const { text } of rows) expect(shown).toContain(text);
    for (const at of [0, rows.length - 1]) {
      await page.locator('.history li button').nth(at).click();
      await page.waitForSelector(`#event-${rows[at].event}.selected`);
    }
  });

  test.each(leading(FAILURES, 1, 1))(
    '$path',
    async ({ path, file: { schedule }, scenario: { peer } }) => {
      const counterexample = buildCounterexample(peer, schedule, { locate: locateEvents });
      const report = printReport(counterexample, null, { columns: 300 }).join('\n');
      const { out: trace } = await run('replay', path, '--trace');
      const inTrace = (at) => new RegExp(`^#${at} .*`, 'm').exec(trace)[0];
      const rows = [...report.matchAll(/#(\d+):? +(n\d) /g)];
      for (const [, at, server] of rows) expect(/n\d/.exec(inTrace(at))[0]).toBe(server);
      for (const [, at, input] of report.matchAll(/^ +#(\d+) {2}(n\d \w[^:(\n]*\w)/gm))
        expect(inTrace(at)).toContain(input);

      const [, at] = rows.find(([, event]) => event !== '0');
      const [input] = /n\d [^:]+/.exec(inTrace(at));
      const views = [
        inStepper(path, at),
        await inInspector(path, at),
        await inEditor(path, at),
        await inPage(new Recording(peer, schedule), at),
      ];
      expect(views.map((line) => /^#(\d+) .*?(n\d [^:]+)/.exec(line).slice(1))).toEqual(
        views.map(() => [at, input]),
      );
    },
  );
});
