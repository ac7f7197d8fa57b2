import { describe, expect, test } from '@jest/globals';
import { fileOfRun, recordRun } from '../../project/files/recorded-run.ts';
import { raft } from '../../raft/index.ts';
import { bank } from '../../test/peers/bank.ts';
import { savedRun } from '../../test/peers/saved.ts';
import { commandOf } from '../node/clients.ts';
import { runSchedule } from '../run.ts';
import { CALM_CONFIG } from '../schedule/config.ts';
import { parseScheduleFile, printScheduleFile } from '../schedule/file/schedule-file.ts';
import { simulate } from '../simulate.ts';
import { withDecisions } from '../to-decisions.ts';

const COUNT = 8;

/** A single server gets some writes, and then a read. */
function script(seed = 1, heals = false) {
  const config = {
    ...CALM_CONFIG,
    peers: 1,
    durationUs: 22_000_000,
    disk: { ...CALM_CONFIG.disk, writeMinUs: 0, writeMaxUs: 0 },
    service: { ...CALM_CONFIG.service, applyMinUs: 0, applyMaxUs: 0 },
  };
  const decisions = [
    { do: 'timeout', node: 1, timer: 'election' },
    ...Array.from({ length: COUNT }, (_, i) => ({
      do: 'propose',
      node: 1,
      command: commandOf(1, i + 1),
    })),
    { do: 'ask', node: 1, request: { type: 'read', id: 'c2.1' } },
  ];
  const world = { scenario: 'calm', seed: { high: 0, low: seed }, config, faults: [] };
  return withDecisions(world, decisions, heals);
}

const serving = (service) => ({
  ...raft,
  inputs: [...(raft.inputs ?? []), 'read'],
  step: (config, state, input) =>
    input.type === 'read' ? { state, effects: [] } : raft.step(config, state, input),
  service: { name: 'test', initial: 0, apply: (state) => [state, 0], ...service },
});

function throughFile(peer, schedule) {
  const text = printScheduleFile(fileOfRun(peer, schedule, recordRun(peer, schedule)));
  return parseScheduleFile(text, 'x.json').schedule;
}

function replayed(service, schedule) {
  const simulation = simulate({ peer: serving(service), ...schedule });
  simulation.run();
  expect(simulation.violation).toBeNull();
  const inputs = simulation.ledger.history.operations.map(({ input }) => input);
  return { inputs, redrawn: simulation.operations.redrawn.length };
}

describe('the words of operations', () => {
  const service = { request: ({ word, reads }) => [word, reads] };

  test('depend on the seed, also for reads, and have no sign', () => {
    const all = [1, 2, 3].flatMap((seed) => replayed(service, script(seed)).inputs);
    expect(all.filter(([, reads]) => reads)).toHaveLength(3);
    expect(new Set(all.map(([word]) => word)).size).toBe(3 * (COUNT + 1));
    expect(all.filter(([word]) => word !== word >>> 0)).toEqual([]);
  });

  test('are those of its release in an older file', () => {
    const file = JSON.parse(
      printScheduleFile(fileOfRun(raft, script(), recordRun(raft, script()))),
    );
    const text = JSON.stringify({ ...file, formatVersion: 14 });
    const words = replayed(service, parseScheduleFile(text, 'x').schedule).inputs.map(
      ([word]) => word,
    );
    expect([words[0], words[1], words.at(-1)]).toEqual([-279354369, -1693875830, 457587949]);
  });

  test('have no sign in an older file from before the peer had a service', () => {
    const config = { ...script().config, fixedWords: true, defaultService: true };
    const { inputs } = replayed(service, { ...script(), config });
    expect(inputs.filter(([word]) => word < 0)).toEqual([]);
  });
});

test('a rewritten file finds its bug after the clients have got another account', () => {
  const older = savedRun('whole balance');
  expect(runSchedule(bank(true), older).violation?.property).toBe('Linearizability');
  expect(runSchedule(bank(true, 4), older).verdict).toBe('pass');
  const rewritten = throughFile(bank(false), older);
  expect(runSchedule(bank(true, 4), rewritten).violation?.property).toBe('Linearizability');
  expect(runSchedule(bank(false, 4), rewritten)).toMatchObject({ verdict: 'pass' });
});

