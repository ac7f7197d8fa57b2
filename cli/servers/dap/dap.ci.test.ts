import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { fileOfBug } from '../../../test/marked-bugs.ts';
import { NOISY_PEER } from '../../../test/noisy-peer.ts';
import { MAIN, runProgramAlone } from '../../../test/program.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { Editor } from './testing.ts';

/** n4 votes for itself in #167, and for n1 in #184; the vote leaves in #186. */
const CANARY = { run: 2, scenario: 'canary' };
const source = { sourceReference: 1 };

let editor: Editor;
beforeEach(() => void (editor = new Editor([MAIN])));
afterEach(async () => {
  const code = await editor.close();
  if (code !== 0) throw new Error(`the adapter ended with ${String(code)}`);
});

/** The position after a move. */
async function at(command: string, args: object = {}): Promise<number> {
  await editor.go(command, args);
  return (await editor.frames())[0]!.line - 1;
}

/** The function and the text of the line after a move. */
async function lineAfter(command: string): Promise<string> {
  await editor.go(command);
  const { name, source: file, line } = (await editor.frames())[0]!;
  return `${name}: ${readFileSync(file!.path!, 'utf8').split('\n')[line - 1]!.trim()}`;
}

async function value(expression: string, context = 'watch', depth = 0): Promise<string> {
  const frameId = (await editor.frames(depth + 1))[depth]!.id;
  return (await editor.evaluateRequest({ expression, context, frameId })).body.result;
}

/** Without the capabilities, which list every invariant. */
const transcript = (): string =>
  editor.messages
    .map(({ type, command, event, body }) =>
      `${type} ${command ?? event} ${command === 'initialize' ? '' : (JSON.stringify(body) ?? '')}`.trimEnd(),
    )
    .join('\n');

test('a session from its cause to its violation, as it goes over the wire', async () => {
  await editor.open({ run: fileOfBug('double-vote') });
  await editor.threadsRequest();
  await editor.sourceRequest(source);
  await editor.values(await editor.scope('Changed'));
  await editor.setExceptionBreakpointsRequest({ filters: ['Vote Once', 'Election Safety'] });
  await editor.go('next');
  await editor.go('stepBack');
  await editor.go('continue');
  await editor.exceptionInfoRequest({ threadId: 1 });
  await editor.send('breakpointLocations', { source, line: 11, endLine: 99 });
  await editor.send('cancel', { requestId: 1 });
  await editor.go('restart');
  await Promise.all([once(editor, 'terminated'), editor.terminateRequest()]);
  expect(transcript()).toMatchSnapshot();
});

test('branches from step-in targets and from the console, as they go over the wire', async () => {
  await editor.open({ run: fileOfBug('double-vote') });
  const { targets } = (await editor.stepInTargetsRequest({ frameId: 0 })).body;
  await editor.go('stepIn', { targetId: targets.find(({ label }) => label === 'drop m0')!.id });
  await editor.frames();
  await editor.completionsRequest({ text: 'cra', column: 4 });
  await editor.go('evaluate', { expression: 'br 0', context: 'repl' });
  await editor.go('evaluate', { expression: 'crash n2', context: 'repl' });
  await editor.setExceptionBreakpointsRequest({ filters: ['divergence'] });
  await editor.go('reverseContinue');
  expect(transcript()).toMatchSnapshot();
});

test('breakpoints and the end of the configuration may come before the run', async () => {
  const { exceptionBreakpointFilters } = (await editor.initializeRequest()).body!;
  expect(exceptionBreakpointFilters!.map(({ filter }) => filter)).toContain('Log Matching');
  const { body } = await editor.setFunctionBreakpointsRequest({ breakpoints: [{ name: '#170' }] });
  expect(body.breakpoints[0]!.verified).toBe(false);
  await editor.configurationDoneRequest();
  expect(await at('attach', { ...CANARY, at: 0, threadId: undefined })).toBe(0);
  expect(editor.messages.find(({ event }) => event === 'breakpoint')!.body).toMatchObject({
    breakpoint: { verified: true },
  });
  expect(await at('continue')).toBe(170);
});

