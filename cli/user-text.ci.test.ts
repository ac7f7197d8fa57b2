/** What the commands print of the user's own text. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { projectWith } from '../test/linked-project.ts';
import { runProgramAlone } from '../test/program.ts';

test("no command sends the escape codes in an invariant's name to a pipe or a log", async () => {
  const cwd = projectWith({
    'peer.mjs': `import { raft, withInvariant } from 'raft-sim';
const name = 'A \\x1b[31mred\\x1b]0;title\\x07\\r name';
export default withInvariant({ ...raft, name: 'mine' }, { name, holds: (state) => raft.view(state).term === 0 });`,
  });
  const printed = async (...args) => {
    const { out, err } = await runProgramAlone([...args, '--peer', 'peer.mjs'], { cwd });
    return out + err;
  };
  const few = ['--seeds', '1..1', '--jobs', '1'];
  const logs = ['--reporter', 'console', '--reporter', 'console=log'];
  const texts = {
    fuzz: await printed('fuzz', ...few, ...logs),
    log: readFileSync(join(cwd, 'log'), 'utf8'),
  };
  const file = `failures/${readdirSync(join(cwd, 'failures')).find((it) => it.endsWith('.json'))}`;
  for (const command of ['replay', 'shrink', 'explore'])
    texts[command] = await printed(command, file);
  for (const [command, text] of Object.entries(texts)) {
    expect([command, text]).toEqual([command, expect.stringContaining('\\u{d} name')]);
    expect([command, /(?!\n)\p{Cc}/u.exec(text)?.[0]]).toEqual([command, undefined]);
  }
});

test("a failed trial gives its error, and no warning of raft-sim's own variables", () => {
  const cwd = projectWith({
    'main.mjs': `import * as fc from 'fast-check';
import { createRaftPeer } from 'raft-sim';
import { expectSafe, runs } from 'raft-sim/property';
const anyRun = runs(createRaftPeer({ mayVoteFor: () => true }), { peerModule: 'missing.mjs', failures: null });
await fc.assert(fc.property(anyRun, expectSafe), { seed: 1 }).catch(({ cause }) => console.log(cause.message));`,
  });
  const text = execFileSync(process.execPath, ['main.mjs'], {
    cwd,
    encoding: 'utf8',
    stdio: 'pipe',
  });
  expect(text.replaceAll(/\s+/g, ' ')).toContain(
    'A trial of this command failed: raft-sim: E_FILE',
  );
});
