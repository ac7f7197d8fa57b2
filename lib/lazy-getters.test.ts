/** A getter that fills a visible part from a private field must reveal that field, and leave no trace. */
import { inspect } from 'node:util';
import { describe, expect, test } from '@jest/globals';
import { packAnswer, unpackAnswer } from '../host/realm/answers.ts';
import { check } from '../linearizability/index.ts';
import { agreeBeyondFields, hiddenContentOf, hiddenDifference } from './values/hidden-content.ts';

class View {
  #part;
  constructor(part) {
    this.#part = part;
  }
  get part() {
    return this.#part;
  }
}

class Labelled extends View {
  label = 0;
}

/** Each row makes an empty part, and fills it with a number. */
const PARTS = {
  'a list': [() => [], (it, n) => it.push(n)],
  'a nested record': [() => ({ a: { b: {} } }), (it, n) => (it.a.b.c = n)],
  'a Map': [() => new Map(), (it, n) => it.set('a', n)],
  'a value in a Map': [() => new Map([['a', []]]), (it, n) => it.get('a').push(n)],
  'a Set': [() => new Set(), (it, n) => it.add(n)],
  'the last of nine bytes': [() => new Uint8Array(9), (it, n) => (it[8] = n)],
  'an unaligned Buffer': [() => Buffer.alloc(9).subarray(1), (it, n) => (it[6] = n)],
  'a Date': [() => new Date(0), (it, n) => it.setTime(n)],
  'an instance with a private field': [() => new Labelled(0), (it, n) => (it.label = n)],
  'a list of such instances': [() => [], (it, n) => it.push(new View(n))],
};

