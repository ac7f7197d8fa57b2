/** Every kind of report shows the notes. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { runInFolder } from '../../test/command-in-folder.ts';

function project(source, file, ...edit) {
  const cwd = temporaryFolder();
  cpSync(source, cwd, { recursive: true });
  writeFileSync(join(cwd, file), readFileSync(join(cwd, file), 'utf8').replace(...edit));
  return async (words) => {
    const { code, out } = await runInFolder([...words.split(' '), '--peer', 'peer.ts'], {
      cwd,
    });
    return { code, text: out.replaceAll(/\s+/g, ' ') };
  };
}

test.each(['fuzz --no-shrink --seeds', 'replay'])(
  '%s says below the sentence that a safe Raft may violate a check',
  async (command) => {
    const run = project(
      'examples/class',
      'adapter.ts',
      'matchIndex };',
      'matchIndex, ...{ leader: leader && (leader % 3) + 1 } };',
    );
    const { code, text } = await run(`${command} adaptive-5:1 --servers 3`);
    expect(code).toBe(1);
    expect(text).toMatch(
      /Violation [^.]*\. Look at .* Note A safe Raft may violate .*--without "Leader Truth"/,
    );
    expect(text).toContain('wrong answer from `show().leader`');
  },
);

test('a pass shows a wrong answer too', async () => {
  const run = project('examples/class', 'adapter.ts', 'storage.entries()', '$&, votedFor: null');
  const { code, text } = await run('fuzz --seeds calm:1');
  expect([code, text]).toEqual([0, expect.stringContaining('what is loaded from `storage`')]);
});

test('a read without a quorum has the note on leases', async () => {
  const run = project('examples/class', 'adapter.ts', '() => raft.read()', '() => {}');
  expect((await run('replay adaptive-5:1 --servers 3')).text).toMatch(
    /committed a write\. (?:Look at .* )?Note If a lease/,
  );
});
