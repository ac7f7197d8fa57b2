/** The tutorial's class with its missing `await`, in real processes and under real clients. */
import { copyFileSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { once } from 'node:events';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { Client } from '@modelcontextprotocol/client';
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio';
import { Editor } from '../cli/servers/dap/testing.ts';
import { JsDebugger, startDebuggee, type Debuggee, type Frame } from './js-debugger.ts';
import { ended, MAIN, PACKAGE, runProgramAlone, startProgram } from './program.ts';
import { temporaryFolder } from './temporary-folder.ts';

const cwd = temporaryFolder();
const RAFT = join(cwd, 'raft.ts');
const SAVE = 'this.options.storage.saveVote(this.term, from)';
const PRINT = "console.log('granting', from);";
const CORRECT = readFileSync('examples/class/raft.ts', 'utf8');
const FAULTY = CORRECT.replace(`await ${SAVE}`, `${PRINT}\n    void ${SAVE}`);
const LINE = 'n2 logs: granting 1';

let report: string;
let run: string;

const count = (text: string, part: string): number => text.split(part).length - 1;
const lineOf = (text: string): number =>
  FAULTY.split('\n').findIndex((each) => each.includes(text)) + 1;

beforeAll(async () => {
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(PACKAGE, join(cwd, 'node_modules/raft-sim'));
  writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }');
  copyFileSync('examples/class/adapter.ts', join(cwd, 'adapter.ts'));
  for (const name of ['peer.ts', 'raft-sim.config.ts'])
    copyFileSync(join('cli/templates/class', name), join(cwd, name));
  writeFileSync(RAFT, FAULTY);
  report = (
    await runProgramAlone(['fuzz', '--seeds', '1..1', '--jobs', '1', '--verbose'], {
      cwd,
    })
  ).out;
  run = /failures\/\.shrunk\/\S+\.json/.exec(report)![0];
});

const started: Debuggee[] = [];
afterEach(() => {
  writeFileSync(RAFT, FAULTY);
  for (const { child } of started.splice(0)) child.kill('SIGKILL');
});

describe('printing', () => {
  test('a verbose campaign shows a line in its counterexample, and never as raw output', () => {
    expect([count(report, '\ngranting'), count(report, `> ${LINE}`)]).toEqual([0, 1]);
  });

  test('replay shows it once, with its event', async () => {
    const { out, err } = await runProgramAlone(['replay', run], { cwd });
    expect([count(out + err, 'logs: granting'), count(out, `#3 ${LINE}\n`)]).toEqual([1, 1]);
  });

  test('so does a trace', async () => {
    const { out } = await runProgramAlone(['replay', run, '--trace'], { cwd });
    expect(count(out, LINE)).toBe(1);
    expect(out).toMatch(new RegExp(`^#3 .*\n +!! ${LINE}$`, 'm'));
  });

  test('a pure peer prints once, even through a method that it has kept', async () => {
    const text = `import { raft } from 'raft-sim/raft';
      const { log } = console;
      export default { ...raft, step(config, state, input) {
        log('stepping');
        return raft.step(config, state, input);
      } };`;
    writeFileSync(join(cwd, 'pure.ts'), text);
    const options = ['--scenario', 'calm', '--peer', 'pure.ts'];
    const { out } = await runProgramAlone(['replay', '1', '--to', '0', ...options], { cwd });
    expect([count(out, 'stepping'), count(out, 'logs: stepping')]).toEqual([1, 1]);
    const fuzzed = await runProgramAlone(['fuzz', '--seeds', '1..2', '--jobs', '1', ...options], {
      cwd,
    });
    expect(fuzzed.out + fuzzed.err).not.toContain('stepping');
  });
});

/** Node prints this as soon as a debugger can attach. */
const LISTENING = /listening on (ws:\S+)\n/;

async function start(...args: readonly string[]): Promise<Debuggee> {
  const debuggee = await startDebuggee(args, cwd, LISTENING, {
    PATH: process.env['PATH'],
    TMPDIR: temporaryFolder(),
  });
  started.push(debuggee);
  return debuggee;
}

/**
 * Sets a breakpoint on the line that prints, as VS Code does: in a pause before the script runs.
 * Returns the result of `atStop` for each stop there.
 */
async function stopsAtPrint<T>(
  args: readonly string[],
  atStop: (tool: JsDebugger, frames: readonly Frame[]) => Promise<T>,
): Promise<T[]> {
  const tool = await JsDebugger.attach((await start(...args)).url);
  const results: T[] = [];
  await tool.stop();
  const instrumentation = 'beforeScriptWithSourceMapExecution';
  await tool.send('Debugger.setInstrumentationBreakpoint', { instrumentation });
  let lineNumber = -1;
  for (let frames = await tool.resume(); frames !== null; frames = await tool.resume()) {
    const { location } = frames[0]!;
    const url = tool.urlOf(frames);
    if (!url.endsWith('.realm')) continue;
    if (location.lineNumber === lineNumber) results.push(await atStop(tool, frames));
    if (lineNumber >= 0) continue;
    const { scriptSource } = await tool.send('Debugger.getScriptSource', location);
    lineNumber = String(scriptSource)
      .split('\n')
      .findIndex((each) => each.includes('"granting"'));
    await tool.send('Debugger.setBreakpointByUrl', { url, lineNumber });
  }
  return results;
}

