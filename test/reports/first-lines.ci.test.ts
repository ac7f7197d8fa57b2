// @isolated: it needs the real tracer.
/** Every entry point tells a violation once, and names a function within five lines of the headline. */
// oxlint-disable-next-line import/no-unassigned-import -- it must precede the other imports
import '../with-tracing.ts';
// oxlint-disable-next-line import/no-unassigned-import -- it lets fuzz() find source lines
import '../../node.ts';
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { fuzz } from '../../api/fuzz.ts';
import { expectSafe, runs } from '../../api/property/index.ts';
import { ASYNC_CLASS, hostEdited } from '../../host/class/testing.ts';
import { checkProperty } from '../check-property.ts';
import { seedWithoutHeal } from '../without-heal.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { editedRaft } from './peers.ts';
import { runProgramAlone } from '../program.ts';

function expectFirst(report, name = '\\w+') {
  expect(report.match(/^ {2}(?:Violation|Look at) /gm)).toHaveLength(2);
  const first = report.trimStart().split('\n').slice(0, 5).join('\n');
  expect(first).toMatch(new RegExp(`^ {2}Look at {4}(?:near )?\\S+:\\d+ in ${name}\\b`, 'm'));
}

async function printed(cwd, line) {
  return (await runProgramAlone(line.split(' '), { cwd })).out;
}

test('the commands report the stall of a pure peer, with its history before its steps', async () => {
  const cwd = temporaryFolder();
  const { source } = editedRaft('2 * s.conf.voters', '2 / s.conf.voters');
  writeFileSync(join(cwd, 'peer.mjs'), source);
  const found = await printed(cwd, 'fuzz --peer peer.mjs --servers 3 --seeds 1..20 --jobs 1');
  expectFirst(found);
  expect(found).toMatch(/^History of the stall.*^In the end:.*^Shrunk from/ms);
  const [, file] = /^ {2}File +(\S+)/m.exec(found);
  expectFirst(await printed(cwd, `replay ${file} --peer peer.mjs`));
  expectFirst(await printed(cwd, `shrink ${file} --peer peer.mjs --runs 1`));
});

test('a class that votes twice is reported by the command, fuzz() and a property', async () => {
  const cwd = temporaryFolder();
  const peer = await hostEdited(cwd, ASYNC_CLASS, [[' || (this.votedFor ?? from) !== from', '']]);
  copyFileSync('examples/class/peer.ts', join(cwd, 'peer.ts'));
  const line = 'fuzz --peer peer.ts --servers 3 --seeds 1..20 --jobs 1 --no-shrink';
  expectFirst(await printed(cwd, line), 'onRequestVote');
  expectFirst(fuzz(peer, { servers: 3, shrink: 20 }).failures[0].shrunk.text, 'onRequestVote');
  const anyRun = runs(peer, { servers: 3, failures: temporaryFolder() });
  const { errorInstance } = await checkProperty(fc.property(anyRun, expectSafe), {
    endOnFailure: true,
  });
  expectFirst(errorInstance.message, 'onRequestVote');
});

test('so is a class that fails without faults', async () => {
  const cwd = temporaryFolder();
  const peer = await hostEdited(cwd, ASYNC_CLASS, [['rpc: call,', 'rpc: async () => id(),']]);
  copyFileSync('examples/class/peer.ts', join(cwd, 'peer.ts'));
  expectFirst(await printed(cwd, 'fuzz --peer peer.ts --jobs 1'));
  // Only the run without faults fails.
  expectFirst(fuzz(peer, { servers: 2, seeds: [seedWithoutHeal(peer)] }).failures[0].withoutFaults);
  const anyRun = runs(peer, { failures: temporaryFolder() });
  expectFirst((await checkProperty(fc.property(anyRun, expectSafe))).errorInstance.message);
});
