/** Which tests `lab` runs, and which solution a command finds, in and around a student's package. */
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { describeWithGo, GO_ENVIRONMENT } from '../../../lab/go/testing/go.ts';
import { writeCheckout } from '../../../lab/go/testing/solution.ts';
import { LAB_TESTS } from '../../../lab/suite/index.ts';
import { runInFolder } from '../../../test/command-in-folder.ts';

const STORED_LAB_RUN =
  'test/compatibility/stored/58558b5f/projects/lab/ported/TestSnapshotBasic3D-1-6dcf05baefe96822.json';
const CONFIG = 'cli/templates/lab-go/raft-sim.config.ts';

async function type(cwd, line) {
  const ended = await runInFolder(line.split(' '), { cwd, env: GO_ENVIRONMENT });
  return {
    code: ended.code,
    out: ended.out,
    text: `${ended.out} ${ended.err}`.replaceAll(/\s+/g, ' '),
  };
}

function failingTests(...names) {
  const tests = names.map((name) => `func ${name}(t *testing.T) { t.Fatal("in Go") }\n`);
  return `package raft\nimport "testing"\n${tests.join('')}`;
}

describeWithGo("a Raft with tests of its own, and without the course's", () => {
  let root;
  beforeAll(() => {
    root = temporaryFolder();
    writeFileSync(join(writeCheckout(root), 'test_test.go'), failingTests('TestMine3A'));
  });

  test('gets both suites from one folder above, with one report and one exit code', async () => {
    const line = 'lab 3A --jobs 1 --reporter console --reporter json=report.json';
    const { code, text } = await type(root, line);
    expect(code).toBe(1);
    expect(text).toMatch(/ Port PASS: every run passed Own tests FAILED: /);
    const report = JSON.parse(readFileSync(join(root, 'report.json'), 'utf8'));
    expect(report).toMatchObject({ exitCode: 1, counts: { runs: 4, violations: 1 } });
    expect(report.checks.map(({ name }) => name)).toEqual([
      'TestInitialElection3A',
      'TestReElection3A',
      'TestManyElections3A',
      'TestMine3A',
    ]);
  });

  test('opens the newest failure of its folder from above', async () => {
    rmSync(join(root, 'failures'), { recursive: true, force: true });
    const { text } = await type(join(root, 'raft'), 'lab Mine');
    expect([text.includes('Port'), text.includes(' --peer . ')]).toEqual([false, true]);
    expect((await type(root, 'replay')).text).toContain('reproduced: the same run');
  });

  test('merges the shards of each suite without --peer', async () => {
    for (const [name, code] of [
      ['TestInitialElection3A', 0],
      ['TestMine3A', 1],
    ]) {
      await type(root, `lab ${name} --seeds 1..2 --jobs 1 --shard 1/1 --results ${name}`);
      const merged = await type(root, `merge ${name}`);
      expect([merged.code, merged.text]).toEqual([code, expect.stringContaining('2 runs')]);
    }
  });

  test('still gets the report of the port if its own do not compile', async () => {
    const folder = writeCheckout(temporaryFolder());
    writeFileSync(join(folder, 'test_test.go'), `${failingTests('TestMine3A')}var n int = ""\n`);
    const { code } = await type(folder, 'lab 3A --jobs 1 --reporter json=report.json');
    const report = JSON.parse(readFileSync(join(folder, 'report.json'), 'utf8'));
    expect([code, report.verdict, report.counts.runs]).toEqual([3, 'error', 3]);
    expect(report.problems).toEqual([expect.stringContaining('test_test.go')]);
  });

  test('gets only its own if the port cannot host it', async () => {
    const folder = writeCheckout(temporaryFolder());
    for (const name of readdirSync(folder)) rmSync(join(folder, name));
    const make = 'package raft\nimport "6.5840/labrpc"\nfunc Make(peers []*labrpc.ClientEnd) {}\n';
    writeFileSync(join(folder, 'raft.go'), make);
    writeFileSync(join(folder, 'test_test.go'), failingTests('TestMine'));
    const { code, text } = await type(folder, 'lab');
    expect([code, text]).toEqual([1, expect.stringMatching(/TestMine.*the port cannot host/)]);
  });

  test('is fuzzed from a sibling folder', async () => {
    const { out } = await type(join(root, 'labrpc'), 'fuzz --runs 1 --jobs 1 --reporter json');
    expect(JSON.parse(out)).toMatchObject({ peer: { name: 'go' }, scenario: 'lab-3' });
  });

  test('cannot have an endless range for both suites', async () => {
    expect(await type(root, 'lab --seeds 1..')).toMatchObject({ code: 2 });
  });
});

describeWithGo("a Raft with the course's tests", () => {
  test('gets only those, however it is named, and the port for a stored run of that', async () => {
    const root = temporaryFolder();
    const tests = failingTests(...LAB_TESTS.map(({ name }) => name));
    writeFileSync(join(writeCheckout(root), 'renamed_test.go'), tests);
    const expectCourses = async (line) => {
      const { code, text } = await type(root, line);
      expect([code, text.includes('in Go'), text.includes('Passed')]).toEqual([1, true, false]);
    };
    await expectCourses('lab TestReElection2A --peer raft');
    await expectCourses('lab TestReElection2A --peer raft --own-tests');
    const { text } = await type(root, `replay ${resolve(STORED_LAB_RUN)} --peer raft`);
    expect(text).toMatch(/TestSnapshotBasic3D, seed 1 .*Peer go \(raft\)/);
    cpSync(CONFIG, join(root, 'raft-sim.config.ts'));
    await expectCourses('lab TestReElection2A');
    await expectCourses(`replay failures/${readdirSync(join(root, 'failures'))[0]}`);
  });
});

test("fuzz does not test the built-in Raft in place of a regression's peer", async () => {
  const cwd = temporaryFolder();
  mkdirSync(join(cwd, 'scenarios/regressions'), { recursive: true });
  const saved = JSON.parse(readFileSync('test/stored-failures/old-reply.json', 'utf8'));
  const file = { ...saved, peer: { name: 'mine', file: 'mine.ts' } };
  writeFileSync(join(cwd, 'scenarios/regressions/a.json'), JSON.stringify(file));
  const { code, text } = await type(cwd, 'fuzz --runs 1 --jobs 1');
  expect([code, text]).toEqual([3, expect.stringContaining('add --peer mine.ts')]);
  // This scenario would refuse that peer.
  expect(await type(cwd, 'fuzz --scenario audit --runs 1 --jobs 1')).toMatchObject({ code: 0 });
});