const BREAK = '--inspect-brk=0';
const EXPRESSION = 'console.log(from), JSON.stringify([from, this.term, this.options.others])';
const evaluate = (tool: JsDebugger, frames: readonly Frame[]): Promise<unknown> =>
  tool.evaluate(frames, EXPRESSION);

describe('a JavaScript debugger', () => {
  test('stops once in replay, and can use JSON and console there', async () => {
    expect(await stopsAtPrint([BREAK, MAIN, 'replay', run], evaluate)).toEqual(['[1,1,[1]]']);
  });

  test('stops only in the stored failure of a property', async () => {
    symlinkSync(resolve('node_modules/fast-check'), join(cwd, 'node_modules/fast-check'));
    const text = `import * as fc from 'fast-check';
      import { createRaftPeer } from 'raft-sim';
      import { expectSafe, runs } from 'raft-sim/property';
      const peer = createRaftPeer({ mayVoteFor() { debugger; return true; } });
      for (globalThis.attempt of ['generated', 'stored'])
        await fc.assert(fc.property(runs(peer, { failures: 'own' }), expectSafe), { seed: 1 }).catch(({ cause }) => cause.message);`;
    writeFileSync(join(cwd, 'property.js'), text);
    const tool = await JsDebugger.attach((await start(BREAK, 'property.js')).url);
    await tool.stop();
    const stops = [];
    for (let frames = await tool.resume(); frames !== null; frames = await tool.resume())
      stops.push(await tool.evaluate(frames, 'attempt'));
    expect(stops).toEqual(['stored']);
  });

  test('names the top frame of an async method, and the run keeps its hash', async () => {
    const names = await stopsAtPrint(
      [BREAK, MAIN, 'replay', run],
      async (_, [top]) => top!.functionName,
    );
    expect(names).toEqual(['onRequestVote']);
    expect((await started[0]!.ended).out).toContain('reproduced: the same events');
  });

  test('stops once with --break-at-cause', async () => {
    const args = [BREAK, MAIN, 'replay', run, '--break-at-cause'];
    expect(await stopsAtPrint(args, evaluate)).toEqual(['[1,1,[1]]']);
  });

  const RUNNERS = {
    '@jest/globals': [
      BREAK,
      '--experimental-vm-modules',
      resolve('node_modules/jest/bin/jest.js'),
      '-i',
      '--config',
      '{"transform":{}}',
    ],
    vitest: [
      resolve('node_modules/vitest/vitest.mjs'),
      'run',
      '--globals',
      '--no-file-parallelism',
      BREAK,
    ],
  };

  for (const [name, args] of Object.entries(RUNNERS)) {
    test(`stops once in each kind of test, with ${name}`, async () => {
      const text = `import { hostRaft } from 'raft-sim/host';
        import { replayRegression } from 'raft-sim/regression';
        import { expectSafe, schedulesFrom, simulate } from 'raft-sim/property';
        const raft = await hostRaft({ name: 'my-raft', entry: 'adapter.ts', acknowledges: 'committed' });
        test('saved', () => expect(replayRegression('${run}', raft).outcome).toBe('pass'), 60_000);
        test('property', () => expectSafe(simulate(raft, schedulesFrom('failures/.shrunk')[0])), 60_000);`;
      writeFileSync(join(cwd, 'saved.test.js'), text);
      const stops = await stopsAtPrint([...args, 'saved.test.js'], evaluate);
      expect(stops).toEqual(['[1,1,[1]]', '[1,1,[1]]']);
    });
  }

  test('may attach as soon as the port is open', async () => {
    const { url } = await start(
      '--inspect-port=0',
      MAIN,
      'replay',
      '2',
      '--scenario',
      'canary',
      '--break-at-cause',
    );
    const tool = await JsDebugger.attach(url);
    expect(await tool.evaluate((await tool.stop())!, 'event.number')).toBe(184);
  });

  test('may stay on a line of the class for longer than the patience', async () => {
    writeFileSync(RAFT, FAULTY.replace(PRINT, 'debugger;'));
    const args = ['replay', run, '--break-at-cause', '--patience', '2s'];
    const debuggee = await start('--inspect-port=0', MAIN, ...args);
    const tool = await JsDebugger.attach(debuggee.url);
    await tool.stop();
    expect(tool.urlOf((await tool.resume())!)).toMatch(/\.realm$/);
    await sleep(6_000);
    expect(await tool.resume()).toBeNull();
    expect((await debuggee.ended).code).toBe(1);
  });

  test('suspends the watchdog if the inspector opens later', async () => {
    const text = `import { open } from 'node:inspector';
      import { raft } from 'raft-sim/raft';
      open(0);
      let waits = 1;
      export default { ...raft, step(config, state, input) {
        for (const cell = new Int32Array(new SharedArrayBuffer(4)); waits > 0; waits--)
          for (let i = 0; i < 600; i++) Atomics.wait(cell, 0, 0, 10);
        return raft.step(config, state, input);
      } };`;
    writeFileSync(join(cwd, 'slow.ts'), text);
    const args = ['replay', '1', '--scenario', 'calm', '--peer', 'slow.ts', '--patience', '2s'];
    expect((await ended(startProgram(args, { cwd }))).code).toBe(0);
  });
});

