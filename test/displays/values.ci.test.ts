/** The stepper, the page and the editor show a state as it is, and admit what they do not know. */
import { expect, test, afterAll } from '@jest/globals';
import * as fc from 'fast-check';
import { evaluateExpression, presentValue } from '../../cli/servers/dap/variables.ts';
import { Recording, Session, diff } from '../../debugger/index.ts';
import { Stepper } from '../../debugger/stepper/stepper.ts';
import { serverAt } from '../../record/server.ts';
import { textOf } from '../../sim/node/values.ts';
import { sized } from '../tier.ts';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { decodeRun } from '../../explorer/decode.ts';
import { hostRaft } from '../../host/index.ts';
import { realGlobal } from '../../lib/debugging.ts';
import { held, HELD_GLOBAL } from '../../lib/held.ts';
import { raft } from '../../raft/index.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { runPage } from '../../explorer/run-page.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { run } from '../../index.ts';
import { surroundingsAt } from '../../record/server.ts';

// A host finds a class's fields through the inspector, which does not see the globals of Jest's sandbox.
Reflect.defineProperty(realGlobal(), HELD_GLOBAL, { value: held, configurable: true });
afterAll(() => void Reflect.deleteProperty(realGlobal(), HELD_GLOBAL));

const KINDS = ['pure peer', 'reducer', 'class'];

const EDITS = {
  class: [
    ['await raft.start();', 'Object.assign(raft, first()); $&'],
    ['raft.handle(from, request)', '(change(raft), $&)'],
  ],
  reducer: [
    ['function dispatch', 'Object.assign(node, first()); $&'],
    ['=> dispatch(message)', '=> (change(node), dispatch(message))'],
  ],
};

/** Adds the fields of the source `before` to a state, which gets those of `after` at its first message. `edit` changes the adapter. */
function peerWith(kind, before, after = before, edit = (text) => text) {
  const source = `
    class Box { constructor(item) { this.item = item; } }
    class Sealed { #item; constructor(item) { this.#item = item; } get item() { throw this.#item; } }
    const cyclic = (item) => { const it = { item }; return (it.self = it); };
    const first = () => (${before});
    const change = (state) => (state.hasChanged ? state : Object.assign(state, ${after}, { hasChanged: true }));`;
  if (kind === 'pure peer') return purePeer(runInNewContext(`${source} ({ first, change })`));
  const folder = temporaryFolder();
  cpSync(`examples/${kind}`, folder, { recursive: true });
  const entry = join(folder, 'adapter.ts');
  const adapter = EDITS[kind].reduce(
    (text, pair) => text.replace(...pair),
    readFileSync(entry, 'utf8'),
  );
  writeFileSync(entry, source + edit(adapter));
  return hostRaft({ entry });
}

function purePeer({ first, change }) {
  return {
    ...raft,
    view: ({ inner }) => raft.view(inner),
    init(config, disk) {
      const { state, effects } = raft.init(config, disk);
      return { state: { ...first(), inner: state }, effects };
    },
    step(config, before, input) {
      const { state: inner, effects } = raft.step(config, before.inner, input);
      const state = { ...before, inner };
      return { state: input.type === 'message' ? change(state) : state, effects };
    },
  };
}

/** Returns a function that gives the stepper's answer to a command at a position. */
function stepperOf(recording: Recording) {
  const session = new Session(recording.peer, recording.schedule, recording);
  const lines = [];
  const stepper = new Stepper(session, { out: (line) => lines.push(line), width: 200 });
  return (position, command) => {
    session.seek(position);
    stepper.execute(command);
    return lines.splice(0).join('\n');
  };
}

async function pageOf(recording: Recording) {
  const html = await runPage(recording, {});
  return decodeRun(/id="run"[^>]*>([^<]*)/.exec(html)[1].trim());
}

/** Each is the source of two values that differ. */
const CHANGES = [
  ['7', '"7"'],
  ['null', '"null"'],
  ['null', 'undefined'],
  ['0', '-0'],
  ['NaN', 'null'],
  ['7', '7n'],
  ['41n', '42n'],
  ['Symbol("a")', 'Symbol("b")'],
  ['new Date(1)', 'new Date(2)'],
  ['new Error("a")', 'new Error("b")'],
  ['/a/', '/a/g'],
  ['Uint8Array.of(1)', 'Uint8Array.of(2)'],
  ['Uint8Array.of(1)', '[1]'],
  ['Uint8Array.of(1).buffer', 'Uint8Array.of(2).buffer'],
  ['[]', '{}'],
  ['[]', '[undefined]'],
  ['[, 7]', '[, , 7]'],
  ['new Set([1, 2])', 'new Set([2, 1])'],
  ['new Box(1)', '{ item: 1 }'],
  ['"x".repeat(300) + 1', '"x".repeat(300) + 2'],
  ['null', '() => {}'],
];

