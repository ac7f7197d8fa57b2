/** Runs git bisect on a small repository in which some commits cannot be tested. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { MAIN, runProgramAlone } from '../../../test/program.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';

const cwd = temporaryFolder();
const env = { PATH: process.env['PATH'], TMPDIR: process.env['TMPDIR'] };
const git = (...args: string[]): string =>
  execFileSync('git', ['-c', 'user.name=T', '-c', 'user.email=t@example.org', ...args], {
    cwd,
    env,
    encoding: 'utf8',
    stdio: 'pipe',
  });

const peer = (rule: string): string =>
  `import { createRaftPeer } from 'raft-sim/raft';\nexport default createRaftPeer({ mayVoteFor: (vote, candidate) => ${rule} });\n`;
const RIGHT = peer('vote === 0 || vote === candidate');
const WRONG = peer('vote >= 0');
const COMMITS = [
  RIGHT,
  RIGHT,
  RIGHT,
  'export default {',
  peer('vote.of.nobody'),
  RIGHT,
  WRONG,
  WRONG,
];

beforeAll(async () => {
  git('init');
  COMMITS.forEach((text, i) => {
    writeFileSync(join(cwd, 'raft.ts'), `${text}// ${i}\n`);
    git('add', 'raft.ts');
    git('commit', '-m', `version ${i}`);
  });
  await runProgramAlone(
    'shrink 2 --scenario chaos --peer raft.ts --runs 300 --output small.json'.split(' '),
    { cwd },
  );
});

test('git bisect run finds the commit that introduced the bug', () => {
  git('bisect', 'start', 'HEAD', 'HEAD~7');
  git('bisect', 'run', process.execPath, MAIN, 'bisect', 'small.json', '--peer', 'raft.ts');
  expect(git('bisect', 'log')).toMatch(/# skip: [^]*# first bad commit: \[\w+\] version 6/);
});

test.each([
  ['a peer that hangs', peer('{ for (;;); }'), 'small.json --patience 1s', 125],
  ['a peer that ends the process', 'process.exit(1);', 'small.json', 125],
  ['a file that is missing', RIGHT, 'nowhere.json', 128],
  ['an unknown option', RIGHT, 'small.json --nonsense', 128],
])('%s does not count as a bad commit', async (_, text, args, code) => {
  writeFileSync(join(cwd, 'other.ts'), text);
  expect(
    await runProgramAlone(['bisect', ...args.split(' '), '--peer', 'other.ts'], { cwd }),
  ).toMatchObject({ code });
});
