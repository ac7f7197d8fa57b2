/** From `init pure` to a repaired peer, with the packed package in the tools that users have. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { copyFileSync, readFileSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { temporaryFolder } from '../temporary-folder.ts';
import { IS_RELEASE, leading } from '../tier.ts';
import { writeFiles } from '../write-files.ts';
import { tarball, User } from './installed.ts';
import { SET_UPS, UNDER_WINE, type SetUp } from './set-ups.ts';

const WINE = resolve('test/installed/wine.sh');
const NPM = { install: 'npm install --no-audit --no-fund', exec: 'npx --no --', run: 'npm run' };
const MANAGERS = {
  npm: NPM,
  pnpm: { install: 'pnpm install --ignore-scripts', exec: 'pnpm exec', run: 'pnpm run' },
  yarn: { install: 'yarn install', exec: 'yarn run', run: 'yarn run' },
  wine: { ...NPM, install: `${WINE} install` },
};

/** Runs every command in `cmd`, except those that prepare Wine. */
class WindowsUser extends User {
  override run(command: string): SpawnSyncReturns<string> {
    this.env['COMMAND'] = command;
    return super.run(command.startsWith(WINE) ? command : `${WINE} run`);
  }
}

let user: User;

afterEach(() => {
  if (user instanceof WindowsUser) spawnSync('wineserver', ['-k'], { env: user.env });
});

function prepare(setUp: SetUp): void {
  const { manager = 'npm', tools, packages, manifest, files } = setUp;
  const [home, scratch] = [temporaryFolder(), temporaryFolder()];
  user =
    manager === 'wine'
      ? new WindowsUser(join(home, 'drive_c/project'))
      : new User(temporaryFolder());
  const path = [join(home, 'node_modules/.bin'), process.env['PATH']];
  // The runners leave their caches in the temporary folder.
  Object.assign(user.env, { PATH: path.join(delimiter), TMPDIR: scratch, WINEPREFIX: home });
  const devDependencies = { ...packages, 'raft-sim': 'file:./raft-sim.tgz' };
  writeFiles(user.folder, { ...files, 'package.json': { ...manifest, devDependencies } });
  copyFileSync(tarball(), join(user.folder, 'raft-sim.tgz'));
  if (tools !== undefined) {
    user.succeed(NPM.install, writeFiles(home, { 'package.json': { dependencies: tools } }));
  }
  if (manager === 'wine') user.succeed(`${WINE} prepare`);
  if (manager === 'yarn') {
    user.env['YARN_NPM_REGISTRY_SERVER'] = user.succeed('npm config get registry').trim();
  }
  user.succeed(MANAGERS[manager].install);
}

const read = (name: string): string => readFileSync(join(user.folder, name), 'utf8');

function edit(name: string, change: (text: string) => string): void {
  writeFiles(user.folder, { [name]: change(read(name)) });
}

/** Runs a command that must report the planted bug at its line of `peer`, and returns its output. */
function expectFailure(command: string, peer: string): string {
  const { status, stdout, stderr } = user.run(command);
  const output = stdout + stderr;
  expect(output).toContain('Vote Once');
  expect(output).toContain(`vote ${peer}:175 < receive:117 < step:92`);
  expect(status).toBe(1);
  return output;
}

test.each(IS_RELEASE ? [...SET_UPS, UNDER_WINE] : leading(SET_UPS, 0, 1))(
  '$name: a failure has its lines, replays, is saved and is repaired',
  (setUp) => {
    const { peer = 'raft.ts', property = 'raft.test.ts', imports = '', runner } = setUp;
    const { install, exec, run } = MANAGERS[setUp.manager ?? 'npm'];
    prepare(setUp);
    const next = user.succeed(`${exec} raft-sim init pure`);
    if (!('typescript' in setUp.packages)) user.succeed(install);
    const tests = runner ?? /^ +(\w+ (?:run )?test.*)/m.exec(next)![1]!;
    edit(peer, (text) => text + imports);
    edit(property, (text) => text.replace('numRuns: 500', 'seed: 1, numRuns: 20'));

    const report = expectFailure(tests, peer);
    expectFailure(/Replay +(.+)/.exec(report)![1]!, peer);

    const [file] = /failures[/\\]\S+\.json/.exec(report)!;
    const saved = user.succeed(`${exec} raft-sim save ${file} --as two-votes`);
    const row = (label: string): string => new RegExp(`^  ${label} +(.+)`, 'm').exec(saved)![1]!;
    expectFailure(runner === undefined ? row('Run') : `${runner} ${row('Test')}`, peer);
    user.succeed(`${run} typecheck`);
    const hasBuild = 'build' in JSON.parse(read('package.json')).scripts;
    if (hasBuild) user.succeed(`${run} build`);

    edit(peer, (text) => text.replace(/\/\/ (const isFree .*)\n.*/, '$1'));
    writeFiles(user.folder, setUp.further ?? {});
    expect(user.succeed(`${tests} 2>&1`)).toMatch(/\b(?:[3-9]|\d\d) pass|pass 3/);
  },
);
