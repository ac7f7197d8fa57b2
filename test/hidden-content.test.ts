/** However a value hides its content, no wrong history passes silently, and no right one fails. */
import { runInNewContext } from 'node:vm';
import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { transformSync } from '@swc/core';
import { run } from '../api/run.ts';
import { hostEdited, runSeeds, STORE_CLASS } from '../host/class/testing.ts';
import { packAnswer, unpackAnswer } from '../host/realm/answers.ts';
import { check } from '../linearizability/check.ts';
import { nondeterministic, register } from '../linearizability/index.ts';
import { raft } from '../raft/index.ts';
import { replicaOf } from '../sim/clients/sessions.ts';
import { sameCommand } from '../sim/node/commands.ts';
import { temporaryFolder } from './temporary-folder.ts';
import { ciTest } from './tiered-test.ts';
import { fuzz } from '../api/fuzz.ts';
import { schedulesFrom } from '../api/property/recorded.ts';
import { runOfSeed } from '../api/property/runs.ts';
import { writeFiles } from './write-files.ts';
import { smallest } from '../linearizability/smallest.ts';
import { readForAnyPeer } from '../project/files/read-schedule.ts';
import { runSchedule } from '../sim/run.ts';
import { runInFolder } from './command-in-folder.ts';

let emitWarning;
beforeEach(() => {
  emitWarning = jest.spyOn(process, 'emitWarning').mockImplementation(() => {});
});

const withPrivate = (base = '') => `class Box ${base && `extends ${base}`} {
  label = 'box';
  #content;
  constructor(content) { ${base && 'super();'} this.#content = content; }
  open() { return this.#content; }
  MEMBER
}`;
const WEAK_MAP = `const contents = new WeakMap();
class Box {
  label = 'box';
  constructor(content) { contents.set(this, content); }
  open() { return contents.get(this) ?? null; }
  MEMBER
}`;
const CLOSURE = 'class Box { constructor(content) { this.open = () => content; } MEMBER }';
const RECORD = "function Box(content) { return { label: 'box', open: () => content, MEMBER }; }";

const FORMS = [
  ['#private for ES2022', withPrivate(), 'es2022'],
  ['#private for ES2021', withPrivate(), 'es2021'],
  ['#private for ES5', withPrivate(), 'es5'],
  ['a WeakMap', WEAK_MAP, 'es2022'],
  ['a closure of an instance', CLOSURE, 'es2022'],
  ['a closure of a record', RECORD, 'es2022'],
  ['a subclass of Map', withPrivate('Map'), 'es2022'],
  ['a subclass of Array', withPrivate('Array'), 'es2022'],
];
const MEMBERS = {
  nothing: '',
  'a getter': 'get content() { return this.open(); }',
  toJSON: 'toJSON() { return { content: this.open() }; }',
};

/** Returns a function that hides its argument in a box, which `open` reads. */
function boxing(source, target = 'es2022', member = '') {
  const { code } = transformSync(source.replace('MEMBER', member), { jsc: { target } });
  return runInNewContext(`${code}; (content) => new Box(content)`);
}

/** The numbers 1 to `count` are added at the same time, and then a read answers `output`. */
const addsThenRead = (count, output) => [
  ...Array.from({ length: count }, (_, at) => {
    return { process: `c${at}`, input: at + 1, output: null, began: at, ended: 100 + at };
  }),
  { process: 'reader', input: 0, output, began: 200, ended: 201 },
];
const modelOf = (initial, add, read) => ({
  name: 'model',
  initial,
  apply: (state, n) => (n === 0 ? [state, read(state)] : [add(state, n), null]),
});
const same = (value) => value;
const last = (_, n) => n;

/** This run reads after a write, and restores a snapshot. */
const [SERVED] = schedulesFrom('test/hidden-content.json');

const runService = (model, replica) => {
  const request = ({ word, reads }) => (reads || word & 1 ? 0 : 1 + (word >>> 24));
  const service = { ...model, request, replica: replicaOf({ ...model, ...replica }) };
  return runSchedule({ ...raft, service }, SERVED);
};

