import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import type { Durable, Effect } from '../../contract/index.ts';
import { Disk as SimulatedDisk } from '../../sim/node/disk.ts';
import { sized } from '../../test/tier.ts';
import { Disk } from './disk.ts';
import { Store, type Write } from './store.ts';
import { ciTest } from '../../test/tiered-test.ts';

/** What a library reads from its storage. */
interface Content {
  readonly state: string;
  readonly snapshot: number;
  /** The term of each entry, by index. */
  readonly terms: Readonly<Record<number, number>>;
}

function contentOf(store: Store): Content {
  const { term, votedFor, own } = store.state;
  const pairs = store
    .batches()
    .flatMap(({ first, entries }) => entries.map((entry, i) => [first + i, entry.term]));
  return {
    state: `${term} ${votedFor} ${own}`,
    snapshot: store.snapshotIndex,
    terms: Object.fromEntries(pairs),
  };
}

/** Returns what `disk` holds after a crash that keeps the first `count` of `writes`. */
function after(
  disk: SimulatedDisk,
  writes: readonly Effect[],
  count = writes.length,
): SimulatedDisk {
  const copy = disk.clone();
  copy.submit(writes.slice(0, count), 1, 0, 0);
  copy.complete();
  return copy;
}

const entriesOf = (terms: readonly number[]) => terms.map((term) => ({ term, command: 0 }));
const [index, term] = [fc.integer({ min: 1, max: 8 }), fc.integer({ min: 1, max: 2 })];
const operation = fc.oneof(
  fc.record({
    kind: fc.constant('state'),
    term,
    votedFor: term,
    own: fc.constantFrom('', 'a', 'b'),
  }),
  fc.record({
    kind: fc.constant('store'),
    first: index,
    terms: fc.array(term, { minLength: 1, maxLength: 3 }),
  }),
  fc.record({ kind: fc.constant('append'), terms: fc.array(term, { minLength: 1, maxLength: 3 }) }),
  fc.record({ kind: fc.constant('delete'), from: index, to: index }),
  fc.record({ kind: fc.constant('snapshot'), index, term }),
);
type Operation = typeof operation extends fc.Arbitrary<infer T> ? T : never;

/** Returns the store after `op`, and the content that it must have. */
function perform(store: Store, op: Operation, writes: Write[]): readonly [Store, Content] {
  const old = contentOf(store);
  if (op.kind === 'state')
    return [store.withState(op, writes), { ...old, state: `${op.term} ${op.votedFor} ${op.own}` }];
  if (op.kind === 'snapshot')
    return [
      store.withSnapshot({ ...op, data: null }, writes),
      { ...old, snapshot: Math.max(old.snapshot, op.index) },
    ];
  if (op.kind === 'delete') {
    const kept = Object.entries(old.terms).filter(([at]) => +at < op.from || +at > op.to);
    return [store.without(op.from, op.to, writes), { ...old, terms: Object.fromEntries(kept) }];
  }
  const first = op.kind === 'store' ? op.first : store.lastIndex + 1;
  const added = Object.fromEntries(op.terms.map((each, i) => [first + i, each]));
  return [
    store.withEntries({ first, entries: entriesOf(op.terms) }, writes),
    { ...old, terms: { ...old.terms, ...added } },
  ];
}

ciTest(
  'a restart finds every write, and one that was cut short has touched only its own part',
  async () => {
    const steps = fc.array(fc.tuple(operation, fc.constantFrom('continue', 'restart', 'tear')), {
      maxLength: 14,
      size: 'max',
    });
    const property = fc.property(steps, (list) => {
      let [disk, store] = [new SimulatedDisk(), Store.EMPTY];
      for (const [op, then] of list) {
        const [old, writes] = [contentOf(store), [] as Write[]];
        const [next, expected] = perform(store, op, writes);
        expect(writes).not.toEqual([]);
        const [torn, whole] = [after(disk, writes, writes.length - 1), after(disk, writes)];
        expect([contentOf(next), contentOf(Store.load(whole.load()))]).toEqual([
          expected,
          expected,
        ]);
        expect([whole.log.lastIndex, whole.log.lastTerm]).toEqual([next.lastIndex, next.lastTerm]);
        const found = contentOf(Store.load(torn.load()));
        expect({ ...found, terms: 0 }).toEqual({ ...old, terms: 0 });
        const wrong = Object.keys({ ...old.terms, ...found.terms })
          .map(Number)
          .filter((at) => ![old.terms[at], expected.terms[at]].includes(found.terms[at]));
        expect(wrong).toEqual([]);
        disk = then === 'tear' ? torn : whole;
        store = then === 'continue' ? next : Store.load(disk.load());
      }
    });
    await fc.assert(property, { seed: 1, numRuns: sized(100) });
  },
);

test('entries that conflict with a snapshot are hidden until the library builds on them', () => {
  const stale = Store.EMPTY.withEntries(
    { first: 1, entries: entriesOf([1, 1, 1]) },
    [],
  ).withSnapshot({ index: 2, term: 2, data: null }, []);
  expect(stale).toMatchObject({ lastIndex: 2, lastTerm: 2 });
  const writes: Write[] = [];
  stale.withEntries({ first: 4, entries: entriesOf([3]) }, writes);
  expect(writes.at(-1)).toMatchObject({ after: 2, entries: entriesOf([1, 3]) });
});

function bootstrap(durable: Durable): readonly [Disk, Effect<never>[]] {
  const [disk, effects] = [new Disk(durable), [] as Effect<never>[]];
  expect(disk.store.isEmpty).toBe(true);
  disk.write(disk.store.withState({ term: 1, votedFor: 0, own: 'a' }, []), [], effects);
  disk.write(disk.store.withEntries({ first: 1, entries: entriesOf([1]) }, []), [], effects);
  disk.started(effects);
  return [disk, effects];
}

const BOOTSTRAPPED = { state: '1 0 a', snapshot: 0, terms: { 1: 1 } };

test('a first start that is cut short is repeated on an empty disk', () => {
  const empty = new SimulatedDisk();
  const [, writes] = bootstrap(empty.load());
  for (let count = 0; count < writes.length; count++) {
    const torn = after(empty, writes, count);
    const whole = after(torn, bootstrap(torn.load())[1]);
    expect(contentOf(new Disk(whole.load()).store)).toEqual(BOOTSTRAPPED);
  }
});

test('the failed writes of a start are issued again before the next', () => {
  const empty = new SimulatedDisk();
  const [disk] = bootstrap(empty.load());
  disk.failed(1);
  expect(disk.shown.lastIndex).toBe(0);
  const [effects, writes] = [[] as Effect<never>[], [] as Write[]];
  disk.write(
    disk.store.withEntries({ first: 2, entries: entriesOf([2]) }, writes),
    writes,
    effects,
  );
  expect(contentOf(new Disk(after(empty, effects).load()).store)).toEqual({
    ...BOOTSTRAPPED,
    terms: { 1: 1, 2: 2 },
  });
  expect([disk.persisted(disk.startToken), disk.persisted(disk.startToken + 1)]).toEqual([0, 1]);
});
