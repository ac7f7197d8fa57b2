/** New projects pass their type check under Yarn's Plug'n'Play, although `init` ran before Yarn did. */
import { copyFileSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { TEMPLATES } from '../../cli/commands/init/templates.ts';
import { run } from '../command-line.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { IS_RELEASE, leading } from '../tier.ts';
import { writeFiles } from '../write-files.ts';
import { tarball, User } from './installed.ts';

const YARN = `@yarnpkg/cli-dist@${IS_RELEASE ? 'latest' : '4.19.0'}`;

test.each(IS_RELEASE ? TEMPLATES : leading(TEMPLATES, 0, 1))('%s', async (kind) => {
  const devDependencies = { 'raft-sim': 'file:./raft-sim.tgz' };
  const files = { 'package.json': { devDependencies }, 'yarn.lock': '' };
  const user = new User(writeFiles(temporaryFolder(), files));
  // Yarn leaves a cache in the temporary folder.
  user.env['TMPDIR'] = temporaryFolder();
  user.env['YARN_NPM_REGISTRY_SERVER'] = user.succeed('npm config get registry').trim();
  copyFileSync(tarball(), join(user.folder, 'raft-sim.tgz'));
  expect((await run('init', kind, '--directory', user.folder)).code).toBe(0);
  user.succeed(`npx -y -p ${YARN} -c 'yarn install && yarn run typecheck'`);
  expect(existsSync(join(user.folder, '.pnp.cjs'))).toBe(true);
});