function outcomeOf({ verdict, violation, partlyCompared }) {
  if (verdict === 'pass' || verdict === 'linearizable') return partlyCompared ? 'notice' : 'pass';
  return violation?.property ?? verdict;
}

describe.each(FORMS)('content in %s', (_form, source, target) => {
  describe.each(Object.entries(MEMBERS))('that %s shows', (shownBy, member) => {
    const box = boxing(source, target, member);
    const right = shownBy === 'toJSON' ? 'pass' : 'notice';
    const wrong = (failure) => (shownBy === 'nothing' ? 'notice' : failure);
    const hiding = modelOf(
      box(0),
      (_, n) => box(n),
      (state) => state.open(),
    );
    const answering = modelOf(0, last, box);

    test("decides the verdict as a model's state", () => {
      const nextStates = (state, n, output) =>
        n > 0 ? [box(-n), box(n)] : state.open() === output ? [state] : [];
      for (const model of [hiding, nondeterministic({ ...hiding, nextStates })]) {
        const outcomes = [0, 1, 3, 4].map((n) => outcomeOf(check(model, addsThenRead(3, n))));
        expect(outcomes).toEqual(['not-linearizable', 'pass', 'pass', 'not-linearizable']);
      }
      expect(outcomeOf(runService(hiding, modelOf(0, same, same)))).toBe('Linearizability');
    });

    test('is compared or named as an answer', () => {
      const expected = [right, wrong('not-linearizable')];
      for (const carry of [same, (answer) => unpackAnswer(packAnswer(answer))]) {
        const verdicts = [1, 3].map((n) => check(answering, addsThenRead(2, carry(box(n)))));
        expect(verdicts.map(outcomeOf)).toEqual(expected);
      }
      const reading = (n) =>
        check(register, [
          { process: 'a', input: { f: 'write', value: box(1) }, output: null, began: 0, ended: 1 },
          { process: 'a', input: { f: 'read' }, output: box(n), began: 2, ended: 3 },
        ]);
      expect([1, 3].map(reading).map(outcomeOf)).toEqual(expected);
      expect(outcomeOf(runService(answering, {}))).toBe(right);
      expect(outcomeOf(runService(answering, modelOf(0, same, box)))).toBe(
        wrong('Linearizability'),
      );
    });

    test("is compared or named as a replica's state", () => {
      const sum = modelOf(
        box(0),
        (state, n) => box(state.open() + n),
        () => null,
      );
      expect(outcomeOf(runService(sum, { capture: (state) => box(state.open()) }))).toBe(right);
      expect(outcomeOf(runService(sum, { capture: () => box(-1) }))).toBe(
        wrong('Replica Agreement'),
      );
    });
  });
});

test.each([
  ['a subclass of Date', withPrivate('Date').replace('super()', 'super(0)')],
  [
    'a subclass that inherits toJSON',
    `class Base { toJSON() { return 1; } } ${withPrivate('Base')}`,
  ],
])('%s may hide content', (_, source) => {
  const box = boxing(source);
  const hiding = modelOf(
    box(0),
    (_state, n) => box(n),
    (state) => state.open(),
  );
  expect([0, 1].map((n) => outcomeOf(check(hiding, addsThenRead(2, n))))).toEqual([
    'not-linearizable',
    'pass',
  ]);
  expect(outcomeOf(check(modelOf(0, last, box), addsThenRead(2, box(3))))).toBe('notice');
});

test("a state's getter counts only if it depends on hidden content", () => {
  const box = boxing(withPrivate());
  class Table {
    constructor(entries) {
      this.cells = new Map(entries);
    }
    get keys() {
      return [...this.cells.keys()];
    }
    get first() {
      return this.cells.get('a').open();
    }
  }
  const model = modelOf(new Table(Object.entries({ a: box(1), b: box(2) })), same, () => null);
  const restoring = (a) =>
    runService(model, { capture: () => new Table(Object.entries({ b: box(2), a: box(a) })) });
  expect([1, 7].map(restoring).map(outcomeOf)).toEqual(['notice', 'Replica Agreement']);
});

