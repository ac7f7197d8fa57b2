/** Runs branches in pages that the built program wrote, and compares them with the stepper's. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { spawnSync } from 'node:child_process';
import { join, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals';
import type { AxeResults } from 'axe-core';
import axe from 'axe-core';
import type { Browser, Page } from 'playwright-core';
import { saveRun } from '../project/files/save-run.ts';
import { Recording } from '../record/recording.ts';
import { neverElects, STALL } from '../test/branches/peers.ts';
import { describeInBrowser, launchBrowser } from '../test/browser.ts';
import { MAIN } from '../test/program.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';
import { leading } from '../test/tier.ts';

const folder = temporaryFolder();
let browser: Browser;
let page: Page;
/** Requests, errors, and anything that the content security policy blocked. */
const wrong: string[] = [];

function program(args: readonly string[], input = ''): string {
  const { stdout, stderr } = spawnSync(process.execPath, [MAIN, ...args], {
    cwd: folder,
    input,
    encoding: 'utf8',
    env: process.env,
  });
  expect(stderr).not.toContain('E_');
  return stdout;
}

const read = (name: string): string => readFileSync(join(folder, name), 'utf8');

function engineOfPage(): string {
  const [, encoded] = /id="engine">([^<]*)/.exec(read('page.html'))!;
  return gunzipSync(Buffer.from(encoded!, 'base64')).toString();
}

/** Returns the replay status that the page shows. */
async function open(name: string, hash = ''): Promise<string | null> {
  await page.goto('about:blank');
  await page.goto(pathToFileURL(join(folder, name)).href + hash);
  return page.textContent('.replay:not(.checking)');
}

function explore(target: readonly string[], hash = '#tab=what-if'): Promise<string | null> {
  program(['explore', ...target, '-o', 'page.html']);
  return open('page.html', hash);
}

/** Presses the first button of that name, and waits for the branch. */
async function depart(name: string): Promise<void> {
  const next = Math.max(1, await page.locator('.branches [aria-pressed]').count());
  await page.getByRole('button', { name, exact: true }).first().click();
  await page.waitForSelector(`.branches [aria-pressed=true]:has-text("Branch ${next}")`);
}

async function saved(): Promise<string> {
  const [download] = await Promise.all([page.waitForEvent('download'), page.click('.save')]);
  return readFileSync(await download.path(), 'utf8');
}

/** The file that the stepper saves after each of these lists of commands, without the facts that a page omits. */
function stepped(target: readonly string[], ...branches: readonly string[]): string[] {
  program(
    ['step', ...target],
    branches.map((commands, i) => `br 0\n${commands}\nsave ${i}.json\n`).join(''),
  );
  return branches.map((_, i) => read(`${i}.json`).replaceAll(/,"facts":.*(?=\},?$)/gm, ''));
}

const CONFIG = `
import { writeFileSync } from 'node:fs';
import { breach, defineConfig, invariant, keyValue, raft } from 'raft-sim';
import { Cluster } from 'raft-sim/testing';

Object.assign(globalThis, { Cluster });
export default defineConfig({
  peer: { ...raft, name: 'mine', service: { ...keyValue, request: () => ({ f: 'write', key: 'x', value: 'mine' }) } },
  invariants: [
    invariant({
      name: 'No Poison', kind: 'local', statement: 'Nobody proposes poison.', source: 'us',
      breaches: { poison: breach({ words: () => 'It was poison.' }) },
      onStep(_world, _node, _before, { log }) {
        const command = log.entryAt(log.lastIndex)?.command;
        if (command === 'node') writeFileSync('never', '');
        return command === 'poison' ? { code: 'poison', facts: {} } : null;
      },
    }),
  ],
});`;

const NEVER_ELECTS = `
import { raft } from 'raft-sim';
export default {
  ...raft,
  name: 'never-elects',
  step: (config, state, input) =>
    input.type === 'message' ? { state, effects: [] } : raft.step(config, state, input),
};`;

const CALM = ['1', '--scenario', 'calm', '--servers', '1'];

