/** A transpiled module gets the same imports as it does in the project's tests. @isolated */
import { execFileSync } from 'node:child_process';
import { cpSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from '@jest/globals';
import { runProgramAlone } from '../../test/program.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { writeFiles } from '../../test/write-files.ts';
import { digestSources } from './source-digest.ts';
import { transpile, type UserModule } from './transpile.ts';

const COMPILED = "Object.defineProperty(exports, '__esModule', { value: true });";

const root = writeFiles(realpathSync(temporaryFolder()), {
  'app/package.json': { imports: { '#own/*': './src/*.ts' }, sideEffects: false },
  'app/tsconfig.json': { compilerOptions: { paths: { '@/*': ['./src/*'] } } },
  'app/src/own.ts': "export enum Own { It = 'own' }",
  'app/src/effect.ts': "globalThis.it = 'effect'; export {};",
  'app/src/where.cjs': 'exports.it = __dirname;',
  'app/src/meta.ts': 'export const it = import.meta.filename;',
  'rules/package.json': { type: 'module', exports: './index.ts' },
  'rules/index.ts': "export * from './vote';",
  'rules/vote.ts': "export const it: string = 'sibling', unique = {};",
  'node_modules/dual/package.json': {
    exports: { module: './bundler.js', import: './index.mjs', require: './index.cjs' },
  },
  'node_modules/dual/bundler.js': "export default 'bundled';",
  'node_modules/dual/index.mjs': "export default 'imported';",
  'node_modules/dual/index.cjs': "module.exports = 'required';",
  'node_modules/computed/index.js': "Object.assign(exports, { it: 'computed' });",
  'node_modules/compiled/index.js': `${COMPILED} exports.default = 'default';`,
  'node_modules/compiled/named.js': `${COMPILED} exports.it = 'named';`,
  'node_modules/compiled/data.json': '"data"',
  'node_modules/awaits/package.json': { type: 'module' },
  'node_modules/awaits/index.js': "export default await 'awaited';",
  'node_modules/typed/package.json': { main: 'index.ts' },
  'node_modules/typed/index.ts': "export default 'typed' as string;",
  'private/var/T/.keep': '',
});
symlinkSync('../rules', join(root, 'node_modules/rules'));
symlinkSync('../rules', join(root, 'app/linked'));
symlinkSync('../../app', join(root, 'private/var/app'));
symlinkSync('private/var', join(root, 'var'));

let last: UserModule;

// The product removes its folder only when the process exits.
afterAll(() => rmSync(new URL('..', last.url), { recursive: true }));

async function transpiled(text: string, path = 'app/peer.ts'): Promise<UserModule> {
  writeFiles(root, { [path]: `${text}; process.stdout.write(String(it));` });
  return (last = await transpile(join(root, path)));
}

test.each([
  ["import { it } from 'rules'", 'sibling'],
  ["import { Own } from '#own/own'; const it = Own.It", 'own'],
  ["import { Own } from '@/own'; const it = Own.It", 'own'],
  ["import { Own } from './src/own.js'; const it = Own.It", 'own'],
  ["import './src/effect'", 'effect'],
  ["import it from 'dual'", 'imported'],
  ["const it = require('dual')", 'required'],
  ["import { it } from 'computed'", 'computed'],
  ["import it from 'compiled'", 'default'],
  ["import all from 'compiled/named'; const { it } = all", 'named'],
  ["import it from 'compiled/data.json'", 'data'],
  ["import it from 'awaits'", 'awaited'],
  ["import it from 'typed'", 'typed'],
  ['const it = __filename', join(root, 'app/peer.ts')],
  ["const __dirname = 'declared', it = __dirname", 'declared'],
  ["import { it } from './src/where.cjs'", join(root, 'app/src')],
  ["import { it } from './src/meta.ts'", join(root, 'app/src/meta.ts')],
  [
    "import { unique } from 'rules'; import * as b from './linked/vote.ts'; const it = unique === b.unique",
    'true',
  ],
])('%s', async (text, expected) => {
  const bundle = fileURLToPath((await transpiled(text)).url);
  expect(execFileSync(process.execPath, [bundle], { encoding: 'utf8' })).toBe(expected);
});

test('the digest covers a sibling package, and the digest without it is still known', async () => {
  const text = "import { it } from 'rules'; import './src/own.ts'; import 'computed'";
  const own = ['peer.ts', 'src/own.ts'];
  const digestOf = (files: string[]): string => digestSources(join(root, 'app'), files).code;
  expect(await transpiled(text, 'var/app/peer.ts')).toMatchObject({
    code: digestOf(['../rules/index.ts', '../rules/vote.ts', ...own]),
    formerCodes: expect.arrayContaining([digestOf(own)]),
    externals: [join(root, 'node_modules/computed/index.js')],
  });
});

test('an exception has its line although the temporary folder is linked', async () => {
  writeFiles(root, { 'throws.ts': "type Unused = 1;\n\nthrow new Error('here');" });
  const options = { cwd: root, env: { TMPDIR: join(root, 'var/T') } };
  const { err } = await runProgramAlone(['replay', '1', '--peer', 'throws.ts'], options);
  expect(err.replace(`${root}/`, '')).toMatch(/thrown at\s+throws\.ts:3:7/);
});

test('a hosted class may find its adapter with __dirname', async () => {
  cpSync('examples/class', join(root, 'class'), { recursive: true });
  writeFiles(root, {
    'class/it.ts': `import { join } from 'node:path'; import { hostRaft } from 'raft-sim/host';
      export default hostRaft.sync({ entry: join(__dirname, 'adapter.ts') });`,
  });
  const args = ['replay', 'adaptive-5:3', '--servers', '3', '--peer', 'class/it.ts'];
  expect(await runProgramAlone(args, { cwd: root })).toMatchObject({ code: 0 });
});