/** `$` stands for the value that each holds. */
const HOLDERS = [
  '[$]',
  '{ a: $ }',
  '{ "10.0.0.2:80": $ }',
  '{ then: $ }',
  '{ term: 1, command: $ }',
  'new Box($)',
  'new Sealed($)',
  'new Map([["node-2", $]])',
  'new Map([[2, $], ["2", 0]])',
  'new Map([[[$], 0]])',
  'new Set([[$]])',
  '[...Array(90).fill(1), $]',
  '[[[[[[[[[$]]]]]]]]]',
  'cyclic($)',
  'Object.assign([], { offset: $ })',
  'new Error("a", { cause: $ })',
];

const anyChange = fc
  .tuple(fc.constantFrom(...CHANGES), fc.array(fc.constantFrom(...HOLDERS), { maxLength: 3 }))
  .map(([pair, holders]) =>
    pair.map((value) => holders.reduce((inner, holder) => holder.replace('$', () => inner), value)),
  );

function recordingOf(peer, maxEvents = 80) {
  const seed = { high: 0, low: 1 };
  const { config, faults } = scenarioNamed('calm').draw(seed, 3);
  const limits = { ...config.limits, maxEvents };
  return new Recording(
    peer,
    { scenario: 'calm', seed, faults, config: { ...config, limits } },
    { strict: false },
  );
}

const tells = ([before, after]) => before !== after || after.includes('…');

test.each(KINDS)('each display shows a change in a %s', async (kind) => {
  const property = fc.property(
    fc.array(anyChange, { minLength: 1, maxLength: 12, size: 'max' }),
    async (changes) => {
      const fields = [0, 1].map(
        (side) => `{ ${changes.map((pair, at) => `k${at}: [${pair[side]}]`).join()} }`,
      );
      const peer = await peerWith(kind, ...fields);
      const recording = recordingOf(peer);
      const { number, node } = recording.events.find(({ arrived }) => arrived !== null);
      const [ask, page] = [stepperOf(recording), await pageOf(recording)];
      const around = (read) => [number, number + 1].map(read);
      for (const at of changes.keys()) {
        const field = `n${node}.state.k${at}`;
        const watched = (position) =>
          presentValue(
            { values: { create: () => 1 } },
            evaluateExpression(recording, { position }, field),
          ).value;
        const pane = (position) =>
          page
            .serverAt(node, position)
            .state?.split(/^ {2}(?=\w)/m)
            .find((it) => it.startsWith(`k${at}:`));
        expect({
          print: tells(around((position) => ask(position, `print ${field}`))),
          diff: ask(number + 1, 'diff').includes(`${field}.0`),
          why: ask(recording.length, `why ${field}`).split('\n')[0].includes(` in #${number} `),
          editor: tells(around(watched)),
          pageChanges: page.changesIn(number).some(({ path }) => path.startsWith(`state.k${at}.0`)),
          pageState: kind === 'pure peer' || tells(around(pane)),
        }).toEqual({
          print: true,
          diff: true,
          why: true,
          editor: true,
          pageChanges: true,
          pageState: true,
        });
      }
    },
  );
  await fc.assert(property, {
    seed: 1,
    numRuns: sized(3),
    endOnFailure: true,
  });
});

test('what an adapter hides is unknown in every display, but stays in `serverAt`', async () => {
  const recording = recordingOf(await peerWith('class', '{}'));
  const [ask, position] = [stepperOf(recording), recording.length - 1];
  const leader = [1, 2, 3].find((id) => recording.viewAt(id, position).role === 'leader');
  const next = `n${leader}.progress.n${1 + (leader % 3)}.nextIndex`;
  expect(ask(position, `print ${next}`)).toBe(`${next}: <unknown>`);
  expect(ask(position, 'log')).toMatch(/next \?; .* next \?$/m);
  expect(ask(position, 'servers')).toContain('applied ?');
  expect(evaluateExpression(recording, { position }, `${next} > 0`)).toBe(true);
  expect(evaluateExpression(recording, { position }, 'n1.lastApplied >= 0')).toBe(true);
  expect((await pageOf(recording)).serverAt(leader, position).hidden).toEqual([
    'lastApplied',
    'nextIndex',
  ]);
  expect(
    serverAt(recording, leader, position).progress[1 + (leader % 3)].nextIndex,
  ).toBeGreaterThan(0);
});

