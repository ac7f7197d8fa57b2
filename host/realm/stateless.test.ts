import { expect, test } from '@jest/globals';
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { leading } from '../../test/tier.ts';
import { bundleGuest } from '../bundle/bundle.ts';

const entry = join(temporaryFolder(), 'guest.ts');

async function isStateless(top: string, body: string): Promise<boolean> {
  writeFileSync(entry, `${top}\nexport default function boot(x) { ${body} }`);
  return (await bundleGuest(entry, {})).isStateless;
}

test('definitions and constants are no state', async () => {
  const top = `const MS = 2 * 75;
    const NAME = 'a';
    const twice = (n) => 2 * n;
    class Failure extends Error {}
    class Raft { #n = MS; async step(n) { let MS = 0; MS++; return new Raft(twice(MS), NAME); } }`;
  const body = 'return [new Raft(), new Failure(), x instanceof Failure, { twice: x.map(twice) }];';
  expect(await isStateless(top, body)).toBe(true);
  for (const adapter of ['examples/class/adapter.ts', 'test/guests/sync-adapter.ts']) {
    expect((await bundleGuest(resolve(adapter), {})).isStateless).toBe(true);
  }
});

test.each(
  leading(
    [
      ['let n = 0;', 'n++;'],
      ['const seen = new Map();', 'return seen;'],
      ['function f() {}', 'const self = f; self.n = 1;'],
      ['class A {}', 'Object.assign(A, x);'],
      ['class A {}', 'return [...A.list ??= []];'],
      ['const f = () => 1;', 'return x ? f : null;'],
      ['class A { f() { Object.getPrototypeOf(this).n = 1; } }', 'return new A();'],
      ['class A { f() { const { constructor } = this; x(constructor); } }', 'return new A();'],
      ['class A { f() { this.f.n = 1; } }', 'return new A();'],
      ['class A { #f() {} g() { x(this.#f); } }', 'return new A();'],
      ['let n = 0;', '[n] = x;'],
      ['let n = 0;', 'for (n of x);'],
      ['let n;', 'return n ??= x;'],
      ['const a = 1, list = [];', 'return [a, list];'],
      ['const f = () => 1, list = [];', 'return [f(), list];'],
      ['const f = () => { x(); }, list = [];', 'return [f(), list];'],
      ['const A = class {}, list = [];', 'return [new A(), list];'],
      ['const pattern = /e/g;', 'return pattern.test(x);'],
      ['const ms = Math.random();', 'return ms;'],
      ['const next = (() => { let n = 0; return () => n++; })();', 'return next();'],
      ['function f() {}', 'f = x;'],
      ['function f() {}', 'f.n = 1;'],
      ['class A { static n = 0; }', 'return new A();'],
      ['class A { static #n = 0; f() { A.#n++; } }', 'return new A();'],
      ['class A { static f() { this.n = 1; } }', 'return new A();'],
      ['class A { f() { A.n = 1; } }', 'return new A();'],
      ['class A { f() { this.constructor.n = 1; } }', 'return new A();'],
      ['class A extends mix(Object) {}', 'return new A();'],
      ['let n = 0;', "return [n, eval('n++')];"],
      ['setTimeout(() => {});', ''],
    ],
    2,
  ),
)('%s with %s may be state', async (top, body) => {
  expect(await isStateless(top, body)).toBe(false);
});