test('steps by server, along a message, to a line, and never past an end', async () => {
  await editor.open(CANARY);
  expect((await editor.frames(3, 5)).map(({ name }) => name)).toEqual([
    '#184 n4 receives RequestVote t3 last 4/1 from n1',
    'handled by onRequestVote',
    '#181 n4 receives RequestVoteReply t3 denied from n1',
  ]);
  expect(await at('stepBack', { threadId: 5 })).toBe(181);
  expect(await editor.go('next', { threadId: 5 })).toMatchObject({
    threadId: 5,
    description: expect.stringContaining('#184'),
  });
  const { targets } = (await editor.gotoTargetsRequest({ source, line: 181 })).body;
  expect(await at('goto', { targetId: targets[0]!.id })).toBe(180);
  expect(await at('stepOut')).toBe(181);
  expect([await at('continue'), await at('next'), await at('stepIn')]).toEqual([187, 187, 187]);
  expect([await at('reverseContinue'), await at('stepBack')]).toEqual([0, 0]);
});

test('frames below the top show the past', async () => {
  await editor.open({ ...CANARY, at: 'violation' });
  expect([await value('n4.votedFor'), await value('n4.votedFor', 'hover', 2)]).toEqual(['1', '4']);
  expect(await editor.values(await editor.scope('State', 2))).toMatchObject({ votedFor: '4' });
  expect(await value('n4.term == 3')).toBe('true');
  for (const [name, holds] of Object.entries({
    Servers: 'n5',
    Messages: 'n1 -> n4 (arrives in #184)',
    Timers: 'n4 election',
    Pending: 'n4 receives m95 RequestVote t3 last 4/1 from n1',
    Invariants: 'breaks in #186',
  })) {
    expect(JSON.stringify(await editor.values(await editor.scope(name, 2)))).toContain(holds);
  }
});

test('a log comes in pages, and goes to the clipboard as JSON', async () => {
  await editor.open({ run: fileOfBug('repeated-request'), at: 12 });
  expect(JSON.parse(await value('n1.log', 'clipboard'))).toHaveProperty('entries.length', 4);
  const log = (await editor.evaluateRequest({ expression: 'n1.log' })).body;
  const page = await editor.values(log.variablesReference, {
    filter: 'indexed',
    start: 2,
    count: 9,
  });
  expect([log.indexedVariables, page]).toEqual([4, { 3: 't1 c6.7', 4: 't1 c10.6' }]);
});

test('each kind of breakpoint stops just before its event', async () => {
  await editor.open(CANARY);
  const variablesReference = await editor.scope('State');
  const { dataId } = (
    await editor.dataBreakpointInfoRequest({ variablesReference, name: 'votedFor' })
  ).body;
  await editor.setDataBreakpointsRequest({ breakpoints: [{ dataId: dataId! }] });
  expect(await at('reverseContinue')).toBe(167);
  await editor.setFunctionBreakpointsRequest({
    breakpoints: [{ name: 'RequestVote at n3', hitCondition: '2' }],
  });
  await editor.setBreakpointsRequest({
    source,
    breakpoints: [
      { line: 171, logMessage: 'term {n4.term}' },
      { line: 172, condition: 'crash' },
      { line: 173 },
    ],
  });
  expect([await at('continue'), await at('continue')]).toEqual([172, 178]);
  expect(transcript()).toContain('"term 3\\n"');
  await editor.setFunctionBreakpointsRequest({ breakpoints: [] });
  expect(await editor.go('continue')).toMatchObject({ reason: 'data breakpoint' });
  await editor.setExceptionBreakpointsRequest({
    filters: [],
    filterOptions: [{ filterId: 'violation', condition: 'at n4' }],
  });
  expect(await at('continue')).toBe(186);
});

test('a run that continues can be paused', async () => {
  await editor.open({ run: 1, scenario: 'chaos' });
  await editor.setFunctionBreakpointsRequest({ breakpoints: [{ name: 'n1.disk.term > 9999' }] });
  const [stop] = await Promise.all([editor.go('continue'), editor.pauseRequest({ threadId: 1 })]);
  expect(stop.reason).toBe('pause');
});

test("steps into a user's TypeScript, back within it, and out; what it logs garbles nothing", async () => {
  const cwd = temporaryFolder();
  writeFileSync(
    join(cwd, 'mine.ts'),
    `import { createRaftPeer } from 'raft-sim/raft';
console.log('loading');
function mayVoteFor(votedFor: number, candidate: number): boolean {
  const isFree = votedFor >= 0;
  return isFree || votedFor === candidate;
}
export default createRaftPeer({ mayVoteFor });`,
  );
  await editor.open({ run: 2, scenario: 'chaos', peer: 'mine.ts', cwd });
  let line = await lineAfter('stepIn');
  expect(line).toMatch(/^onRequestVote: /);
  while (line.startsWith('onRequestVote')) line = await lineAfter('stepIn');
  expect(line).toBe('mayVoteFor: const isFree = votedFor >= 0;');
  expect(await lineAfter('next')).toBe('mayVoteFor: return isFree || votedFor === candidate;');
  expect(await editor.values(await editor.scope('Locals'))).toMatchObject({
    votedFor: '4',
    candidate: '1',
    isFree: 'true',
  });
  expect(await value('state.votedFor', 'hover', 1)).toBe('4');
  expect(await lineAfter('stepBack')).toBe(line);
  expect(await value('isFree')).toBe('undefined');
  expect(await lineAfter('stepOut')).toMatch(/^onRequestVote: /);
  expect(await at('continue')).toBe(187);
  expect(transcript()).not.toContain('loading');
});