test('a bank that has dropped an account and renamed a field gets no transfer in the old form', () => {
  const file = throughFile(bank(false), savedRun('whole balance'));
  const { request, apply, initial } = bank(false, 2).service;
  const renamed = {
    initial,
    apply: (all, { from, to, cents }) => apply(all, { from, to, amount: cents }),
    request(turn) {
      const { from, to, amount } = request(turn);
      return { from, to, cents: amount + 1 };
    },
  };
  const { inputs, redrawn } = replayed(renamed, file);
  expect(inputs.filter(({ cents }) => cents === undefined)).toEqual([]);
  expect(redrawn).toBe(inputs.length);
});

test.each([
  ['decisions with a heal phase', script(1, true)],
  [
    'a timeline',
    {
      ...script(),
      decisions: undefined,
      config: {
        ...CALM_CONFIG,
        peers: 1,
        healAtUs: 2e6,
        durationUs: 3e6,
        clients: { ...CALM_CONFIG.clients, readPpm: 0 },
      },
    },
  ],
])('the file of %s holds every operation', (_, schedule) => {
  const before = { request: ({ word, reads }) => ({ reads, n: word % 1000 }) };
  const after = { request: ({ reads }) => ({ reads, n: -1 }) };
  const recorded = replayed(before, schedule);
  expect(recorded.inputs.length).toBeGreaterThan(COUNT + 1);
  expect(replayed(after, throughFile(serving(before), schedule))).toEqual(recorded);
});

/** A store whose kinds and fields have the given names. `edit` changes what clients send. */
function store({
  put = 'put',
  add = 'add',
  amount = 'amount',
  kinds = [put, add],
  keys = 'xyz',
  shift = 0,
  edit = (it) => it,
} = {}) {
  return {
    initial: {},
    apply(state, op) {
      if (op.kind === put) return [{ ...state, [op.key]: op[amount] }, 'ok'];
      if (op.kind === add) return [{ ...state, [op.key]: (state[op.key] ?? 0) + op.by }, 'ok'];
      return [state, state[op.key] ?? null];
    },
    request({ word, reads }) {
      const [key, n] = [keys[(word >>> 4) % keys.length], (word >>> (8 + shift)) % 1000];
      if (reads) return edit({ kind: 'get', key }, word);
      const kind = kinds[word % kinds.length];
      return edit(kind === put ? { kind, key, [amount]: n } : { kind, key, by: n }, word);
    },
  };
}

class Op {
  constructor(fields) {
    Object.assign(this, fields);
  }
  isRead() {
    return this.kind === 'get';
  }
}

class Sealed {
  #n;
  constructor({ amount, by }) {
    this.#n = amount ?? by;
  }
  get n() {
    return this.#n;
  }
}

const asInstance = (op) => new Op(op);
const withBytes = (op) => ({ ...op, raw: Buffer.from(op.key), at: new Map([[1n, new Date(5)]]) });
const withNote = (op) => ({ ...op, note: 'hello' });

describe('after an edit of the service, a file', () => {
  test.each([
    ['other numbers', {}, { shift: 3 }],
    ['other keys', {}, { keys: 'ab' }],
    ['kinds in another order', {}, { kinds: ['add', 'put'] }],
    ['a kind that is no longer sent', {}, { kinds: ['put'] }],
    ['a new optional field', {}, { edit: (op, word) => (word & 64 ? withNote(op) : op) }],
    ['a field that is gone', { edit: withNote }, {}],
    ['other values beyond JSON', { edit: withBytes }, { edit: withBytes, keys: 'ab', shift: 1 }],
  ])('replays its operations despite %s', (_, before, after) => {
    const file = throughFile(serving(store(before)), script());
    expect(replayed(store(after), file)).toEqual(replayed(store(before), script()));
  });

  test.each([
    ['a renamed field', {}, { amount: 'value' }],
    ['a renamed kind', {}, { put: 'set' }],
    ['a renamed kind beyond JSON', { edit: withBytes }, { edit: withBytes, add: 'increase' }],
    ['a new field', {}, { edit: withNote }],
    ['a new class', {}, { edit: asInstance }],
    ['a new field of a class', { edit: asInstance }, { edit: (op) => new Op(withNote(op)) }],
  ])('draws the same operations in their new form after %s', (_, before, after) => {
    const file = throughFile(serving(store(before)), script());
    expect(replayed(store(after), file)).toStrictEqual(replayed(store(after), script()));
  });

  test.each([
    ['a renamed field with other numbers', {}, { amount: 'value', shift: 3 }],
    ['a renamed kind in another order', {}, { put: 'set', kinds: ['add', 'set'] }],
    ['other fields of an instance', { edit: asInstance }, { edit: asInstance, shift: 3 }],
    [
      'other private fields',
      { edit: (op) => new Sealed(op) },
      { edit: (op) => new Sealed(op), shift: 3 },
    ],
  ])('says that it has drawn other operations after %s', (_, before, after) => {
    const file = throughFile(serving(store(before)), script());
    expect(replayed(store(before), file).redrawn).toBe(0);
    expect(replayed(store(after), file).redrawn).toBeGreaterThan(0);
    // The service gets no operation in a form that it has lost.
    const forms = (inputs) =>
      new Set(inputs.map((op) => `${op.constructor.name} ${op.kind} ${Object.keys(op).join()}`));
    const known = forms([1, 2, 3].flatMap((seed) => replayed(store(after), script(seed)).inputs));
    expect([...forms(replayed(store(after), file).inputs)].filter((it) => !known.has(it))).toEqual(
      [],
    );
  });
});

