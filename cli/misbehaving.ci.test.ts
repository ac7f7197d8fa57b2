/** Peers that hang, exit or exhaust memory. Each must be reported, and must never pass. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { runProgramAlone } from '../test/program.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';

const directory = temporaryFolder();

/** The peer's step with `code` before it, at each timer. */
const steps = (code: string): string =>
  `export default { ...raft, step(c, s, i) { if (i.type === 'timer') { ${code} } return raft.step(c, s, i); } };`;

const PEERS: readonly (readonly [name: string, code: string, exit: number, words: RegExp])[] = [
  ['exits', steps('process.exit(0);'), 1, /n\d threw .*n\d called process\.exit while\s+handling/],
  ['exits-as-it-loads', 'process.exit(0); export default raft;', 5, /there is no verdict/],
  [
    'covers-up',
    `process.on('exit', () => { process.exitCode = 0; });\n${steps("throw new Error('boom');")}`,
    1,
    /n\d threw Error: boom \(timer\), at\s+.*covers-up\.mjs:3:/,
  ],
  ['never-loads', 'await new Promise(() => {}); export default raft;', 5, /there is no verdict/],
  [
    'loops-as-it-loads',
    'for (;;); export default raft;',
    5,
    /the code under test still busy.*\n.*It is at .*loops-as-it-loads\.mjs:2:/,
  ],
  [
    'loops-as-it-starts',
    'export default { ...raft, init() { for (;;); } };',
    5,
    /n1 still busy with 'init'.*\n.*It is at .*loops-as-it-starts\.mjs:2:/,
  ],
  ['loops', steps('for (;;);'), 5, /n\d still busy with 'timer'.*\n.*It is at .*loops\.mjs:2:/],
  [
    'rejects-later',
    steps("Promise.reject(new Error('late \\u001b[31m'));"),
    1,
    /E_PEER_CONTRACT: .*Error: late \\u\{1b\}\[31m, thrown by the peer.*rejects-later\.mjs:2:/,
  ],
];

test.each(PEERS)('a peer that %s', async (name, code, exit, words) => {
  writeFileSync(join(directory, `${name}.mjs`), `import { raft } from 'raft-sim/raft';\n${code}\n`);
  const commands = [['replay', '1', '--scenario', 'calm']];
  if (/^(?:loops|rejects-later)$/.test(name)) commands.push(['lab', 'TestBasicAgree2B']);
  for (const command of commands) {
    const args = [...command, '--peer', `${name}.mjs`, '--patience', '2s'];
    const { code: ended, out, err } = await runProgramAlone(args, { cwd: directory });
    expect(out + err).toMatch(words);
    expect(ended).toBe(exit);
    expect(out + err).not.toMatch(/internal error|debugger|\u001B/);
  }
});

test.each([
  ['without a pause', 'for (;;);', /.*\n.*It is at .*class\.mjs:5:/],
  // Some versions of Node stop the loop between two iterations, outside the peer's code.
  ['over promises that are kept', 'for (;;) await Promise.resolve();', /, expected steps/],
])('a class that loops %s', async (_, code, more) => {
  const peer = resolve('lab/examples/figure-2-raft.ts');
  const text = `import make from '${peer}';
export default (...args) => {
  args[4].go(async () => {
    await args[4].sleep(20 + args[1]);
    ${code}
  });
  return make(...args);
};
`;
  writeFileSync(join(directory, 'class.mjs'), text);
  const args = ['lab', 'TestBasicAgree2B', '--peer', 'class.mjs', '--patience', '2s'];
  const options = { cwd: directory };
  const { code: ended, err } = await runProgramAlone(args, options);
  expect(err).toMatch(new RegExp(`n1 still busy with 'task' after 2 s${more.source}`));
  expect(ended).toBe(5);
});

test('a campaign reports unhandled rejections in its workers', async () => {
  const code = steps("Promise.reject(new Error('late'));");
  writeFileSync(join(directory, 'rejects.mjs'), `import { raft } from 'raft-sim/raft';\n${code}\n`);
  const args = ['fuzz', '--seeds', '1..8', '--jobs', '1', '--peer', 'rejects.mjs'];
  const { code: ended, out } = await runProgramAlone(args, { cwd: directory });
  expect(out.replaceAll(/\s+/g, ' ')).toMatch(
    /E_PEER_CONTRACT: seeds 1\.\.4: found Error: late, .*rejects\.mjs:2:/,
  );
  expect(ended).toBe(1);
});

test('a slow step is not blamed for the memory that earlier steps have taken', async () => {
  // Each of 40 steps keeps 16 MB, and then lasts for more than one poll of the watchdog.
  const keeps = `if (!isMainThread && kept.length < 40) {
    kept.push(Array(2e6).fill(0.5));
    for (const end = uptime() + (kept.length > 25 ? 0.3 : 0.02); uptime() < end; ) wait(cell, 0, 0, 10);
  }`;
  const text = `import { raft } from 'raft-sim/raft';
    import { uptime } from 'node:os';
    import { isMainThread } from 'node:worker_threads';
    const [kept, { wait }, cell] = [[], Atomics, new Int32Array(new SharedArrayBuffer(4))];\n${steps(keeps)}`;
  writeFileSync(join(directory, 'large.mjs'), text);
  const args = 'fuzz large.mjs --scenario calm --servers 3 --seeds 1..1 --jobs 1'.split(' ');
  expect(await runProgramAlone(args, { cwd: directory })).toMatchObject({ code: 0 });
});

test.each([
  ['hangs', '2s', 'for (;;);', "still busy with 'timer' after 2"],
  [
    'uses up the memory',
    '1m',
    'for (const all = []; ; ) all.push(Array(1e5).fill(all));',
    "out of memory with 'timer'",
  ],
])('a campaign stops at the first run of a peer that %s', async (_, patience, code, words) => {
  // In one of these seeds a server gets that far.
  const text = `import { raft } from 'raft-sim/raft';\n${steps(`if (s.term === 13 && c.id === 5) ${code}`)}\n`;
  writeFileSync(join(directory, 'lost.mjs'), text);
  const which = ['--peer', 'lost.mjs', '--patience', patience];
  const args = ['fuzz', '--scenario', 'portfolio', '--seeds', '1..17', '--jobs', '1', ...which];
  const { code: ended, out } = await runProgramAlone(args, { cwd: directory });
  expect(out).toContain('FAILED: the code under test hung or ran out of memory');
  const [, seed] = /seed portfolio:(\d+): n\d /.exec(out) ?? [];
  expect(out).toContain(`: ${4 * Math.ceil(Number(seed) / 4)} runs; stopped`);
  expect(out.replaceAll(/\s+/g, ' ')).toMatch(
    new RegExp(`seed portfolio:${seed}: n\\d ${words}.*, at .*lost\\.mjs:2:`),
  );
  expect(out).toMatch(new RegExp(`\n +npx .* replay portfolio:${seed} `));
  expect(ended).toBe(5);
});

test('a peer that hangs in every seed is waited for once', async () => {
  const hangs = "if (s.term > 0) { appendFileSync('hangs', 'x'); for (;;); }";
  const head = "import { appendFileSync } from 'node:fs'; import { raft } from 'raft-sim/raft';";
  writeFileSync(join(directory, 'always.mjs'), `${head}\n${steps(hangs)}\n`);
  const args = 'fuzz --scenario calm --seeds 1..40 --jobs 1 --peer always.mjs --patience 2s';
  const { code, out } = await runProgramAlone(args.split(' '), { cwd: directory });
  expect([code, out.match(/seed calm:\d+:|always\.mjs:2/g)]).toEqual([
    5,
    ['seed calm:1:', 'always.mjs:2'],
  ]);
  // The frozen repeat of the first seed runs at the same time.
  expect(readFileSync(join(directory, 'hangs'), 'utf8').length).toBeLessThanOrEqual(2);
});

test('a hosted class that hangs is reported with its line', async () => {
  const glue = `export default () => {
  setTimeout(() => { for (;;); }, 10);
  return { receive() {}, propose: () => false, show: () => ({ role: 'follower', term: 0 }) };
};`;
  writeFileSync(join(directory, 'glue.js'), glue);
  const peer = `import { hostRaft } from 'raft-sim/host';\nexport default await hostRaft({ entry: new URL('./glue.js', import.meta.url) });\n`;
  writeFileSync(join(directory, 'hosted.ts'), peer);
  for (const command of [
    ['replay', '1'],
    ['fuzz', '--seeds', '1..1', '--jobs', '1'],
  ]) {
    const args = [...command, '--scenario', 'calm', '--peer', 'hosted.ts', '--patience', '2s'];
    const { code, out, err } = await runProgramAlone(args, { cwd: directory });
    expect((out + err).replaceAll(/\s+/g, ' ')).toMatch(/still busy .*glue\.js:2:\d+/);
    expect(code).toBe(5);
  }
});

test('a peer that is slow is not interrupted', async () => {
  const code = steps(
    'const end = performance.timeOrigin; for (let k = 0; k < 3e6; k++) c.id + end;',
  );
  writeFileSync(join(directory, 'slow.mjs'), `import { raft } from 'raft-sim/raft';\n${code}\n`);
  const args = ['replay', '1', '--scenario', 'calm', '--peer', 'slow.mjs', '--patience', '1s'];
  const { code: ended } = await runProgramAlone(args, { cwd: directory });
  expect(ended).toBe(0);
});

test.each([
  ['as it starts', 'true', ['replay', '1']],
  ['after a restart', 'io.storage.term > 0', ['fuzz', '--seeds', '1..20', '--jobs', '2']],
])('a class that hides its use of a missing global %s', async (_, condition, command) => {
  const glue = `import boot from ${JSON.stringify(resolve('examples/class/adapter.ts'))};
export default (io) => { if (${condition}) try { new Intl.Locale('en'); } catch {} return boot(io); };`;
  writeFileSync(join(directory, 'lacking.js'), glue);
  const peer = `import { hostRaft } from 'raft-sim/host';\nexport default await hostRaft({ entry: 'lacking.js' });\n`;
  writeFileSync(join(directory, 'lacking.ts'), peer);
  const { code, out, err } = await runProgramAlone([...command, '--peer', 'lacking.ts'], {
    cwd: directory,
  });
  expect((out + err).trim().split('\n').slice(0, 5).join(' ')).toMatch(
    /E_USAGE: lacking\.js:2: .*`Intl`/,
  );
  expect(code).toBe(2);
});