/** The ways in which a result can lead to the part. */
const RESULTS = {
  itself: (part) => part,
  nested: (part) => ({ a: [part] }),
  Map: (part) => new Map([['a', part]]),
  Set: (part) => new Set([part]),
  private: (part) => new View(part),
  accessor: (part) => ({
    get part() {
      return part;
    },
  }),
  toJSON: (part) =>
    new (class {
      toJSON() {
        return [part];
      }
    })(),
  iterable: (part) =>
    new (class {
      #part = part;
      *[Symbol.iterator]() {
        yield* [this.#part];
      }
      get all() {
        return [...this];
      }
    })(),
};

function lazyClass([empty, fill], wrap, fillsOnce) {
  return class Page {
    #content;
    #isFilled = false;
    part = empty();
    stats = { reads: 0 };
    constructor(content) {
      this.#content = content;
    }
    #load() {
      this.stats.reads++;
      if (!this.#isFilled) fill(this.part, this.#content);
      this.#isFilled = fillsOnce;
    }
    get cached() {
      return this.part;
    }
    get isLoaded() {
      this.#load();
      return true;
    }
    get items() {
      this.#load();
      return wrap(this.part);
    }
  };
}

const AGREE = {
  answers: agreeBeyondFields,
  states: (a, b) =>
    hiddenDifference(hiddenContentOf(a, 'state'), hiddenContentOf(b, 'state')) === null,
  hosted: (a, b) => agreeBeyondFields(unpackAnswer(packAnswer(a)), b),
};

describe.each(Object.entries(PARTS))('a getter that fills %s', (_, part) => {
  test.each([false, true])('is compared by its whole result (only once: %s)', (fillsOnce) => {
    for (const [result, wrap] of Object.entries(RESULTS)) {
      const Page = lazyClass(part, wrap, fillsOnce);
      for (const [use, agree] of Object.entries(AGREE)) {
        const page = new Page(1);
        const agrees = [1, 2, 1].map((content) => agree(page, new Page(content)));
        expect({ result, use, agrees }).toEqual({ result, use, agrees: [true, false, true] });
        expect(inspect(page, { depth: null })).toBe(inspect(new Page(1), { depth: null }));
      }
    }
  });
});

test.each([false, true])('a wrong lazy answer is not linearizable (only once: %s)', (fillsOnce) => {
  const Page = lazyClass(PARTS['a list'], RESULTS.itself, fillsOnce);
  const model = { name: 'page', initial: 1, apply: (state) => [state, new Page(state)] };
  const verdicts = [new Page(1), new Page(2)].map(
    (output) => check(model, [{ process: 1, input: 'list', output, began: 0, ended: 1 }]).verdict,
  );
  expect(verdicts).toEqual(['linearizable', 'not-linearizable']);
});

test('a result is still compared if its getter fills a part differently each time', () => {
  let calls = 0;
  class Logged {
    #value;
    log = [];
    constructor(value) {
      this.#value = value;
    }
    get entry() {
      this.log.push(calls++);
      return [this.#value, this.log];
    }
  }
  expect([1, 2].map((it) => agreeBeyondFields(new Logged(1), new Logged(it)))).toEqual([
    true,
    false,
  ]);
});

test('a part that was filled once counts as it is after its owner has changed it', () => {
  const page = new (lazyClass(PARTS['a list'], RESULTS.itself, true))(1);
  hiddenContentOf(page, 'answer');
  page.part.push(7);
  expect(hiddenContentOf(page, 'answer').readings['.items'].texts).toEqual(['[7]']);
});

test('a state that holds a lazy instance reads the same each time', () => {
  class Book {
    page = new (lazyClass(PARTS['a list'], RESULTS.itself, true))(1);
    get items() {
      return this.page.part;
    }
  }
  const book = new Book();
  expect(AGREE.states(book, book)).toBe(true);
});

test('getters that each fill a part once are all compared', () => {
  class Triple extends lazyClass(PARTS['a list'], RESULTS.itself, true) {
    #pending;
    constructor(a, b, c) {
      super(c);
      this.#pending = { a: [a], b: [b] };
    }
    #take(name) {
      if (this.#pending[name].length > 0) this[name] = this.#pending[name].pop();
      return this[name];
    }
    get first() {
      return this.#take('a');
    }
    get second() {
      return this.#take('b');
    }
    get items() {
      return super.items;
    }
  }
  for (const agree of Object.values(AGREE)) {
    const triple = new Triple(1, 1, 1);
    const agrees = [
      new Triple(1, 1, 2),
      new Triple(1, 2, 1),
      new Triple(2, 1, 1),
      new Triple(1, 1, 1),
    ].map((other) => agree(triple, other));
    expect(agrees).toEqual([false, false, false, true]);
  }
});

test('a getter of a state may show what the toJSON of a part leaves out', () => {
  class Local extends View {
    toJSON() {
      return null;
    }
  }
  class State {
    constructor(server) {
      this.local = new Local(server);
    }
    get server() {
      return this.local.part;
    }
  }
  expect(AGREE.states(new State(1), new State(2))).toBe(true);
});

test('a cache that its getter has emptied counts as empty', () => {
  class Queue {
    #items;
    #isStale;
    view = [];
    set(items) {
      [this.#items, this.#isStale] = [items, true];
      return this;
    }
    get items() {
      if (this.#isStale) this.view.splice(0, Infinity, ...this.#items);
      this.#isStale = false;
      return this.view;
    }
  }
  const contents = [[1], [], [2]];
  for (const agree of Object.values(AGREE)) {
    const queue = new Queue();
    for (const items of contents) {
      queue.set(items);
      expect(contents.filter((other) => agree(queue, new Queue().set(other)))).toEqual([items]);
    }
  }
});

test('a getter is compared although its result counts the hits and misses of its cache', () => {
  class Page {
    #value;
    #cache;
    hits = 0;
    misses = 0;
    constructor(value) {
      this.#value = value;
    }
    get items() {
      this[this.#cache === undefined ? 'misses' : 'hits']++;
      return [(this.#cache ??= this.#value), this.hits + this.misses];
    }
  }
  expect([1, 2].map((it) => agreeBeyondFields(new Page(1), new Page(it)))).toEqual([true, false]);
});

test('a getter that notes in a WeakMap that it has sorted a field still gives it sorted', () => {
  const flags = new WeakMap();
  class Table {
    rows = [2, 1];
    get sorted() {
      const own = flags.get(this) ?? {};
      if (!own.isSorted) this.rows.sort((a, b) => a - b);
      own.isSorted = true;
      return this.rows;
    }
  }
  const table = new Table();
  flags.set(table, {});
  hiddenContentOf(table, 'answer');
  expect(table.sorted).toEqual([1, 2]);
});

test('a getter that fills a part from a WeakMap is compared', () => {
  const hidden = new WeakMap();
  class Page {
    rows = [];
    constructor(value) {
      hidden.set(this, { value });
    }
    get items() {
      if (this.rows.length === 0) this.rows.push(hidden.get(this).value);
      return this.rows;
    }
  }
  for (const agree of Object.values(AGREE))
    expect([1, 2].map((value) => agree(new Page(1), new Page(value)))).toEqual([true, false]);
});

test('a getter that moves content into a WeakMap is not called', () => {
  const hidden = new WeakMap();
  class Outbox {
    pending = [{ ttl: undefined }];
    get rows() {
      return hidden.set(this, [...(hidden.get(this) ?? []), ...this.pending.splice(0)]).get(this);
    }
  }
  const outbox = new Outbox();
  hiddenContentOf(outbox, 'answer');
  expect(outbox.rows).toHaveLength(1);
});

test('a getter that sorts a field and keeps it in a WeakMap still gives it sorted', () => {
  const memo = new WeakMap();
  class Table {
    rows = [2, 1];
    get sorted() {
      if (!memo.has(this))
        memo.set(
          this,
          this.rows.sort((a, b) => a - b),
        );
      return memo.get(this);
    }
  }
  const table = new Table();
  hiddenContentOf(table, 'answer');
  expect(table.sorted).toEqual([1, 2]);
});
