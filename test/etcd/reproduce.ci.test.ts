/** Runs each plain Go test of examples/etcd/reproduce against a version that has its bug. */
import { spawnSync } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { etcdTest, GO_ENV, goProject, IS_DEBIAN } from '../go-libraries/tools.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const FOLDER = 'examples/etcd/reproduce';
const TESTS = readFileSync(join(FOLDER, 'bugs_test.go'), 'utf8').match(/(?<=^func )Test\w+/gm)!;

/** The bugs that 3.4.23 lacks. 3.6.0 has them. */
const SINCE_36 = ['TestSoleVoterStaleRead', 'TestZeroMessageSize', 'TestCommitIndexIgnored'];

function passingIn(cwd: string, names: readonly string[]): string[] {
  const args = ['test', '-v', '-vet=off', '-run', `^(${names.join('|')})$`];
  const { stdout, stderr } = spawnSync('go', args, { cwd, env: GO_ENV, encoding: 'utf8' });
  expect(stderr).toBe('');
  return stdout.match(/(?<=^--- PASS: )\w+/gm) ?? [];
}

function copyTests(folder: string, library: string): string {
  for (const name of readdirSync(FOLDER).filter((each) => each.endsWith('.go'))) {
    const text = readFileSync(join(FOLDER, name), 'utf8');
    writeFileSync(join(folder, name), text.replaceAll('"go.etcd.io/etcd/raft', `"${library}`));
  }
  return folder;
}

if (IS_DEBIAN) {
  etcdTest('3.4.23 shows the old bugs', () => {
    const old = TESTS.filter((name) => !SINCE_36.includes(name));
    expect(passingIn(copyTests(temporaryFolder(), 'go.etcd.io/etcd/raft'), old)).toEqual(old);
  });
} else {
  etcdTest('3.6.0 shows the newer bugs', () => {
    const folder = copyTests(temporaryFolder(), 'go.etcd.io/raft/v3');
    for (const name of ['go.mod', 'go.sum'])
      cpSync(join('test/compatibility/stored/57d5cfd6/projects/etcd', name), join(folder, name));
    expect(passingIn(folder, SINCE_36)).toEqual(SINCE_36);
  });

  etcdTest('3.7.0 shows the damage of an early vote request', () => {
    const folder = goProject();
    cpSync(join(FOLDER, 'async'), folder, { recursive: true });
    const names = ['TestVoteRequestBeforeWrite'];
    expect(passingIn(folder, names)).toEqual(names);
  });
}