describeInBrowser('what if', () => {
  beforeAll(async () => {
    browser = await launchBrowser();
    page = await browser.newPage({ viewport: { width: 1400, height: 900 } });
    page.on(
      'request',
      (request) => /^(file|blob):/.test(request.url()) || wrong.push(request.url()),
    );
    page.on('pageerror', ({ message }) => wrong.push(message));
    page.on('console', (message) => wrong.push(message.text()));
  });

  afterAll(() => browser?.close());

  afterEach(() => {
    if (wrong.length > 0) throw new Error(wrong.splice(0).join('\n'));
  });

  test('each branch gives the same file as the stepper, byte for byte', async () => {
    const target = ['2', '--scenario', 'canary'];
    expect(await explore(target)).toBe('✓ replay verified');
    expect(read('page.html')).not.toContain('wasm-unsafe-eval');
    const turns = {
      Drop: 'drop 0',
      Duplicate: 'dup 0',
      Delay: 'delay 0',
      Now: 'pick 1',
      Propose: 'propose n4',
      Crash: 'crash n4',
    };
    const files = [];
    for (const name of Object.keys(turns)) {
      await page.keyboard.press('u');
      await depart(name);
      files.push(await saved());
    }
    await page.getByRole('button', { name: 'After it' }).click();
    await depart('Restart');
    files.push(await saved());
    const commands = [...Object.values(turns), 'crash n4\nrestart n4'];
    expect(files).toEqual(stepped(target, ...commands.map((each) => `g 184\n${each}`)));

    // The link recreates a nested branch.
    await page.waitForURL(/restart/);
    await open('page.html', new URL(page.url()).hash);
    await page.waitForSelector('.pair.first:has-text("starts")');
    expect(await saved()).toBe(files.at(-1));
    expect(await page.textContent('.headline')).toContain('Vote OnceStill violated');
    await page.evaluate(axe.source);
    expect((await page.evaluate<AxeResults>('axe.run()')).violations).toEqual([]);
  });

  test('a cluster can be reconfigured', async () => {
    const target = [resolve('docs/bugs/overlapping-changes.json')];
    await explore(target, '#event=7&sel=n1&tab=what-if');
    await page.getByText('to change the cluster').click();
    for (const part of await page.getByLabel('Membership of').all())
      await part.selectOption('outside');
    await page.getByLabel('Membership of n1').selectOption('voter');
    await page.getByLabel('Membership of n2').selectOption('learner');
    await depart('Reconfigure');
    expect([await saved()]).toEqual(stepped(target, 'g 7\nask n1 reconfigure n1 n2'));
  });

  test("the user's peer runs, the user's invariants are checked, and a call into Node is not a violation", async () => {
    writeFileSync(join(folder, 'mine.ts'), CONFIG);
    await explore([...CALM, '--config', 'mine.ts'], '#event=59&sel=n1&tab=what-if');
    const script = engineOfPage();
    const paths = [folder, resolve('.'), relative(folder, '.')];
    expect(paths.filter((path) => script.includes(path))).toEqual([]);
    await page.getByLabel('Command').fill('poison');
    await depart('Propose');
    expect(await page.textContent('.headline')).toContain('No PoisonNow violated: It was poison.');
    await page.getByLabel('Command').fill('node');
    await page.getByRole('button', { name: 'Propose', exact: true }).click();
    expect(await page.textContent('.problem')).toContain('it uses node:fs');
  });

  test('each branch of a stall is a stall, and Back returns to the previous selection', async () => {
    writeFileSync(join(folder, 'deaf.mjs'), NEVER_ELECTS);
    saveRun(neverElects, STALL, join(folder, 'stall.json'));
    const { events } = new Recording(neverElects, STALL);
    const at = events.findIndex(({ name }) => name === 'deliver');
    await explore(['stall.json', '--peer', 'deaf.mjs'], `#event=${at}&sel=n1&tab=what-if`);
    for (const name of ['Drop', 'Delay', 'Duplicate', 'Crash', 'Propose']) {
      await depart(name);
      expect(await page.textContent('.headline')).toContain('Liveness After HealStill violated');
      await page.waitForURL(/br=/);
      await page.goBack();
      await page.waitForSelector('.branches [aria-pressed=true]:has-text("Original run")');
      expect(await page.inputValue('.place')).toBe(`#${at}`);
    }
    expect(await page.locator('.branches .good').count()).toBe(0);
    await page.getByLabel('Next event').click();
    await page.waitForURL(new RegExp(`event=${at + 1}`));
    await page.goBack();
    await page.waitForFunction((text) => document.querySelector('.place').value === text, `#${at}`);
  });

  test('a run that was cut has no verdict until its faults stop', async () => {
    const target = [resolve('docs/bugs/double-vote.json')];
    program(['step', ...target], 'g 2\ncut\nsave cut.json\n');
    await explore(['cut.json'], '#event=1&sel=n1&tab=what-if');
    expect(await page.textContent('.headline')).toContain('No verdict');
    await depart('Crash');
    expect(await page.textContent('.headline')).toContain('the run was cut by hand');
    expect(await page.locator('.brief .good').count()).toBe(0);
    await page.getByRole('group', { name: 'the faults stop' }).getByRole('button').click();
    await page.waitForSelector('.headline .good');
  });

  test('a peer in WebAssembly branches, in the pages of a campaign', async () => {
    const peer = ['--peer', `${resolve('examples/wasm/peer.ts')}#votesTwice`];
    program([
      'fuzz',
      '--seeds',
      '1..8',
      '--servers',
      '3',
      '--jobs',
      '1',
      '--report',
      'pages',
      ...peer,
    ]);
    const name = join(
      'pages',
      readdirSync(join(folder, 'pages')).find((each) => each.endsWith('shrunk.html'))!,
    );
    expect(await open(name, '#event=1&sel=n1&tab=what-if')).toBe('✓ replay verified');
    await depart('Crash');
    expect([await saved()]).toEqual(
      stepped([name.replace(/html$/, 'json'), ...peer], 'g 1\ncrash n1'),
    );
  });

  test.each(leading(['test/guests/glue.ts', 'examples/class/adapter.ts'], 1, 1))(
    'the class of %s branches as in the stepper',
    async (adapter) => {
      const entry = join(folder, 'adapter.js');
      writeFileSync(entry, `export { default } from ${JSON.stringify(resolve(adapter))};`);
      writeFileSync(
        join(folder, 'class.ts'),
        `import { hostRaft } from 'raft-sim/host';
         export default await hostRaft({ entry: new URL('./adapter.js', import.meta.url) });`,
      );
      const target = ['3', '--servers', '3', '--peer', 'class.ts'];
      expect(await explore(target, '#event=29&sel=n1&tab=what-if')).toBe('✓ replay verified');
      expect(engineOfPage()).not.toContain(resolve('.'));
      await depart('Crash');
      expect([await saved()]).toEqual(stepped(target, 'g 29\ncrash n1'));
    },
  );

  test.each([
    [
      'replay diverged: showing the recording',
      'was recorded',
      `import { raft } from 'raft-sim';
       export default typeof process === 'object' ? raft : { ...raft, step: (_, state) => ({ state, effects: [] }) };`,
    ],
    [
      'recording only',
      'cannot isolate',
      `import { hostRaft } from 'raft-sim/host';
       export default await hostRaft({ entry: new URL('./patching.js', import.meta.url) });`,
    ],
    [
      'recording only',
      'needs another program',
      `import { raft } from 'raft-sim';
       import { processPeer } from 'raft-sim/host';
       export default typeof processPeer === 'function' ? raft : null;`,
    ],
  ])('%s', async (badge, why, code) => {
    writeFileSync(join(folder, 'other.ts'), code);
    writeFileSync(
      join(folder, 'patching.js'),
      `Array.prototype.last = () => 0;
       export { default } from ${JSON.stringify(resolve('test/guests/glue.ts'))};`,
    );
    expect(await explore([...CALM, '--peer', 'other.ts'])).toBe(badge);
    expect(await page.textContent('#details')).toContain(why);
    expect(await page.locator('#details button').count()).toBe(0);
    expect(await page.locator('.row').count()).toBeGreaterThan(5);
  });
});