describe('an answer', () => {
  class Empty {
    isSome() {
      return false;
    }
  }
  class Cached {
    #text;
    constructor(value) {
      this.value = value;
    }
    toString() {
      return (this.#text ??= `${this.value}`);
    }
  }
  class Awkward extends Cached {
    get broken() {
      throw new Error('no such part');
    }
    get negated() {
      return new Awkward(-this.value);
    }
    get closed() {
      return Promise.reject(new Error('closed'));
    }
    get noise() {
      return Math.random();
    }
    get self() {
      return this;
    }
    get size() {
      return (this.cachedSize ??= 1);
    }
  }

  test.each([
    ['a class without fields', (n) => (n === 1 ? new Empty() : new Cached(n))],
    [
      'a prototype without a class',
      (n) =>
        Object.create({
          get value() {
            return n;
          },
        }),
    ],
    ['a private cache', (n) => new Cached(n)],
    ['a method', (value) => ({ value, unwrap: () => value })],
    ['a symbol beside its value', (value) => ({ tag: Symbol.for('found'), value })],
    ['a symbol as its value', (n) => ({ tag: Symbol.for(`${n}`) })],
    ['getters that throw, never end or fill a field', (n) => new Awkward(n)],
  ])('may have %s', (_, wrap) => {
    const answers = [wrap(1), JSON.parse(JSON.stringify(wrap(1))), wrap(3)];
    const verdicts = answers.map((each) => check(modelOf(0, last, wrap), addsThenRead(2, each)));
    expect(verdicts.map(outcomeOf)).toEqual(['notice', 'notice', 'not-linearizable']);
    expect(sameCommand(answers[0], wrap(1))).toBe(true);
  });

  const box = boxing(withPrivate(), 'es2022', MEMBERS['a getter']);

  test('may hold instances in a Set, in any order', () => {
    const setOf = (...items) => new Set(items.map((each) => box(each)));
    expect([setOf(2, 1), setOf(1, 1)].map((it) => sameCommand(it, setOf(1, 2)))).toEqual([
      true,
      false,
    ]);
  });

  test('is reported with its getters', () => {
    const { violation } = runService(modelOf(7, same, box), { initial: 8 });
    expect(violation.message).toContain(
      'answered Box{"label":"box"} (content: 8), but the model allows only Box{"label":"box"} (content: 7).',
    );
  });

  test('is not compared by a getter that uses randomness', () => {
    class Noisy extends Cached {
      get noise() {
        return Math.random();
      }
    }
    expect(
      outcomeOf(
        runService(
          modelOf(0, last, (n) => new Noisy(n)),
          {},
        ),
      ),
    ).toBe('notice');
  });
});

describe('if the search without merging reaches its limit', () => {
  const box = boxing(withPrivate());
  const sized = (size, content) => ({ size, hidden: box(content) });
  const LIMITS = [
    { steps: 10_000, places: 1e6 },
    { steps: 1e6, places: 2_000 },
  ];
  const queue = modelOf(
    sized(0, []),
    ({ size, hidden }, n) => sized(size + 1, [...hidden.open(), n]),
    ({ hidden }) => hidden.open()[0] ?? null,
  );

  test.each(LIMITS)('%j, a rejection stands if merged states answer alike', (limits) => {
    const counter = modelOf(
      sized(0),
      ({ size }) => sized(size + 1),
      ({ size }) => size,
    );
    expect(check(counter, addsThenRead(9, 8), limits)).toMatchObject({
      verdict: 'not-linearizable',
      doubt: expect.stringContaining('toJSON'),
    });
    expect(check(counter, addsThenRead(3, 8), limits)).not.toHaveProperty('doubt');
  });

  test.each(LIMITS)('%j, a right history is not rejected', (limits) => {
    expect(check(queue, addsThenRead(9, 9), limits).verdict).toBe('unknown');
  });

  test('shrinking does not repeat that search for each candidate', () => {
    let calls = 0;
    const counter = modelOf(
      sized(0),
      ({ size }) => (calls++, sized(size + 1)),
      ({ size }) => size,
    );
    expect(smallest(counter, { name: '', operations: addsThenRead(9, 8) })).toHaveLength(10);
    expect(calls).toBeLessThan(20_000);
  });

  test('an easy history is decided before a wrong merge has spent the budget', () => {
    const sum = modelOf(
      box(0),
      (state, n) => box(state.open() + n),
      (state) => state.open(),
    );
    expect(check(sum, addsThenRead(30, 465), LIMITS[0]).verdict).toBe('linearizable');
  });
});

describe('a pass says what it has compared', () => {
  const SEED = 'calm:1';
  const peerOf = (model) => ({ ...raft, service: { ...model, request: () => 0 } });

  test.each([
    ['check', (model, box) => check(model, addsThenRead(1, box(1)))],
    ['run', (model) => run(peerOf(model), { seed: SEED })],
    ['fuzz', (model) => fuzz(peerOf(model), { seeds: [SEED] })],
    ['property', (model) => runOfSeed(peerOf(model), SEED)],
  ])('once in %s', (name, use) => {
    const box = boxing(withPrivate().replace('class Box', `const Box = class In_${name}`));
    for (let time = 0; time < 2; time++) use(modelOf(0, last, box), box);
    expect(emitWarning.mock.calls).toEqual([
      [
        expect.stringContaining(`instances of In_${name},`),
        { type: 'RaftSimWarning', code: 'RAFT_SIM_UNTESTED' },
      ],
    ]);
  });

  ciTest('on the command line', async () => {
    const cwd = writeFiles(temporaryFolder(), {
      'peer.mjs': `import { raft } from 'raft-sim'; class Reply {}
        const service = { name: 's', initial: 0, apply: () => [0, new Reply()], request: () => 0 };
        export default { ...raft, service };`,
    });
    for (const args of [
      ['replay', SEED],
      ['fuzz', '--seeds', SEED],
    ]) {
      const { code, out } = await runInFolder([...args, '--peer', 'peer.mjs'], { cwd });
      expect([code, out]).toEqual([
        0,
        expect.stringMatching(/Not tested +hidden content \(of instances of Reply/),
      ]);
    }
  });
});

describe('the store of a class', () => {
  const cells = (text) => [
    'store.onApplied = applied;',
    `class Cell {
      #text;
      constructor(text) { this.#text = text; }
      get text() { return this.#text; }
      get age() { return Date.now(); }
      get noise() { return Math.random(); }
      get server() { return id; }
      get closed() { return Promise.reject(new Error('closed')); }
      get ready() { return store.raft.read(); }
      get timer() { return setTimeout(() => {}, 5); }
    }
    store.onApplied = (index, values) =>
      applied(index, new Map([...values].map(([key, text]) => [key, new Cell(${text})])));`,
  ];
  const runsWith = async (...edits) =>
    runSeeds(await hostEdited(temporaryFolder(), STORE_CLASS, edits), 1, 5);

  ciTest('repeats a failure that 0.8.0 stored for values with a private cache', async () => {
    const cached = cells('text').map((code) =>
      code.replaceAll('#text', 'value').replace('value;', '#cache;'),
    );
    const lossy = ['new Map(data as [string, string][])', 'new Map(data.slice(1))'];
    const peer = await hostEdited(temporaryFolder(), STORE_CLASS, [cached, lossy], {
      acknowledges: 'committed',
    });
    const {
      schedule,
      expect: { hash, property },
    } = readForAnyPeer('test/fixtures/private-cells-0.8.0.json').file;
    expect(runSchedule(peer, schedule)).toMatchObject({ hash, violation: { property } });
  });

  ciTest('keeps its runs if it reports private fields, and fails if they differ', async () => {
    const [plain, right] = [await runsWith(), await runsWith(cells('text'))];
    expect(right.map(({ hash }) => hash)).toEqual(plain.map(({ hash }) => hash));
    expect(right.flatMap(({ partlyCompared = [] }) => partlyCompared)).toContain(
      'instances of Cell',
    );
    const { violation } = (await runsWith(cells('id'))).at(-1);
    expect(violation.message).toMatch(/fields are equal, but `\w+\.text` is \d instead of \d/);
  });
});