test.each(['reducer', 'class'])(
  'a large field of a %s is abridged, and hides no other',
  async (kind) => {
    const recording = recordingOf(await peerWith(kind, '{ big: Array(9000).fill(1), mine: 7 }'));
    for (const text of [
      stepperOf(recording)(70, 'print n1.state'),
      (await pageOf(recording)).serverAt(1, 70).state,
    ])
      expect(text).toMatch(/big: \[.*… 9000 in all\][^]*mine: 7/);
  },
);

test('a state that cannot be found is admitted', async () => {
  const hiding = (text) => `${text.replace('export default ', '')}
    export default async (env) => Object.fromEntries(Object.entries(await boot(env)).map(([name, it]) => [name, it.bind()]));`;
  const ask = stepperOf(recordingOf(await peerWith('class', '{}', '{}', hiding)));
  expect(ask(9, 'print n1.state')).toBe(
    'n1.state: <unknown: the fields of this program cannot be read>',
  );
  expect(ask(1, 'diff')).not.toContain('state');
});

test.each(KINDS)('print, watches and predicates agree on the paths of a %s', async (kind) => {
  const fields =
    '{ big: 42n, ids: new Map([["node-2", -1]]), at: { "10.0.0.2:80": 3 }, box: new Sealed(5), term: 0 }';
  const recording = recordingOf(await peerWith(kind, fields, '{}'));
  const watch = (text) => evaluateExpression(recording, { position: 0 }, text);
  for (const [path, value] of Object.entries({
    big: '42n',
    'ids.node-2': '-1',
    'at.10.0.0.2:80': '3',
    'box.#item': '5',
    term: '0',
  })) {
    const field = `n1.state.${path}`;
    expect([
      stepperOf(recording)(0, `print ${field}`),
      textOf(watch(field)),
      watch(`${field} == ${value} && ${field} > -2`),
    ]).toEqual([`${field}: ${value}`, value, true]);
  }
});

test("a class's getters and `toJSON` do not run, and a pure peer's `toJSON` is shown", async () => {
  const fields =
    '{ a: { get b() { return 1; } }, c: new (class Id { toJSON() { return "seen"; } })() }';
  const printed = async (kind) =>
    stepperOf(recordingOf(await peerWith(kind, fields)))(0, 'print n1.state');
  expect(await printed('class')).toContain('a: {b: <getter>}\nn1.state.c: Id{…}');
  expect(await printed('pure peer')).toContain('a: {b: 1}\nn1.state.c: Id{toJSON: "seen"}');
});

test.each(['class', 'reducer'])(
  'a display of the disks and timers of a %s agrees with a real replay, and runs none of it',
  async (kind) => {
    const hosted = await peerWith(kind, '{}');
    let steps = 0;
    const peer = { ...hosted, step: (...args) => (steps++, hosted.step(...args)) };
    const { schedule } = run(peer, { scenario: 'adaptive-5', seed: 8, servers: 3 });
    const [shown, real] = [0, 1].map(() => new Recording(peer, schedule));
    steps = 0;
    surroundingsAt(shown, 1, shown.length - 50);
    expect(steps).toBe(0);
    for (const position of [shown.length - 1, 90, 200, 199]) {
      expect(
        diff(surroundingsAt(shown, 1, position), serverAt(real, 1, position)).leaves.filter(
          ({ before }) => before !== undefined,
        ),
      ).toEqual([]);
      expect(shown.worldAt(position + 1).hash.digest()).toBe(
        real.worldAt(position + 1).hash.digest(),
      );
    }
  },
);

test("the host's objects and the code behind private fields stay out of a display", async () => {
  const lending = (text) => text.replace('await raft.start();', 'raft.disk = runtime.storage; $&');
  const hosted = stepperOf(recordingOf(await peerWith('class', '{}', '{}', lending)));
  expect(hosted(1, 'print n1.state.disk')).toContain('Symbol(port): …');
  const pure = stepperOf(
    recordingOf(peerWith('pure peer', '{ a: new Sealed({ get b() { return 1; } }) }')),
  );
  expect(pure(0, 'why n1.state.a')).toMatch(/\{b: <getter>\}.*\n.*were not compared/);
});

