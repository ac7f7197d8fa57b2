import { expect, test } from '@jest/globals';
import { withMembers } from './with-members.ts';

class Counter {
  name = 'counter';
  #count = 0;
  add(): number {
    return ++this.#count;
  }
}

class Named extends Counter {
  tell(): string {
    return `${this.name} ${this.add()}`;
  }
}

test('methods stay bound to their object, including inherited ones', () => {
  const changed = withMembers(new Named(), { name: 'other' });
  expect([changed.name, changed.tell(), changed.add()]).toEqual(['other', 'counter 1', 2]);
  expect(Object.hasOwn(changed, 'toString')).toBe(false);
});

test('does not modify the original object', () => {
  const given = { a: 1, b: (): number => 2 };
  expect(withMembers(given, { a: 3 })).toEqual({ a: 3, b: expect.any(Function) });
  expect(given.a).toBe(1);
});
