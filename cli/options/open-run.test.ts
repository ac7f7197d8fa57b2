import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { run } from '../../test/command-line.ts';
import { fileOfRun, recordRun } from '../../project/files/recorded-run.ts';
import { thisEngine } from '../../project/files/this-engine.ts';
import { drawn } from '../../record/testing.ts';
import { printScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import { fileOfBug } from '../../test/marked-bugs.ts';
import { type Ended } from '../../test/program.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { openNamedRun } from './open-run.ts';
import { runInFolder } from '../../test/command-in-folder.ts';

const directory = temporaryFolder();
const FILE = fileOfBug('double-vote');
const inFolder = (name: string): string => join(directory, name);

describe('a file that diverges although the code is unchanged', () => {
  const path = inFolder('diverged.json');
  beforeAll(() => {
    const { peer, schedule } = drawn('canary', 2, 5);
    const file = fileOfRun(peer, schedule, recordRun(peer, schedule));
    const altered = { ...file.expect!, hash: '0123456789abcdef' };
    writeFileSync(path, printScheduleFile({ ...file, expect: altered }));
  });

  test.each([[['replay']], [['replay', '--lenient']]])('%j exits with 4', async (command) => {
    const { code, err } = await run(...command, path);
    expect([code, err]).toEqual([4, expect.stringContaining('E_DIVERGED')]);
  });

  ciTest.each([
    [['blame', '--futures', '1']],
    [['export', 'trace', '--to', '1']],
    [['shrink', '--runs', '1', '-o', inFolder('stale.json')]],
  ])('%j opens it with a note', async (command) => {
    const { code, printed } = await run(...command, path);
    expect([code, printed]).toEqual([0, expect.stringContaining('NOT reproduced')]);
  });

  test('a debugger opens it with a note', async () => {
    const { notes } = await openNamedRun('open', { run: path });
    expect(notes.join('\n')).toMatch(/not the run that the file recorded.*0123456789abcdef/s);
  });
});

test('a matching file has no notes, and named options are validated like flags', async () => {
  expect((await openNamedRun('open', { run: FILE })).notes).toEqual([]);
  const named = { run: 2, scenario: 'canary', servers: 3, without: ['vote once'] };
  const { resolved } = await openNamedRun('open', named);
  expect(resolved.args).toBe("canary:2 --servers 3 --without 'Vote Once'");
  expect(() => openNamedRun('open', { run: 2, servers: 99 })).toThrow('--servers');
});

test('after a fix, the suggested campaign is not limited to the size of the shrunk run', async () => {
  // This scenario runs the correct Raft, and has up to seven servers.
  const file = JSON.parse(readFileSync('scenarios/regressions/two-votes-in-a-term.json', 'utf8'));
  writeFileSync(
    inFolder('fixed.json'),
    JSON.stringify({ ...file, engine: thisEngine(), scenario: 'adaptive-5' }),
  );
  const { out } = await run('replay', inFolder('fixed.json'), '--lenient');
  expect(out).toMatch(/ fuzz --servers 2\.\.7\b/);
});

describe('a trace', () => {
  const path = inFolder('run.jsonl');
  beforeAll(() => run('export', 'trace', FILE, '-o', path));

  test('is replayed, without times if its run has no clock', async () => {
    const { code, out } = await run('replay', path);
    expect([code, out]).toEqual([1, expect.stringContaining('the same events as in the trace')]);
    expect(out).toMatch(/When +at event #\d+\n/);
    expect(out).not.toContain('cluster time');
  });

  test('that is cut short says how much of the run it confirms', async () => {
    const cut = inFolder('cut.jsonl');
    writeFileSync(cut, readFileSync(path, 'utf8').split('\n').slice(0, 6).join('\n') + '\n');
    expect((await run('replay', cut)).out).toMatch(/which holds only 4\s+events of the run/);
    expect((await run('replay', path)).out).not.toContain('which holds only');
  });

  test('is shrunk', async () => {
    const { code } = await run('shrink', path, '--runs', '1', '-o', inFolder('small.json'));
    expect(code).toBe(0);
    expect((await run('replay', inFolder('small.json'))).code).toBe(1);
  });

  test('is analysed by blame, which prints the answer first and writes the curve to a file', async () => {
    const { out } = await run('blame', path, '--futures', '5', '-o', inFolder('curve.json'));
    const { jump } = JSON.parse(readFileSync(inFolder('curve.json'), 'utf8')) as {
      jump: { event: number };
    };
    expect(out.split('\n')[2]).toMatch(/Cause +#4: /);
    expect(out).toMatch(new RegExp(`\n +Blame +#${jump.event} `));
    expect(out).toContain(`step ${path} --at 4\n`);
    expect(out).toMatch(new RegExp(`^ +#${jump.event}\\b.*<- #${jump.event}$`, 'm'));
  });

  ciTest('is explored', async () => {
    const { code, out } = await run('explore', path, '--no-code', '-o', inFolder('run.html'));
    expect([code, out]).toEqual([0, expect.stringContaining('VIOLATION')]);
  });
});

ciTest('after a fix, a file opens with a note, and any other violation is reported', async () => {
  const cwd = temporaryFolder();
  const cli = (...args: string[]): Promise<Ended> =>
    runInFolder([...args, '--peer', 'peer.ts'], { cwd });
  const writePeer = (rules: string): void =>
    writeFileSync(
      join(cwd, 'peer.ts'),
      `import { createRaftPeer } from 'raft-sim/raft';
export const mine = { ...createRaftPeer({ ${rules} }), name: 'mine' };`,
    );
  writePeer('mayVoteFor: () => true');
  await cli('shrink', '2', '--scenario', 'chaos', '-o', 'bug.json');
  await cli('shrink', '2', '--scenario', 'chaos', '--runs', '1', '-o', 'whole.json');

  writePeer('');
  const { code, out } = await cli('replay', 'bug.json');
  expect([code, out]).toEqual([0, expect.stringContaining('the recorded violation is gone')]);
  expect(out).toContain("fuzz --scenario chaos --servers 2..5 --peer 'peer.ts#mine'");
  // The repair also changes a step of the whole run before the faulty one.
  const whole = await cli('replay', 'whole.json');
  expect([whole.code, whole.out]).toEqual([
    0,
    expect.stringMatching(/may be stale.*Skipped +1 of/s),
  ]);
  const stepped = await cli('step', 'bug.json', '--at-cause');
  expect(stepped).toMatchObject({ code: 0, out: expect.stringContaining('violation is gone') });

  writePeer("mayVoteFor: () => { throw new Error('oops'); }");
  const other = await cli('replay', 'bug.json');
  expect(other.code).toBe(1);
  expect(other.out).toMatch(/NOT reproduced.*now ends in a violation of Peer Contract/s);
});
