import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { build } from 'esbuild';
import { copyProject, RELEASES } from './project.ts';
import { upgradePeer } from '../../sim/peer/deprecated.ts';
import { raft, scenarios } from '../../index.ts';
import { ciTest } from '../tiered-test.ts';
import { leading } from '../tier.ts';

const NEWEST_FIRST = leading(RELEASES.toReversed(), 2);

test.each(NEWEST_FIRST)(
  'a program written against %s prints what it printed then',
  async (release) => {
    const folder = copyProject(release);
    const outfile = join(folder, 'main.js');
    await build({
      entryPoints: [join(folder, 'main.ts')],
      outfile,
      bundle: true,
      format: 'esm',
      packages: 'external',
    });
    const printed = execFileSync(process.execPath, [outfile], { encoding: 'utf8', stdio: 'pipe' });
    expect(printed).toBe(readFileSync(join(folder, 'expected.txt'), 'utf8'));
  },
);

ciTest('members of cb26ade that have changed since give what they gave then', () => {
  const folder = copyProject('cb26ade');
  const printed = execFileSync(process.execPath, [join(folder, 'members.mjs')], {
    encoding: 'utf8',
  });
  expect(printed).toBe(readFileSync(join(folder, 'members.txt'), 'utf8'));
});

test('built-in peers and their copies do not go through the adapter', () => {
  // A mix of versions is already complete, so it never reaches the adapter.
  const peers = [raft, ...scenarios.map(({ peer }) => peer)].filter(
    (peer) => !('declaresKinds' in peer),
  );
  const copies = peers.map((peer) => ({ ...peer, claims: () => null }));
  expect([...peers, ...copies].filter((peer) => upgradePeer(peer) !== peer)).toEqual([]);
});