/** The file, line and event of the stop after a move. */
async function stopAfter(command: string, args: object = {}): Promise<string> {
  await editor.go(command, args);
  const frames = await editor.frames(30);
  const event = frames.find(({ name }) => name.startsWith('#'))!.name.split(' ')[0];
  return `${frames[0]!.source!.name}:${frames[0]!.line} ${event}`;
}

test('breakpoints in the files of a TypeScript peer stop in both directions', async () => {
  const cwd = temporaryFolder();
  writeFileSync(
    join(cwd, 'vote.ts'),
    `export function mayVoteFor(votedFor: number, candidate: number): boolean {
  const isFree: boolean = votedFor === 0 || votedFor === candidate;
  if (!isFree) {
    // The bug.
    return true;
  }
  return isFree;
}`,
  );
  writeFileSync(
    join(cwd, 'mine.ts'),
    `import { createRaftPeer } from 'raft-sim/raft';
import { mayVoteFor } from './vote.ts';
export const mine = createRaftPeer({
  mayVoteFor(votedFor: number, candidate: number) {
    return mayVoteFor(votedFor, candidate);
  },
});`,
  );
  writeFileSync(join(cwd, 'unused.ts'), 'export const unused = 1;');
  const set = async (name: string, ...breakpoints: { line: number }[]) =>
    (await editor.setBreakpointsRequest({ source: { path: join(cwd, name) }, breakpoints })).body
      .breakpoints;
  await editor.open({ run: 2, scenario: 'chaos', peer: 'mine.ts', cwd, at: 0 });
  expect(await set('unused.ts', { line: 1 })).toMatchObject([{ verified: false }]);
  expect(await set('vote.ts', { line: 4 })).toMatchObject([{ verified: true, line: 5 }]);

  // By `replay --trace`, a server that has voted is asked again in #172, #174, ..., #184 and #185.
  // The vote request before those is #171, and it finds a free vote.
  expect(await stopAfter('continue', { threadId: 2 })).toBe('vote.ts:5 #172');
  expect(await editor.values(await editor.scope('Locals'))).toMatchObject({
    votedFor: '2',
    candidate: '4',
    isFree: 'false',
  });
  expect(await stopAfter('continue')).toBe('vote.ts:5 #174');
  await editor.go('evaluate', { expression: 'goto end' });
  expect(await stopAfter('reverseContinue')).toBe('vote.ts:5 #185');
  expect(await at('continue')).toBe(187);

  await set('mine.ts', { line: 5 });
  await editor.go('evaluate', { expression: 'goto 172' });
  expect(await stopAfter('continue')).toBe('mine.ts:5 #172');
  expect(await stopAfter('continue')).toBe('vote.ts:5 #172');
  expect(await stopAfter('reverseContinue')).toBe('mine.ts:5 #172');
  expect(await stopAfter('reverseContinue')).toBe('mine.ts:5 #171');

  await set('mine.ts', { line: 5, condition: 'crash' } as { line: number });
  await set('vote.ts', { line: 3, logMessage: '{votedFor} then {candidate}' } as { line: number });
  expect(await at('reverseContinue')).toBe(0);
  expect(transcript()).toContain('"0 then 5\\n"');
});

test('steps into a hosted class, and stops at a breakpoint in it', async () => {
  const peer = join(temporaryFolder(), 'peer.ts');
  const entry = JSON.stringify(resolve('test/guests/glue.ts'));
  writeFileSync(
    peer,
    `import { hostRaft } from 'raft-sim/host';\nexport default await hostRaft({ entry: ${entry} });`,
  );
  await editor.open({ run: 1, servers: 3, peer });
  await editor.go('evaluate', { expression: 'until deliver' });
  await editor.go('stepIn');
  expect((await editor.frames())[0]!.source!.name).toBe('timed-raft.ts');
  expect(await editor.values(await editor.scope('Locals'))).toHaveProperty('this');
  const { source: file, line } = (await editor.frames())[0]!;
  await editor.setBreakpointsRequest({ source: file!, breakpoints: [{ line }] });
  await editor.go('evaluate', { expression: 'goto 0' });
  const first = await stopAfter('continue');
  expect(first).toMatch(`timed-raft.ts:${line} #`);
  const second = await stopAfter('continue');
  expect([second.split(' ')[0], second === first]).toEqual([`timed-raft.ts:${line}`, false]);
  expect(await stopAfter('reverseContinue')).toBe(first);
});

