/** The built package tries the command of a failed property before it prints it. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { PACKAGE } from '../../test/program.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';

const FILES = {
  'peer.mjs': `import { createRaftPeer } from 'raft-sim';
if (process.argv[2] === 'export') console.log('a banner');
export const faulty = createRaftPeer({ mayVoteFor: () => true });
export const correct = createRaftPeer({});`,
  'raft-sim.config.mjs': `import * as peers from './peer.mjs';
export default { peer: peers[process.env.CONFIGURED] };`,
  'main.mjs': `import fc from 'fast-check';
import { expectSafe, runs } from 'raft-sim/property';
import { faulty } from './peer.mjs';
for (const [peerModule, configured] of JSON.parse(process.argv[2])) {
  process.env.CONFIGURED = configured;
  const anyRun = runs(faulty, { peerModule: peerModule ?? undefined, failures: null });
  const { errorInstance } = fc.check(fc.property(anyRun, expectSafe), { seed: 1 });
  console.log(/ replay adaptive-3:\\d+(.*)/.exec(errorInstance.message)[1], ...(/E_[A-Z]+/.exec(errorInstance.message) ?? []));
}`,
};

test('a command that would run another peer has a placeholder in its place', () => {
  const cwd = temporaryFolder();
  const installed = join(cwd, 'node_modules/raft-sim');
  mkdirSync(installed, { recursive: true });
  for (const name of ['dist', 'package.json'])
    cpSync(join(PACKAGE, name), join(installed, name), { recursive: true });
  symlinkSync(resolve('node_modules'), join(installed, 'node_modules'));
  symlinkSync(resolve('node_modules/fast-check'), join(cwd, 'node_modules/fast-check'));
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text);
  const cases = [
    ['peer.mjs#faulty', 'correct', " --peer 'peer.mjs#faulty' --no-config"],
    ['peer.mjs#correct', 'faulty', ' --peer FILE#EXPORT --no-config'],
    ['missing.mjs', 'faulty', ' --peer missing.mjs --no-config E_FILE'],
    [null, 'faulty', ''],
    [null, 'correct', ' --peer FILE#EXPORT --no-config'],
  ];
  const args = ['main.mjs', JSON.stringify(cases)];
  const printed = execFileSync(process.execPath, args, { cwd, encoding: 'utf8' });
  expect(printed.split('\n').slice(0, -1)).toEqual(cases.map(([, , options]) => options));
});
