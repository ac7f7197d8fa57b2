import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { newUser } from './installed.ts';
import { followClassTutorial } from './tutorial.ts';

test('the tutorial for classes and the shipped examples work from the tarball', async () => {
  const user = newUser();
  await followClassTutorial(user);
  expect(existsSync(join(user.folder, 'scenarios/regressions/early-vote.test.ts'))).toBe(true);

  const [cli, shipped] = ['npx --no -- raft-sim', 'node_modules/raft-sim'];
  user.succeed(`${cli} lab TestPersist12C --peer ${shipped}/lab/examples/complete/raft.ts`);
  user.succeed(`${cli} replay 1 --peer ${shipped}/examples/wasm/peer.ts`);
});
