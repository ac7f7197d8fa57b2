/** Follows the README and the first tutorial, with the packed package in a Jest project. */
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { commandsIn, read } from '../docs/pages.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { newUser, type User } from './installed.ts';
import { follow, withFixedSeed } from './tutorial.ts';

const TUTORIAL = { page: 'docs/tutorial.md', columns: 100 };
const PROPERTY = '## Test a property';

let user: User;
let generatedTest: string;

const { TMPDIR } = process.env;
afterAll(() => void (process.env['TMPDIR'] = TMPDIR));

beforeAll(async () => {
  // The project's Jest leaves its cache there.
  process.env['TMPDIR'] = temporaryFolder();
  // Another version of fast-check may draw other seeds than the pages show.
  const { devDependencies } = JSON.parse(read('package.json'));
  user = newUser(...['jest', 'fast-check'].map((it) => `-DE ${it}@${devDependencies[it]}`));
  await follow(user, { ...TUTORIAL, from: '## Create', to: PROPERTY, exitCodes: [0, 0] });
  generatedTest = read(join(user.folder, 'raft.test.ts'));
});

test('the README creates the same project as the tutorial', () => {
  const commands = commandsIn(read(TUTORIAL.page)).map(({ command }) => command);
  const setUp = commands.slice(0, commands.indexOf('npm test')).join('\n');
  expect(read('README.md')).toContain(`${setUp.replace(/[\d.]+(?=\.tgz)/, '*')}\n\`\`\``);
});

test("the README's property fails as shown", async () => {
  const readme = { page: 'README.md', from: PROPERTY, columns: 100 };
  await follow(user, { ...readme, exitCodes: [1] });
  expect(readdirSync(join(user.folder, 'failures'))).toContainEqual(
    expect.stringMatching(/\.json$/),
  );
});

test('the tutorial leads from that failure to a project that passes', async () => {
  rmSync(join(user.folder, 'failures'), { recursive: true, force: true });
  writeFileSync(join(user.folder, 'raft.test.ts'), withFixedSeed(generatedTest));
  await follow(user, { ...TUTORIAL, from: PROPERTY, exitCodes: [1, 1, 0, 0, 0, 0, 0, 0] });
  expect(read(join(user.folder, 'scenarios/regressions/two-votes.json'))).toContain('Vote Once');
});

test("the README's property passes after the repair, and warns only of the gaps that it has not accepted", () => {
  const [, code] = /```ts\n([^]*?)```/.exec(read('README.md'))!;
  // Vitest has no preset that raises the timeout.
  expect(code).toMatch(/\}, 120_000\);\n$/);
  writeFileSync(join(user.folder, 'raft.test.ts'), withFixedSeed(code!));
  const { status, stdout } = user.run('npm test -- raft.test.ts 2>&1');
  expect([status, stdout.match(/RAFT_SIM_\w+|membership changes|replies to clients/g)]).toEqual([
    0,
    ['RAFT_SIM_UNTESTED', 'replies to clients', 'replies to clients'],
  ]);
});
