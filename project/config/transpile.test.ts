/** The names of a pure peer's closures, which must cost nothing while it runs. @isolated */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runInNewContext } from 'node:vm';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { countableCode, COUNTERS_GLOBAL } from '../../lib/node/code-counters.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { copyWithCounters } from './counted-module.ts';
import { transpile, type UserModule } from './transpile.ts';

const SOURCE = `
const shadowed = () => 0;
globalThis.outer = shadowed;
globalThis.step = (fallback = () => 1) => {
  const arrow = () => 2;
  const shadowed = () => 3;
  const expression = function () { return 4; };
  function declared() { return 5; }
  let assigned;
  assigned = () => 6;
  const { member } = { member: () => 7 };
  return [fallback, arrow, shadowed, expression, declared, assigned, member];
};`;

const NAMES = ['fallback', 'arrow', 'shadowed', 'expression', 'declared', 'assigned', 'member'];

const file = join(temporaryFolder(), 'peer.ts');
let plain: UserModule;
let counted: UserModule;

beforeAll(async () => {
  writeFileSync(file, SOURCE);
  plain = await transpile(file);
  counted = copyWithCounters(plain, false);
});

// The product removes its folder only when the process exits.
afterAll(() => rmSync(new URL('..', plain.url), { recursive: true }));

/** Runs the bundle and its `step`, and counts the properties that they define. */
function observe({ url }: UserModule): unknown {
  const script = `let defined = 0;
    const define = Object.defineProperty;
    Object.defineProperty = (...all) => (defined++, define(...all));
    globalThis[Symbol.for(${JSON.stringify(COUNTERS_GLOBAL)})] = () => ({ reached: [], atLoad: new Map() });
    ${readFileSync(fileURLToPath(url), 'utf8')}
    JSON.stringify({ names: step().map(({ name }) => name), results: step().map((f) => f()), defined })`;
  return JSON.parse(runInNewContext(script) as string);
}

test.each([
  ['that replays and shrinks', () => plain],
  ['of a campaign', () => counted],
])('the copy %s names its closures without defining a property', (_, copy) => {
  expect(observe(copy())).toEqual({ names: NAMES, results: [1, 2, 3, 4, 5, 6, 7], defined: 0 });
});

test('the blocks of a coverage report have the names of the closures', () => {
  const { blocks } = countableCode.get(file)!();
  // esbuild does not name the default value of a parameter.
  expect(blocks.map(({ name }) => name)).toEqual(expect.arrayContaining(NAMES.slice(1)));
});
