import { runInNewContext } from 'node:vm';
import { expect, test } from '@jest/globals';
import { transformSync } from 'esbuild';
import { withAsyncNames } from './async-names.ts';
import { withoutProbes } from '../../lib/probes.ts';

const { code } = transformSync(
  `const save = () => note();
  class Raft {
    async save() { note(); await 0; note(); save(); await this.#flush(); await this.tick(); await this.delete(); }
    async #flush() { note(); }
    tick = async () => note();
    async delete({ from } = {}) { note(); await load().next(); }
  }
  async function* load() { note(); }
  new Raft().save();`,
  { supported: { 'async-await': false, 'async-generator': false } },
);

test('the top frame of an async body has the name of its function, which hides no variable', async () => {
  const names: unknown[] = [];
  const note = (): number =>
    names.push(/([#\w<>]+) \(/.exec(new Error('here').stack!.split('\n')[2]!)?.[1]);
  await runInNewContext(withAsyncNames(code), { note });
  expect(names).toEqual(['save', 'save', 'save', '#flush', 'tick', 'delete', 'load']);
});

test('the original text can be restored', () => {
  expect(withoutProbes(withAsyncNames(code))).toBe(code);
});