test('a run of the lab can be read, and offers no choices', async () => {
  const cwd = temporaryFolder();
  const text = readFileSync('lab/examples/figure-2-raft.ts', 'utf8');
  writeFileSync(join(cwd, 'raft.ts'), text.replace("'../api/api.ts'", "'raft-sim/lab'"));
  const { out } = await runProgramAlone(['lab', 'TestPersist12C', '--peer', 'raft.ts'], { cwd });
  await editor.open({ run: /failures\/\S+\.json/.exec(out)![0], peer: 'raft.ts', cwd });
  await editor.go('stepBack');
  expect(await editor.values(await editor.scope('Servers'))).toHaveProperty('n3');
  expect((await editor.stepInTargetsRequest({ frameId: 0 })).body.targets).toEqual([]);
  await expect(value('crash n1', 'repl')).rejects.toThrow('can be read but not resumed');
});

test('errors are reported, and the session continues', async () => {
  await expect(editor.nextRequest({ threadId: 1 })).rejects.toThrow('a launch request first');
  await expect(editor.send('launch', { run: '' })).rejects.toThrow('E_USAGE: run:');
  await expect(editor.send('launch', { run: 'nowhere.json' })).rejects.toThrow('E_FILE');
  await expect(editor.send('launch', { run: 2, scenario: 'canry' })).rejects.toThrow(
    "Did you mean 'canary'?",
  );
  await expect(editor.send('launch', { ...CANARY, at: 999 })).rejects.toThrow('from #0 to #186');
  await editor.open(CANARY);
  await expect(editor.send('setVariable', {})).rejects.toThrow('that this adapter supports');
  await expect(editor.nextRequest({ threadId: 9 })).rejects.toThrow('the id of a thread');
  await expect(editor.values(7)).rejects.toThrow('one of this stop');
  await expect(value('n4.votedfor')).rejects.toThrow("Did you mean 'votedFor'?");
  const { body } = await editor.setFunctionBreakpointsRequest({
    breakpoints: [{ name: 'electd' }],
  });
  expect(body.breakpoints).toMatchObject([
    { verified: false, message: expect.stringContaining("'elected'") },
  ]);
  expect(await at('next')).toBe(185);
});

test("follows the editor's conventions for paths and columns, and gives all frames for 0 levels", async () => {
  await editor.initializeRequest({ adapterID: 'x', pathFormat: 'uri', columnsStartAt1: false });
  await editor.send('launch', { run: 1, scenario: 'calm', servers: 1, at: 250 });
  await editor.go('configurationDone');
  const all = await editor.frames(0);
  expect([all.length, all[0]!.column]).toEqual([251, 0]);
  await editor.go('restart');
  await editor.go('stepIn');
  const { source: file, line, column } = (await editor.frames())[0]!;
  expect([file!.path, column]).toEqual([expect.stringMatching(/^file:\/\/\//), 0]);
  const { body } = await editor.setBreakpointsRequest({ source: file!, breakpoints: [{ line }] });
  expect(body.breakpoints).toMatchObject([{ verified: true, line }]);
  await expect(editor.send('modules')).rejects.toThrow('a request that this adapter supports');
  expect(editor.messages.at(-1)).toMatchObject({ success: false, body: {} });
});

test('without debugging, runs to the end; what the peer prints stays out of the stream', async () => {
  const peer = join(temporaryFolder(), 'noisy peer.ts');
  writeFileSync(peer, NOISY_PEER);
  await editor.initializeRequest();
  const configuration = { run: 1, scenario: 'calm', servers: 1, noDebug: true };
  await editor.send('launch', { ...configuration, peer: pathToFileURL(peer).href });
  await Promise.all([once(editor, 'terminated'), editor.configurationDoneRequest()]);
  const events = editor.messages.filter(({ type }) => type === 'event');
  expect(events.map(({ event }) => event)).toEqual([
    'initialized',
    'output',
    'exited',
    'terminated',
  ]);
  expect(events[2]!.body).toEqual({ exitCode: 0 });
});