/** Each operation adds to one of `size` counters. `form` encodes it, and `read` decodes it. */
function counters({ size = 8, by = 'by', form = (op) => op, read = form, isStrict = false }) {
  return {
    initial: Array(size).fill(0),
    apply(all, input) {
      const { at, [by]: amount } = read(input);
      if (isStrict && at >= size) throw new RangeError('no such counter');
      return [Object.assign([...all], { [at]: all[at] + amount }), 'ok'];
    },
    request: ({ word }) => form({ at: word % size, [by]: (word >>> 8) % 100 }),
  };
}

const AS_TEXT = { form: JSON.stringify, read: JSON.parse };
const AS_BYTES = { form: (op) => Buffer.from(JSON.stringify(op)), read: JSON.parse };

test.each([
  ['a counter that is gone', {}, { size: 2 }],
  ['a counter that it refuses', {}, { size: 2, isStrict: true }],
  ['a renamed field in a text', AS_TEXT, { by: 'amount' }],
  ['a renamed field in bytes', AS_BYTES, { by: 'amount' }],
])('a service gets no stored operation with %s', (_, form, edit) => {
  const after = counters({ ...form, ...edit });
  const { inputs, redrawn } = replayed(after, throughFile(serving(counters(form)), script()));
  const end = inputs.reduce((all, input) => after.apply(all, input)[0], after.initial);
  expect(end.filter((count) => !Number.isInteger(count))).toEqual([]);
  expect(redrawn).toBeGreaterThan(0);
});

test('a renamed kind is noticed if the answers are instances', () => {
  const boxing = (names) => {
    const { apply, ...rest } = store(names);
    return { ...rest, apply: (state, op) => [apply(state, op)[0], new Sealed(op)] };
  };
  const [file, after] = [throughFile(serving(boxing({})), script()), boxing({ put: 'set' })];
  expect(replayed(after, file)).toEqual(replayed(after, script()));
});

test('a rare key is not taken for a renamed kind because the initial state has another', () => {
  const users = (count) => ({
    initial: { user0: 5 },
    apply: (all, { user }) => [{ ...all, [user]: 1 }, all[user] ?? 0],
    request: ({ word }) => ({ user: `user${word % count}` }),
  });
  const file = throughFile(serving(users(10_000)), script());
  expect(replayed(users(7_777), file)).toEqual(replayed(users(10_000), script()));
});

describe('a client that remembers', () => {
  const tokens = (step, range) => ({
    apply: (last) => [last + step, last + step],
    remember: (_memory, _input, token) => token,
    request: ({ word, memory = 0 }) => ({ token: memory, n: word % range }),
  });
  const file = () => throughFile(serving(tokens(1, 100)), script());

  test('repeats its stored operations while it gets the same answers', () => {
    expect(replayed(tokens(1, 7), file())).toEqual(replayed(tokens(1, 100), script()));
  });

  test('sends the tokens that it has got in this run', () => {
    expect(replayed(tokens(5, 100), file())).toEqual(replayed(tokens(5, 100), script()));
    const { inputs, redrawn } = replayed(tokens(5, 7), file());
    expect(inputs.filter(({ token }) => token % 5 !== 0)).toEqual([]);
    expect(redrawn).toBeGreaterThan(0);
  });
});

test('a service that changes its input does not change the schedule', () => {
  const file = throughFile(serving({ request: ({ word }) => ({ n: word }) }), script());
  const text = JSON.stringify(file);
  const changing = { request: () => ({ n: 0 }), apply: (state, input) => [state, (input.n = -1)] };
  replayed(changing, file);
  expect(JSON.stringify(file)).toBe(text);
});
