import { cpSync, mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { PACKAGE } from '../../../test/program.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { runInFolder } from '../../../test/command-in-folder.ts';

test.each(['fuzz --seeds 1..1000 --jobs 2', 'replay 1'])(
  '%s ends with a usage error for incomplete kinds, and stores nothing',
  async (command) => {
    const cwd = temporaryFolder();
    cpSync('test/compatibility/stored/5dc65f86/projects/undeclared/peer.ts', join(cwd, 'peer.ts'));
    mkdirSync(join(cwd, 'node_modules'));
    symlinkSync(PACKAGE, join(cwd, 'node_modules/raft-sim'));
    const words = `${command} --servers 3 --peer peer.ts`.split(' ');
    const { code, out, err } = await runInFolder(words, { cwd });
    expect([code, out + err]).toEqual([
      2,
      expect.stringMatching(/E_USAGE: peer\.ts: .*`RequestVoteReply: null`/s),
    ]);
    expect(readdirSync(cwd).toSorted()).toEqual(['node_modules', 'peer.ts']);
  },
);