describe('an editor', () => {
  let editor: Editor;
  afterEach(async () => void (await editor.close()));

  async function after(command: string): Promise<string> {
    await editor.go(command);
    const { name, line } = (await editor.frames())[0]!;
    return `${name}:${line}`;
  }

  const output = (): string =>
    editor.messages
      .flatMap(({ event, body }) => (event === 'output' ? (body as { output: string }).output : []))
      .join('');

  test('steps through async methods, across an await, and notices an edit', async () => {
    editor = new Editor([MAIN]);
    await editor.open({ run, cwd, at: 0, name: 'x', type: 'raft-sim', __sessionId: '1' });
    const awaiting = lineOf('await this.observe(request.term)');
    await editor.setBreakpointsRequest({
      source: { path: RAFT },
      breakpoints: [{ line: awaiting }],
    });
    expect(await after('continue')).toBe(`handle:${awaiting}`);
    expect(await after('next')).toBe(`handle:${awaiting + 1}`);
    expect(await after('stepBack')).toBe(`handle:${awaiting}`);
    await editor.go('next');
    expect((await editor.frames(2))[1]!.name).toMatch(/^#3 /);
    await editor.go('next');
    expect(await after('stepIn')).toBe(`onRequestVote:${lineOf('async onRequestVote') + 1}`);
    expect(await editor.values(await editor.scope('Locals'))).toMatchObject({ from: '1' });
    for (let i = 0; i < 3; i++) await editor.go('next');
    expect(await after('next')).toBe(`onRequestVote:${lineOf(PRINT)}`);
    expect(await after('stepBack')).toBe(`onRequestVote:${lineOf(PRINT) - 1}`);
    expect(output()).not.toContain('Warning');
    writeFileSync(RAFT, CORRECT);
    await editor.go('continue');
    expect([count(output(), LINE), count(output(), 'before you changed raft.ts')]).toEqual([1, 1]);
  });

  test('takes servers, and rejects an unknown field', async () => {
    editor = new Editor([MAIN]);
    const launch = editor.send('launch', { run: 1, server: 3 });
    await expect(launch).rejects.toThrow(/found "server".*Did you mean .servers/);
    await editor.open({ run: 1, scenario: 'bug-commit-to-end-of-log', servers: 3 });
    expect((await editor.threadsRequest()).body.threads).toHaveLength(1 + 3);
  });

  test('shows the progress of a long move, and cancels it', async () => {
    editor = new Editor([MAIN]);
    writeFileSync(RAFT, CORRECT);
    await editor.open({ run: 1, scenario: 'chaos', cwd });
    const logpoint = { line: lineOf('await this.observe(request.term)'), logMessage: 'here' };
    await editor.setBreakpointsRequest({ source: { path: RAFT }, breakpoints: [logpoint] });
    const [shown, over] = [once(editor, 'progressStart'), once(editor, 'progressEnd')];
    const stopped = editor.go('continue');
    const [{ body }] = (await shown) as [{ body: { progressId: string; cancellable: boolean } }];
    await editor.send('cancel', { progressId: body.progressId });
    expect([body.cancellable, (await stopped).reason]).toEqual([true, 'pause']);
    await over;
  });
});

test('an agent is warned of changed code, and open loads it', async () => {
  const client = new Client({ name: 'script', version: '1' });
  await client.connect(
    new StdioClientTransport({ command: process.execPath, args: [MAIN, 'mcp'], cwd }),
  );
  const call = async (name: string, args: Record<string, unknown> = {}): Promise<string> =>
    JSON.stringify((await client.callTool({ name, arguments: args })).content);
  try {
    expect(await call('open', { run: 1, scenario: 'canary', servers: 3 })).toContain('3 servers');
    expect(await call('open', { run })).toContain('VIOLATION');
    writeFileSync(RAFT, `${CORRECT}(`);
    expect(await call('servers')).toContain('before you changed raft.ts');
    expect(await call('open', { run })).toContain('E_SYNTAX');
    writeFileSync(RAFT, CORRECT);
    const opened = await call('open', { run });
    expect(opened).toContain('the recorded violation is gone');
    expect(await call('servers')).not.toContain('Warning');
  } finally {
    await client.close();
  }
});

test('a compiler that cannot start is no syntax error', async () => {
  const env = { ESBUILD_BINARY_PATH: '/bin/false' };
  const { code, err } = await runProgramAlone(['replay', run], { cwd, env });
  expect([code, err]).toEqual([2, expect.stringContaining('E_USAGE: esbuild, which compiles')]);
});