test.each(KINDS)(
  'a %s has the members of its Sets, and the named fields of its long lists',
  async (kind) => {
    const fields = [1, 2].map(
      (it) => `{ set: new Set([2, 0]), list: Object.assign(Array(70).fill(0), { offset: ${it} }) }`,
    );
    const ask = stepperOf(recordingOf(await peerWith(kind, ...fields)));
    expect(ask(0, 'print n1.state.set.0')).toBe(
      `n1.state.set.0: ${kind === 'pure peer' ? true : 2}`,
    );
    const [event] = / in #\d+/.exec(ask(70, 'why n2.state.hasChanged'));
    expect(ask(70, 'why n2.state.list')).toContain(event);
  },
);

test('`diff` names the changed element of a typed array, and a string is never an unread part', () => {
  const fields = [0, 1].map(
    (it) => `{ text: '<getter> …', bytes: new Uint8Array(512).fill(${it}, 300, 301) }`,
  );
  const ask = stepperOf(recordingOf(peerWith('pure peer', ...fields)));
  const [, event] = / in #(\d+)/.exec(ask(70, 'why n2.state.bytes'));
  expect(ask(Number(event) + 1, 'diff')).toContain('n2.state.bytes.300: 0 -> 1');
  expect(ask(70, 'why n2.state.text')).toBe(
    'n2.state.text has been "<getter> …" since the beginning',
  );
});

test('a predicate may index the Set of a class as a list', async () => {
  const recording = recordingOf(await peerWith('class', '{ set: new Set([2, 0]) }'));
  const text = 'n1.state.set.0 == 2 && n1.state.set.1 == 0';
  expect(evaluateExpression(recording, { position: 9 }, text)).toBe(true);
});

test('a hidden log is marked in every display, and a predicate compares the inference', async () => {
  const recording = recordingOf({ ...(await peerWith('class', '{}')), storage: 'hidden' });
  const ask = stepperOf(recording);
  const { lastIndex } = recording.viewAt(1, 70).log;
  const [, event] = / in #(\d+)/.exec(ask(70, 'why n1.log'));
  expect(ask(70, 'print n1.log.lastIndex')).toBe(
    `n1.log.lastIndex: <unknown, inferred ${lastIndex}>`,
  );
  expect(ask(70, 'print n1.log')).toMatch(/^n1.log: <unknown, inferred .*\n +1\//);
  expect(ask(70, 'servers')).toContain('log <unknown, inferred');
  expect(ask(70, 'print n1.disk')).toContain('n1.disk.log: <unknown>');
  expect(evaluateExpression(recording, { position: 70 }, 'n1.disk.log.lastIndex >= 0')).toBe(true);
  expect(ask(70, 'log')).toContain('The logs are unknown');
  expect(ask(70, `diff ${event}`)).toContain('n1.log.lastIndex: <unknown, inferred');
  expect(evaluateExpression(recording, { position: 70 }, `n1.log.lastIndex == ${lastIndex}`)).toBe(
    true,
  );
  expect((await pageOf(recording)).serverAt(1, 70).hidden).toContain('log');
});

test('`diff` admits the private fields that it has not read, and a quoted key keeps its spaces', async () => {
  const fields = '{ "a  b": 4, all: Array.from({ length: 53 }, () => new Sealed(1)) }';
  const recording = recordingOf(await peerWith('class', fields));
  const ask = stepperOf(recording);
  const { number } = recording.events.find(({ arrived }) => arrived !== null);
  expect(ask(0, `diff ${number}`)).toMatch(/the private fields of \d objects were not compared/);
  expect(ask(0, 'print n1.state."a  b"')).toMatch(/: 4$/);
});

test('a predicate on a class compares what its host has recorded, and no getter that has not run', async () => {
  const fields =
    '{ boxes: new Set([{ a: 1 }]), list: [undefined], set: new Set([2, 3]), own: { get a() { return 1; } }, wait: new (class { ms = 5; hasRef() {} })() }';
  const recording = recordingOf(await peerWith('class', fields));
  const holds = (text) => evaluateExpression(recording, { position: 9 }, `n1.state.${text}`);
  expect(holds('boxes.n0 != null')).toBe(true);
  expect(['list.0 == null', 'set.n1 == 3', 'wait.ms == 5', 'own.a != 9'].map(holds)).toEqual([
    true,
    true,
    true,
    false,
  ]);
});

test('a search backwards for an absent key replays a server only a few times', async () => {
  const hosted = await peerWith('class', '{}');
  let starts = 0;
  const peer = { ...hosted, init: (...args) => (starts++, hosted.init(...args)) };
  const recording = recordingOf(peer, 1_500);
  starts = 0;
  for (let position = recording.length - 1; position > 0; position--)
    evaluateExpression(recording, { position }, 'n1.state.matchIndex.9 == 5');
  expect(starts).toBeLessThan(10);
});
