/** The compiler decides whether the API reference defines every name that its exports use. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../temporary-folder.ts';

/** The names that the package's dependencies define. */
const FOREIGN = ['fc'];

const codeIn = (text) => [...text.matchAll(/^```ts\n([^]*?)^```$/gm)].map(([, it]) => it).join('');

function undefinedNames(code, definitions) {
  const cwd = temporaryFolder();
  writeFileSync(join(cwd, 'page.ts'), `declare namespace page {\n${code}}`);
  writeFileSync(join(cwd, 'types.ts'), `// @ts-nocheck\ndeclare namespace page {\n${definitions}}`);
  const types = ['--types', 'node', '--typeRoots', resolve('node_modules/@types')];
  const tsc = [resolve('node_modules/typescript/bin/tsc'), '--noEmit', '--lib', 'esnext', ...types];
  const { stdout } = spawnSync(process.execPath, [...tsc, 'page.ts', 'types.ts'], {
    cwd,
    encoding: 'utf8',
  });
  const names = [...stdout.matchAll(/Cannot find (?:name|namespace) '(\w+)'/g)];
  return [...new Set(names.map(([, name]) => name))].filter((name) => !FOREIGN.includes(name));
}

test('the API reference defines every type that its exports use, or names the file of a long one', () => {
  const [exports, types] = readFileSync('docs/reference/api.md', 'utf8').split(
    '\n## Other types\n',
  );
  const long = [...types.matchAll(/`(\w+)` in `dist\//g)].map(([, name]) => name);
  // This name shows that the compiler has got as far as looking for names.
  const missing = undefinedNames(`${codeIn(exports)}type Probe = Missing;\n`, codeIn(types));
  expect(missing.filter((name) => !long.includes(name))).toEqual(['Missing']);
  expect(missing).not.toContain('ClientRequest');
  expect(types.split('\n').length).toBeLessThan(750);
});
