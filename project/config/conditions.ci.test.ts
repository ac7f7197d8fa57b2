// @isolated: it removes the folder of all bundles.
/** Every bundle of the user's code obeys `customConditions`. */
import { readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { compilerSettings } from '../../cli/watch/project-files.ts';
import { bundleEngine } from '../../explorer/code/bundle-engine.ts';
import { bundleGuest } from '../../host/bundle/bundle.ts';
import { runProgramAlone } from '../../test/program.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { writeFiles } from '../../test/write-files.ts';
import { transpile } from './transpile.ts';

const SOURCE = { compilerOptions: { customConditions: ['@acme/source'] } };
const exports = { '@acme/source': './src.ts', default: './dist.js' };
const references = [
  { path: '../gone' },
  { path: './tsconfig.spec.json' },
  { path: './tsconfig.lib.json' },
];
const REFERENCED = {
  'app/tsconfig.json': { files: [], references },
  'app/tsconfig.spec.json': { compilerOptions: { customConditions: [] }, include: ['*.spec.ts'] },
  'app/tsconfig.lib.json': { extends: '../base.json', references: [{ path: '.' }] },
};

function workspace(files) {
  const root = writeFiles(temporaryFolder(), {
    'base.json': SOURCE,
    'config.ts': "export { default } from './app/peer.ts';",
    'app/peer.ts': "import a from 'core'; import b from 'installed'; export default () => [a, b];",
    'core/package.json': { exports },
    'core/src.ts': "export default 'FROM_SOURCE';",
    'core/dist.js': "export default 'FROM_BUILD';",
    'node_modules/installed/package.json': { exports },
    'node_modules/installed/dist.js': 'module.exports = 1;',
    ...files,
  });
  symlinkSync('../core', join(root, 'node_modules/core'));
  return root;
}

let url;

// The product removes its folder only when the process exits.
afterAll(() => url && rmSync(new URL('..', url), { recursive: true }));

const OWN = { 'app/tsconfig.json': SOURCE };

test.each([
  { title: 'its own option', files: OWN },
  {
    title: "Nx's base",
    files: { 'app/tsconfig.json': { extends: '../base.json', files: [], include: [], references } },
  },
  { title: 'a referenced project', files: REFERENCED },
  { title: 'a missing base', files: { 'app/tsconfig.json': { extends: 'gone', ...SOURCE } } },
  { title: 'an entry outside the project', files: OWN, entry: 'config.ts' },
  {
    title: 'no build',
    files: { ...OWN, 'core/package.json': { exports: { ...exports, default: './gone.js' } } },
  },
  { title: 'installed sources', files: { ...OWN, 'node_modules/installed/src.ts': 'not code' } },
  { title: 'no tsconfig', files: {}, expected: 'FROM_BUILD' },
  { title: 'no option', files: { 'app/tsconfig.json': {} }, expected: 'FROM_BUILD' },
  {
    title: "another package's option",
    files: {
      'app/tsconfig.json': { references: [{ path: '../core' }] },
      'core/tsconfig.json': SOURCE,
    },
    expected: 'FROM_BUILD',
  },
])(
  'commands, realms and pages agree with $title',
  async ({ files, entry = 'app/peer.ts', expected = 'FROM_SOURCE' }) => {
    const path = join(workspace(files), entry);
    url = new URL((await transpile(path)).url);
    const texts = [
      readFileSync(url, 'utf8'),
      (await bundleGuest(path, {})).guest.text,
      (await bundleEngine({ config: path })).program,
    ];
    expect(texts.flatMap((text) => text.match(/FROM_(?:SOURCE|BUILD)/g))).toEqual([
      expected,
      expected,
      expected,
    ]);
  },
);

test('the watch observes the base of a referenced project', () => {
  const root = workspace(REFERENCED);
  expect(compilerSettings([join(root, 'app/peer.ts')])).toContain(join(root, 'base.json'));
});

test('a command finds a bug that is newer than the build', async () => {
  const cwd = workspace({
    ...REFERENCED,
    'app/peer.ts': `import { createRaftPeer } from 'raft-sim/raft'; import rules from 'core';
      export default { ...createRaftPeer(rules), name: 'acme' };`,
    'core/src.ts': 'export default { mayVoteFor: () => true };',
    'core/dist.js': 'export default {};',
  });
  const file = resolve('scenarios/regressions/two-votes-in-a-term.json');
  expect(await runProgramAlone(['replay', file, '--peer', 'app/peer.ts'], { cwd })).toMatchObject({
    code: 1,
    out: expect.stringContaining('Vote Once'),
  });
});
