/** The command `raft-sim lab` as a user runs it: with worker threads, and with peers from files. */
import { readdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { runProgramAlone, type Ended } from '../../../test/program.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { withoutSpeed } from '../../../test/timeless.ts';

const directory = temporaryFolder();

function run(...args: string[]): Promise<Ended> {
  return runProgramAlone(['lab', ...args], { cwd: directory });
}

/** The report's claim about the hash of the built-in Raft, which is known to be pure. */
const PROMISE = 'the same seeds give the same hash on any machine';

/** The report without the parts that differ from run to run. */
function timeless(report: string): string {
  return withoutSpeed(report).replaceAll(/ +[0-9]+ ms$/gm, '');
}

/** Undoes the wrapping at 80 columns. */
function unwrapped(report: string): string {
  return report.replaceAll(/\s+/g, ' ');
}

function write(name: string, peer: string): void {
  const text = `import { createRaftPeer, raft } from 'raft-sim/raft';\nexport default ${peer};\n`;
  writeFileSync(join(directory, name), text);
}

beforeAll(() => {
  write('good.ts', 'createRaftPeer()');
  write('double-vote.ts', 'createRaftPeer({ mayVoteFor: () => true })');
  write('mute.ts', 'createRaftPeer({ addVote: () => 0 })');
  write('sloppy.js', '{ ...raft, view: () => ({}) }');
  write('forgetful.js', '{ ...raft, view: (state) => (state.term > 0 ? {} : raft.view(state)) }');
  write(
    'unreadable.js',
    `{ ...raft, view: (state) => ({ ...raft.view(state), get progress() { throw new Error('torn'); } }) }`,
  );
});

describe('many seeds', () => {
  test('pass with a table, and a peer from a file gives the same report (exit code 0)', async () => {
    const args = ['2A', 'TestBasicAgree2B', '--seeds', '1..3'];
    const [own, loaded] = await Promise.all([
      run(...args, '--jobs', '2'),
      run(...args, '--jobs', '1', '--peer', 'good.ts'),
    ]);
    expect(own.out).toContain('Lab, 4 tests, seeds 1..3: 12 runs\n');
    expect(own.out).toContain('PASS: every run passed');
    expect(own.out).toMatch(/Repeated +[0-9]+ runs run twice, with the same hash/);
    expect(own.out).toMatch(/TestManyElections2A +3 +0 +5\.[0-9] +[0-9,]+ +[0-9,]+$/m);
    expect(loaded.out).toContain('Lab with peer good.ts, 4 tests');
    const same = unwrapped(timeless(loaded.out))
      .replace(' with peer good.ts', '')
      .replace('(good.ts)', '(built in)')
      .replace(/ Code not measured: .*? run by Node/, '')
      .replace('the same on any machine, if the peer is pure', PROMISE);
    const [report, subject] = unwrapped(timeless(own.out)).split('Tested ');
    expect([same, subject]).toEqual([report, expect.stringMatching(/^the built-in Raft/)]);
    expect([own.code, loaded.code]).toEqual([0, 0]);
  });

  test('fail the same with one worker and with two, and can be replayed (exit code 1)', async () => {
    const args = ['TestReElection2A', '--seeds', '1..300', '--peer', 'double-vote.ts'];
    const [one, two] = await Promise.all([
      run(...args, '--jobs', '1', '--failures', 'traces'),
      run(...args, '--jobs', '2', '--failures', 'traces'),
    ]);
    expect(one.out).toContain('FAILED TestReElection2A with seed ');
    expect(one.out).toContain('Vote Once: ');
    expect(unwrapped(one.out)).toContain('; stopped at --max-failures');
    expect(timeless(two.out)).toBe(timeless(one.out));
    expect([one.code, two.code]).toEqual([1, 1]);
    expect(readdirSync(join(directory, 'traces'))).toHaveLength(1);
    const lastEvent = one.out.match(/^ {4}#.*(?:\n {5,}\S.*)*/gm)!.at(-1)!;
    const command =
      / raft-sim lab (TestReElection2A --seeds [0-9]+ --trace --peer double-vote\.ts)$/m;
    const again = await run(...command.exec(one.out)![1]!.split(' '));
    expect(unwrapped(again.out)).toContain(`${unwrapped(lastEvent)} `);
    expect(again.out).toContain('... Failed --');
    expect(again.code).toBe(1);
  });

  test('find a view that shows too little, from the start or later (exit code 1)', async () => {
    const [sloppy, forgetful, unreadable] = await Promise.all(
      ['sloppy.js', 'forgetful.js', 'unreadable.js'].map((peer) =>
        run('2A', '--seeds', '1..2', '--peer', peer),
      ),
    );
    expect(unwrapped(sloppy!.out)).toContain(
      'Peer Contract: n1 returned a malformed value (init) at view, log: ',
    );
    expect(unwrapped(forgetful!.out)).toMatch(/Peer Contract: n[1-3] returned a malformed value /);
    expect(unwrapped(unreadable!.out)).toMatch(
      /For n1, `view` threw Error: torn, at .*unreadable\.js:2:/,
    );
    expect([sloppy!.code, forgetful!.code, unreadable!.code]).toEqual([1, 1, 1]);
  });
});

test('one seed explains a failure once, and refers to it when it recurs', async () => {
  const { out } = await run('2A', '--peer', 'mute.ts');
  expect(out.match(/^ {2}Catches /gm)).toHaveLength(1);
  expect(out).toMatch(
    /^ {2}Same as +TestInitialElection2A above; .*\n +\S.* lab TestManyElections2A --seeds 1 --peer mute\.ts$/m,
  );
});

test('one seed shows what a test expected, and the preceding events (exit code 1)', async () => {
  const { code, out } = await run('TestInitialElection2A', '--seeds', '3', '--peer', 'mute.ts');
  expect(out).toMatch(/^ {6}expected a leader, found none in 10 rounds \(at 5\.[0-9]+ s\)$/m);
  expect(out.split('\n').filter((line) => line.startsWith('    #'))).toHaveLength(12);
  expect(out).toContain('lab TestInitialElection2A --seeds 3 --trace --peer mute.ts');
  expect(out).toContain('0 of 1 passed: ');
  expect(code).toBe(1);
});

test('3A gets a note about the edition, unless the peer has a key/value service', async () => {
  // --trace rejects the part after the notes are printed, so no test has to run.
  const withPeer = (name: string): Promise<Ended> =>
    run('3A', '--trace', '--peer', resolve(`lab/examples/complete/${name}.ts`));
  const [raft, keyValue] = await Promise.all([withPeer('raft'), withPeer('key-value')]);
  expect(raft.err).toMatch(/^Note: 3A and 3B .*\n.*--trace: found "14 tests"/);
  expect(keyValue.err).toMatch(/^.*--trace: found "14 tests"/);
});
