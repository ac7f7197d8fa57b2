import { inspect } from 'node:util';
import { describe, expect, test } from '@jest/globals';
import { check } from '../../linearizability/index.ts';
import { agreeBeyondFields, hiddenContentOf } from './hidden-content.ts';

const KEY = Symbol('key');

const CHANGES = {
  'a list': (it) => it.list.splice(0),
  'a nested record': (it) => delete it.nested.record.a,
  'a Map': (it) => it.map.delete('a'),
  'a value in a Map': (it) => it.map.get('b').pop(),
  'a Set': (it) => it.set.clear(),
  bytes: (it) => it.bytes.fill(0),
  'a Date': (it) => it.date.setTime(5),
  'a part with toJSON': (it) => it.json.items.pop(),
  'a field with a symbol': (it) => it[KEY].pop(),
  'its own fields': (it) => delete it.list && (it.cache = 1),
  'a list through a closure': (it) => it.drain(),
};

class Parts {
  list = [1, 2];
  nested = { record: { a: 1, b: 2 } };
  map = new Map(Object.entries({ a: [1], b: [2] }));
  set = new Set([1]);
  bytes = Buffer.from('ab');
  date = new Date(1);
  json = { items: [1], toJSON: () => 1 };
  [KEY] = [1];
  drain = () => this.list.splice(0);
}

describe.each(Object.entries(CHANGES))('a getter that changes %s', (_, change) => {
  class Plain extends Parts {
    get value() {
      return change(this);
    }
  }
  class WithJson extends Plain {
    toJSON() {
      return this.list;
    }
  }
  class AfterPrivate extends Parts {
    #isOpen = true;
    get value() {
      return this.#isOpen && change(this);
    }
  }

  test.each([Plain, WithJson, AfterPrivate])('leaves an instance of %p intact', (Value) => {
    const value = new Value();
    hiddenContentOf([value], 'answer');
    hiddenContentOf([value], 'state');
    expect(inspect(value, { depth: null })).toBe(inspect(new Value(), { depth: null }));
  });
});

test.each([false, true])('a lazy answer is accepted twice (toJSON: %s)', (hasJson) => {
  const joined = new WeakMap();
  class Reply {
    chunks = ['o', 'k'];
    get text() {
      const rest = this.chunks.splice(0).join('');
      return joined.set(this, (joined.get(this) ?? '') + rest).get(this);
    }
  }
  if (hasJson) Reply.prototype.toJSON = () => 'ok';
  const model = { name: 'constant', initial: 0, apply: (state) => [state, new Reply()] };
  const output = new Reply();
  const history = [{ process: 'c1', input: 'read', output, began: 0, ended: 1 }];
  const verdicts = [check(model, history).verdict, check(model, history).verdict];
  expect([...verdicts, output.text]).toEqual(['linearizable', 'linearizable', 'ok']);
});

test('a getter that counts its calls still reveals a private field', () => {
  class Cell {
    #value;
    stats = { reads: 0 };
    constructor(value) {
      this.#value = value;
    }
    get value() {
      this.stats.reads++;
      return this.#value;
    }
  }
  expect([1, 2].map((it) => agreeBeyondFields(new Cell(1), new Cell(it)))).toEqual([true, false]);
});

test('a getter that redefines itself as a non-configurable field is not called', () => {
  class Memo {
    get value() {
      return Object.defineProperty(this, 'value', { value: 1, enumerable: true }).value;
    }
  }
  const memo = new Memo();
  hiddenContentOf(memo, 'state');
  expect(Object.keys(memo)).toEqual([]);
});
