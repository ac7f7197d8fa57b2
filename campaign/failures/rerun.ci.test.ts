/** A violation survives whatever the peer does in the runs that follow it. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { ended, runProgramAlone, startProgram } from '../../test/program.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';

/** A folder with a peer that votes twice, and runs `code` before each step. */
function project(code: string): string {
  const cwd = temporaryFolder();
  const text = `import { createRaftPeer } from 'raft-sim/raft';
const peer = createRaftPeer({ mayVoteFor: () => true });
const [{ exit, kill, pid }, { wait }, cell] = [process, Atomics, new Int32Array(new SharedArrayBuffer(4))];
const kept = [];
export default {
  ...peer,
  step(config, state, input) {
    const isSmall = config.peers.length < 3;
    const isFrozen = Object.isFrozen(input);
    ${code}
    return peer.step(config, state, input);
  },
};`;
  writeFileSync(join(cwd, 'peer.mjs'), text);
  return cwd;
}

/** A loop that never ends, and leaves the processor to other tests. */
const HANG = 'for (;;) wait(cell, 0, 0, 20);';

const FUZZ = 'fuzz --peer peer.mjs --strategy macros --servers 3 --seeds 1..8 --jobs 1';
const REPORTS =
  '--reporter console --reporter json=r.json --reporter junit=r.xml --reporter github=r.md --report pages';

function expectReports(cwd: string, out: string): void {
  expect(out).toContain('VIOLATION of Vote Once');
  expect(out).toContain('Verdict');
  for (const file of ['r.xml', 'r.md', 'pages/index.html']) {
    expect(readFileSync(join(cwd, file), 'utf8')).toContain('Vote Once');
  }
  const { failures } = JSON.parse(readFileSync(join(cwd, 'r.json'), 'utf8')) as {
    failures: { file: string }[];
  };
  expect(failures.map(({ file }) => existsSync(join(cwd, file)))).toEqual([true]);
}

const PEERS: readonly (readonly [name: string, code: string, words: RegExp])[] = [
  ['hangs in a candidate', `if (isSmall) ${HANG}`, /ended early: n\d still busy .*peer\.mjs:10/],
  ['exits in a candidate', 'if (isSmall) exit(0);', /ended early: .*exited/],
  ['hangs when it is frozen', `if (isFrozen) ${HANG}`, /not confirmed: n\d still busy/],
  [
    'leaks in a candidate',
    'while (isSmall) kept.push(Array(1e5).fill(kept));',
    /ended early: .*(?:out of memory|still busy)/,
  ],
];

test.each(PEERS)('a peer that %s', async (_, peer, words) => {
  const cwd = project(peer);
  const args = `${FUZZ} ${REPORTS} --patience 2s`.split(' ');
  const { code, out } = await runProgramAlone(args, { cwd });
  expect(out.replaceAll(/\s+/g, ' ')).toMatch(words);
  expect(out).toMatch(/^ +Cause/m);
  expectReports(cwd, out);
  expect(code).toBe(1);
});

test('a signal ends a rerun that hangs, and all reports are written', async () => {
  const cwd = project('if (isSmall) { writeSync(1, "stuck\\n"); for (;;); }');
  const path = join(cwd, 'peer.mjs');
  writeFileSync(path, `import { writeSync } from 'node:fs';\n${readFileSync(path, 'utf8')}`);
  const child = startProgram(`${FUZZ} ${REPORTS} --patience 0s`.split(' '), { cwd });
  const outcome = ended(child);
  child.stdout.on('data', (text: string) => text.includes('stuck\n') && child.kill('SIGINT'));
  const { code, out } = await outcome;
  expect(out).toMatch(/^ +Violation .*^ +Stopped /ms);
  // The failure was announced before shrinking began.
  expect(out).toMatch(/^VIOLATION .*^stuck$/ms);
  expectReports(cwd, out);
  expect(code).toBe(130);
});

