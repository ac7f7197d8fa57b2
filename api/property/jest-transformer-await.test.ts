import { expect, test } from '@jest/globals';
import { transformSync } from 'esbuild';
import { compileFunction } from 'node:vm';
import { withoutTopLevelAwait } from './jest-transformer-await.ts';

const IMPORTS = "import { hostRaft, hostRaft as alias } from 'h'; import * as host from 'h';\n";

function load(source) {
  const text = withoutTopLevelAwait(IMPORTS + source, 'a.ts');
  expect(text.split('\n')).toHaveLength(source.split('\n').length + 1);
  const { code } = transformSync(text, { loader: 'ts', format: 'cjs' });
  const host = { hostRaft: { sync: (id) => ({ id }) } };
  return compileFunction(`${code}; return it`, ['require', 'module'])(() => host, {});
}

test.each([
  'export const it = await hostRaft(1)',
  'const it = Object(await hostRaft(1))',
  'const it = { ...(await hostRaft(1)) }',
  'const { it } = {\n  it: await /* é😀 */\n hostRaft<number>(1) }',
  'let it; for (const id of [1]) { it = await alias(id) }',
  'const it = await (host.hostRaft(1) as Promise<object>)',
  'const it = await hostRaft((await hostRaft(1)).id)',
  'const it = true ? await hostRaft(1) : await unreached()',
])('%j loads', (source) => expect(load(source)).toEqual({ id: 1 }));

test.each([
  'const text = `\nconst a = await hostRaft(1)`',
  'async function f() {\nconst a = await hostRaft(1) }',
  'class A { async f() { for await (const a of b); } g = async () => await 1 }',
  'await ) is no program',
])('%j stays as it is', (source) => expect(withoutTopLevelAwait(source, 'a.ts')).toBe(source));

test.each([
  'await other()',
  'const it = await Promise.all([hostRaft(1)])',
  'const it = await hostRaft(await 1)',
  'for await (const it of []);',
  'await using it = null',
])('%j gets its line and a remedy', (source) => {
  expect(() => load(source)).toThrow(/^a\.ts:2: .* into beforeAll/);
});

test('the decorators of NestJS are parsed', () => {
  const source = '@A() export class B { constructor(@C() private c) {} }\nawait hostRaft(1)';
  expect(withoutTopLevelAwait(source, 'a.ts')).toContain('\n hostRaft.sync(1)');
});
