/** Real packages must give the same results after every rewrite as in plain Node. */
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../temporary-folder.ts';
import { asClass, asPurePeer, inNode } from './testing.ts';
import { leading } from '../tier.ts';

/** A package, one of its modules, and an expression that uses the module as `m`. */
const USES = [
  [
    'acorn',
    'dist/acorn.mjs',
    "m.parse('class A { #b = async (c) => `${c}` }', { ecmaVersion: 2024 })",
  ],
  [
    'acorn',
    'dist/acorn.js',
    "m.default.parse('for (const a of /b/u) c?.()', { ecmaVersion: 2024 })",
  ],
  [
    'zod',
    'index.js',
    "await m.object({ a: m.email(), b: m.array(m.int()) }).safeParseAsync({ a: 'x', b: [1.5] }).then((r) => r.error.issues)",
  ],
  [
    'fast-check',
    'lib/fast-check.js',
    'await m.assert(m.property(m.array(m.nat()), (a) => a.length < 3), { seed: 1 }).catch((e) => e.message)',
  ],
  ['pure-rand', 'lib/esm/generator/xoroshiro128plus.js', 'm.xoroshiro128plus(7).next()'],
  [
    'preact',
    'dist/preact.mjs',
    "m.toChildArray([m.h('a', { b: 1 }, 'c'), null, [2]]).map((c) => c.props ?? c)",
  ],
  ['@noble/hashes', 'sha2.js', '[...m.sha512(new Uint8Array(200))]'],
  ['@jridgewell/sourcemap-codec', 'dist/sourcemap-codec.mjs', "m.decode('AAAA,IAAM;AACN')"],
  ['commander', 'lib/help.js', "new m.Help().boxWrap('word '.repeat(30), 40)"],
  ['path-browserify', 'index.js', "m.default.relative('/a/b/../c', '/a/d')"],
] as const;

test.each(leading(USES, 0, 2))('%s/%s', async (name, module, expression) => {
  const folder = temporaryFolder();
  // Only code outside node_modules gets counters.
  cpSync(join('node_modules', name), join(folder, 'copy'), { recursive: true });
  cpSync('node_modules/pure-rand', join(folder, 'node_modules/pure-rand'), { recursive: true });
  const file = join(folder, 'main.mjs');
  writeFileSync(
    file,
    `import * as m from './copy/${module}'; export default async () => ${expression};`,
  );
  const expected = inNode(file);
  expect(expected).not.toBeNull();
  expect(await asClass(file)).toEqual(Array(4).fill(expected));
  expect(await asPurePeer(file)).toEqual(Array(4).fill(expected));
});