test('the headline precedes shrinking, and a signal leaves time for the best report so far', async () => {
  // The first small candidate sends the signal. The frozen repeat of the result then outlasts the
  // time that a candidate gets, and would do so again in a new worker.
  const cwd = project(`if (isSmall && !existsSync('sent')) {
      writeFileSync('sent', '');
      writeSync(1, 'shrinking\\n');
      kill(pid, 'SIGINT');
      wait(cell, 0, 0, 500);
    }
    if (isFrozen && existsSync('sent') && !kept[0]) kept.push(writeSync(1, 'slow\\n'), wait(cell, 0, 0, 2_500));`);
  const path = join(cwd, 'peer.mjs');
  const head = `import { existsSync, writeFileSync, writeSync } from 'node:fs';`;
  writeFileSync(path, `${head}\n${readFileSync(path, 'utf8')}`);
  const { code, out } = await runProgramAlone(FUZZ.split(' '), { cwd });
  expect(out).toMatch(
    /^VIOLATION of Vote Once .*^shrinking$.*^ +Violation .*^ +Cause .*^Shrunk from .*early: interrupted.*^ +Original /ms,
  );
  expect([code, out.match(/^slow$/gm)]).toEqual([130, ['slow']]);
});

test('a signal just after a violation leaves its file, even if the reruns are slow', async () => {
  // Each run that follows the report takes longer than a worker normally gets after a signal.
  const cwd = project(`if (!kept[0] && existsSync('slow')) kept.push(wait(cell, 0, 0, 2_200));`);
  const path = join(cwd, 'peer.mjs');
  const head = `import { existsSync } from 'node:fs';`;
  writeFileSync(path, `${head}\n${readFileSync(path, 'utf8')}`);
  const child = startProgram(FUZZ.split(' '), { cwd });
  const outcome = ended(child);
  child.stdout.on('data', (text: string) => {
    if (!text.includes('VIOLATION of') || existsSync(join(cwd, 'slow'))) return;
    writeFileSync(join(cwd, 'slow'), '');
    child.kill('SIGINT');
  });
  const { code, out } = await outcome;
  expect([code, out]).toEqual([130, expect.stringContaining('not confirmed: interrupted')]);
  expect(readdirSync(join(cwd, 'failures'))).toContainEqual(expect.stringMatching(/^vote-once-/));
});

test('a signal during a diagnosis does not make a known failure new', async () => {
  // Only a diagnosis records the run, and so turns the peer's diagnostics on.
  const cwd = project(`if (config.diagnostics && !isMainThread && existsSync('slow') && !kept[0]) {
    kept.push(kill(pid, 'SIGINT'), wait(cell, 0, 0, 3_000));
  }`);
  const path = join(cwd, 'peer.mjs');
  const head = `import { existsSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';`;
  writeFileSync(path, `${head}\n${readFileSync(path, 'utf8')}`);
  const fuzz = (...args) => runProgramAlone([...FUZZ.split(' '), '--no-shrink', ...args], { cwd });
  await fuzz('--max-failures', '9', '--failures', 'known');
  writeFileSync(join(cwd, 'slow'), '');
  const { code, out } = await fuzz('--known', 'known');
  expect([code, out]).toEqual([130, expect.not.stringContaining('VIOLAT')]);
});

/** Hangs in every run that is frozen, as reruns are. */
const FROZEN = `if (isFrozen) ${HANG}`;

test.each([
  ['lab TestReElection2A --seeds 2..200 --jobs 1', /FAILED TestReElection2A/],
  ['crash-points 1 --scenario calm --limit 20 --jobs 1', /VIOLATION of/],
])('%s reports a failure whose rerun hangs', async (command, words) => {
  const args = `${command} --peer peer.mjs --patience 2s`.split(' ');
  const { code, out } = await runProgramAlone(args, { cwd: project(FROZEN) });
  expect(out).toMatch(words);
  expect(out).toMatch(/still\s+busy/);
  expect(code).toBe(1);
});

test.each([FUZZ, 'shrink 1 --peer peer.mjs --strategy macros --servers 3'])(
  '%s keeps the best schedule if that cannot be run again',
  async (command) => {
    const cwd = project(`if (isSmall) writeFileSync('hangs', '');
    if (existsSync('hangs')) ${HANG}`);
    const path = join(cwd, 'peer.mjs');
    const text = `import { existsSync, writeFileSync } from 'node:fs';\n${readFileSync(path, 'utf8')}`;
    writeFileSync(path, text);
    const { out } = await runProgramAlone(`${command} --patience 2s`.split(' '), { cwd });
    const [, file] = /^ +Best .*? (\S+shrunk\S+)/ms.exec(out) ?? [out];
    writeFileSync(path, text.replace(HANG, ';'));
    const replayed = await runProgramAlone(['replay', file!, '--peer', 'peer.mjs'], { cwd });
    expect([replayed.code, replayed.out]).toEqual([1, expect.stringContaining('Vote Once')]);
  },
);
