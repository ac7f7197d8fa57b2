/** A fixed script takes the place of an agent. It knows the path of a file, and reads the rest from the answers. */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { Client } from '@modelcontextprotocol/client';
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio';
import { fileOfBug, HIDDEN_MISTAKES, MARKS, recordingOfBug } from '../../../test/marked-bugs.ts';
import { MAIN } from '../../../test/program.ts';
import { joinBounded, MAX_BYTES } from './server.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { writeFiles } from '../../../test/write-files.ts';
import { sized } from '../../../test/tier.ts';
import { capitalise } from '../../output/format.ts';

const client = new Client({ name: 'script', version: '1' });
beforeAll(() =>
  client.connect(new StdioClientTransport({ command: process.execPath, args: [MAIN, 'mcp'] })),
);
afterAll(() => client.close());

async function call(name: string, args: Record<string, unknown> = {}): Promise<string> {
  const {
    content: [answer],
    isError,
  } = await client.callTool({ name, arguments: args });
  const text = answer?.type === 'text' ? answer.text : '';
  if (isError === true) throw new Error(text);
  return text;
}

/** The line of a file that an answer names. */
function sourceAt(place: string): string {
  const [file, line] = place.split(':');
  return readFileSync(file!, 'utf8').split('\n')[Number(line) - 1]!;
}

test('there are twelve tools, which need an open run', async () => {
  expect((await client.listTools()).tools).toHaveLength(12);
  await expect(call('servers')).rejects.toThrow('a call of open first');
});

/** Where a helper does nearly all the work of the handler, or the planted code takes its place. */
const OTHER_HANDLERS: Readonly<Record<string, string>> = {
  'request-below-snapshot-refused': 'rejection',
  'configuration-forgotten': 'initialState',
  'pre-vote-counted': 'onMessage',
  'read-at-follower': 'step',
};

/** The function of the built-in Raft that handles the marked event. */
function handlerFor(bug: string): string {
  const { name, arrived, asides } = recordingOfBug(bug).events[MARKS[bug]![2]]!;
  if (name === 'restart') return 'init';
  const asked = asides.find((each) => each.kind === 'ask')?.request.type;
  const input = arrived?.message.type ?? asked ?? (name === 'snapshot' ? 'snapshotTaken' : name);
  return `on${capitalise(input)}`;
}

// The last bug is in the service, which no step of a peer calls.
const BUGS = Object.keys(MARKS)
  .filter((name) => ![...HIDDEN_MISTAKES, 'answer-not-kept'].includes(name))
  .filter((_, i) => i % Math.ceil(16 / sized(1)) === 0);

test.each(BUGS)(
  '%s: three calls lead to the marked event, its handler and the planted code',
  async (name) => {
    const answers = [
      await call('open', { run: fileOfBug(name) }),
      await call('changes'),
      await call('code'),
    ];
    const [, event, handler, place] = /^#(\d+) .*\nhandler: (\S+) (\S+)/.exec(answers[2]!)!;
    expect([Number(event), handler]).toEqual([
      MARKS[name]![2],
      OTHER_HANDLERS[name] ?? handlerFor(name),
    ]);
    expect(sourceAt(place!)).toContain(handler);
    const sections = [...answers[2]!.matchAll(/(scenarios\/bugs\/\w+\.ts):(\d+)/g)].map(
      ([, file, line]) =>
        readFileSync(file!, 'utf8')
          .split('\n')
          .slice(0, Number(line))
          .findLast((each) => each.startsWith('// --- ')),
    );
    expect(sections).toContain(`// --- ${name} ---`);
    expect(Buffer.byteLength(answers.join(''))).toBeLessThan(20_000);
  },
);

test.each([
  ['goto', { to: 'violation' }, /=> +#10 /],
  ['events', { around: 1 }, /#3 .*\n=> +#4 [^\n]*$/],
  ['find', { predicate: 'elected' }, /^matches: 2\n#8 .*\n#10 /],
  ['servers', {}, /n2 C1 +candidate t1 vote n2/],
  ['print', { name: 'm0' }, /arrives in #4/],
  ['why', { field: 'n2.votedFor' }, /0 -> 2 in #2 /],
  ['code', { function: 'onRequestVote' }, /granted = true\n.*voter\.ts:\d+ if \(granted\)/],
  ['pending', {}, /^=> +0 +#4 +n2 receives m0 RequestVote/],
  ['what_if', { command: 'drop m0' }, /verdict pass: no violation of Election Safety/],
  ['blame', {}, /Blame +#2 /],
])('%s', async (tool, args, says) => {
  await call('open', { run: fileOfBug('double-vote') });
  expect(await call(tool, args)).toMatch(says);
});

test('calls that are sent together take effect in their order, even after one that fails', async () => {
  const folder = writeFiles(temporaryFolder(), { 'raft-sim.config.mjs': 'export default {};\n' });
  const own = new Client({ name: 'script', version: '1' });
  const program = { command: process.execPath, args: [MAIN, 'mcp'], cwd: folder };
  await own.connect(new StdioClientTransport(program));
  try {
    const open = (servers) => ({
      name: 'open',
      arguments: { run: 2, scenario: 'canary', servers },
    });
    await own.callTool(open(3));
    // The next call of `open` must now wait for the code to load.
    writeFiles(folder, { 'raft-sim.config.mjs': 'export default {}; // edited\n' });
    const calls = [
      open(5),
      { name: 'servers' },
      { name: 'print', arguments: { name: '?' } },
      open(3),
      { name: 'servers' },
    ];
    const answers = await Promise.all(
      calls.map((each) => own.callTool({ arguments: {}, ...each })),
    );
    expect(answers.map(({ isError }) => isError === true)).toEqual([
      false,
      false,
      true,
      false,
      false,
    ]);
    const listsFifth = ({ content }) => /^\s*n5 /m.test(content[0].text);
    expect([answers[1], answers[4]].map(listsFifth)).toEqual([true, false]);
  } finally {
    await own.close();
  }
});

test('a cancelled call that never ends does not block the later ones', async () => {
  const folder = writeFiles(temporaryFolder(), { 'raft-sim.config.mjs': 'export default {};\n' });
  const own = new Client({ name: 'script', version: '1' });
  const program = { command: process.execPath, args: [MAIN, 'mcp'], cwd: folder };
  await own.connect(new StdioClientTransport(program));
  try {
    const open = { name: 'open', arguments: { run: 2, scenario: 'canary' } };
    await own.callTool(open);
    writeFiles(folder, { 'raft-sim.config.mjs': 'await new Promise(() => {});\n' });
    await expect(own.callTool(open, { timeout: 1_000 })).rejects.toThrow(/timed out/i);
    writeFiles(folder, { 'raft-sim.config.mjs': 'export default {}; // repaired\n' });
    expect((await own.callTool(open)).isError).not.toBe(true);
  } finally {
    await own.close();
  }
});

test('no tool writes a file or loads code', async () => {
  await call('open', { run: 2, scenario: 'canary' });
  await expect(call('what_if', { command: ' save x.json' })).rejects.toThrow("found 'save'");
  await expect(call('open', { run: 2, peer: 'x.ts' })).rejects.toThrow('peer');
  await expect(call('open', { run: '--peer=x.ts' })).rejects.toThrow('cannot read a schedule file');
});

test('a long answer is truncated, with a note', () => {
  const text = joinBounded(Array.from({ length: 100 }, () => 'é'.repeat(9_000)));
  expect(Buffer.byteLength(text)).toBeLessThanOrEqual(MAX_BYTES);
  expect(text).toMatch(/\[95 more lines: ask for less\]$/);
});
