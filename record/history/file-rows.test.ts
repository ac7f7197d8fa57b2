import { expect, test } from '@jest/globals';
import { linesOf, Sketch } from '../../test/reports/sketch.ts';
import { callRow, foldFileRows, incidentsOf, withFileRows } from './file-rows.ts';
import { selectRows } from './history.ts';

const withFiles = () => new Sketch([{ term: 1 }], { adapterTraits: { files: {} } });

/** A finished call. The records of a crash refer to it by `file`. */
function call(op, file, more = {}) {
  const change = { op, path: `/${file}`, ...more };
  return { type: 'saveBlob', token: 1, file: { call: file, after: { version: file }, change } };
}
const begun = (file) => ({ type: 'saveBlob', token: 7, file: { call: file, after: null } });
const incident = (kind, version?) => ({
  type: 'log',
  text: `a call is ${kind}`,
  incident: { kind, version },
});
const kept = (...files) => files.map((file) => ({ call: file, harm: 0 }));
const restart = (event, isLoss = true) => ({
  event,
  node: 1,
  kind: 'restart',
  text: 'restarts',
  isLoss,
});
const change = (event, kind = 'change') => ({ event, node: 1, kind, text: 'acts' });

/** `crashes` has the records of the calls before each crash. */
function added(run, crashes, rows) {
  const steps = run.fail();
  const files = { crashed: () => ({ crashes: () => crashes }) };
  for (const touch of steps.recording.touchesOf(1).states) Object.assign(touch, { files });
  return withFileRows(steps, 1, rows).filter((row) => !rows.includes(row));
}

const print = ({ event, text, isLoss, listsReads }) =>
  `#${event} ${text}${isLoss ? ' [loss]' : ''}${listsReads ? ' [reads]' : ''}`;

/** The rows of one step's calls, after which the server crashes. */
function rowsOfCalls(does, ...crashes) {
  return added(withFiles().fire(1, { does }).crash(1).restart(1), crashes, [
    change(0),
    restart(2),
  ]).filter(({ kind }) => kind === 'file');
}

test.each([
  ['unlink', 'data/wal', {}, 'deletes wal'],
  ['mkdir', 'data', {}, 'creates data'],
  ['rmdir', 'data', {}, 'deletes data'],
  ['chmod', 'wal', {}, 'sets the mode of wal'],
  ['sync', '', {}, 'syncs the root directory'],
  ['rename', 'new', { to: '/data/wal' }, 'renames new to wal'],
  ['truncate', 'wal', { size: 0 }, 'truncates wal'],
  ['truncate', 'wal', { size: 9 }, 'truncates wal to 9 bytes'],
])('%s of /%s with %j reads "%s"', (op, file, more, text) => {
  expect(rowsOfCalls([call(op, file, more)], kept(file))).toMatchObject([
    { text, keys: [`file ${file}`] },
  ]);
});

test('a call says what the crash did to it, and one that never ran has no row', () => {
  const calls = ['kept', 'lost', 'cut', 'prevented'].map((file) => call('write', file));
  const records = [
    ...kept('kept', 'lost', 'failed'),
    { call: 'lost', fate: 'lost' },
    { call: 'cut', fate: 'torn', isInterrupted: true },
  ];
  expect(
    rowsOfCalls([...calls, call('discard', 'failed'), { type: 'saveBlob', token: 2 }], records).map(
      print,
    ),
  ).toEqual(['#0 writes kept', '#0 writes lost (later lost) [loss]', '#0 writes cut (torn)']);
});

test('the start of an asynchronous call has a row only if a crash has cut it short and done harm', () => {
  const cut = { text: 'write wal', fate: 'interrupted', isInterrupted: true, harm: 1 };
  const records = [
    { ...cut, call: 'harmless', text: 'sync wal', harm: 0 },
    { ...cut, call: 'ended', text: 'open wal', isInterrupted: false },
    { ...cut, call: 'cut' },
  ];
  expect(rowsOfCalls(['harmless', 'ended', 'cut'].map(begun), records)).toEqual([
    {
      event: 0,
      node: 1,
      kind: 'file',
      keys: ['file call 7'],
      text: 'begins to write wal (interrupted)',
    },
  ]);
});

test('a surprise is named for each write, but only for the last sync before a loss', () => {
  const surprising = (...files) => files.map((file) => ({ call: file, surprise: 'odd' }));
  const calls = [
    call('sync', 'harmless'),
    call('write', 'a'),
    call('write', 'b'),
    call('sync', 'early'),
    call('sync', 'last'),
  ];
  const lossy = [
    { call: 'b', surprise: 'odd', fate: 'lost' },
    ...surprising('a', 'early', 'last'),
    ...kept('c'),
  ];
  expect(rowsOfCalls(calls, surprising('harmless'), lossy, []).map(print)).toEqual([
    '#0 syncs harmless',
    '#0 writes a (odd)',
    '#0 writes b (later lost; odd) [loss]',
    '#0 syncs early',
    '#0 syncs last (odd) [loss]',
  ]);
});

const writes = (file) => ({ does: [call('write', file)] });
const threeLives = () =>
  withFiles()
    .fire(1, writes('a'))
    .crash(1)
    .restart(1, writes('b'))
    .fire(1, writes('c'))
    .fire(1, writes('d'))
    .persist(1, 1, writes('e'))
    .crash(1)
    .restart(1, writes('f'))
    .crash(1)
    .restart(1, writes('g'));

test.each(['change', 'send'])('the calls run from the task of the first %s to the loss', (kind) => {
  const rows = [restart(2, false), change(5, kind), restart(7), restart(9, false)];
  expect(added(threeLives(), [kept(...'abcdeg')], rows).map(print)).toEqual([
    '#4 writes d',
    '#5 writes e',
    '#7 writes f',
    '#7 restarts [loss] [reads]',
  ]);
});

test('an earlier call that was undone is listed, with each recovery since', () => {
  const records = [{ call: 'a', fate: 'lost' }, ...kept(...'bcde')];
  expect(
    added(threeLives(), [records], [restart(2, false), change(5), restart(7)]).map(print),
  ).toEqual([
    '#0 writes a (later lost) [loss]',
    '#2 writes b',
    '#4 writes d',
    '#5 writes e',
    '#7 writes f',
    '#2 restarts [reads]',
    '#7 restarts [loss] [reads]',
  ]);
});

test('no call is listed if no restart has lost anything, or if the peer has no files', () => {
  expect(added(threeLives(), [kept(...'abcdefg')], [change(0), restart(7, false)])).toEqual([]);
  expect(added(new Sketch().fire(1).crash(1).restart(1), [], [change(0), restart(2)])).toEqual([]);
});

test('a failed call is followed by the next three calls', () => {
  const does = [incident('failed'), ...[...'bcde'].map((file) => call('write', file))];
  const run = withFiles()
    .fire(1, writes('a'))
    .fire(1, { does })
    .crash(1)
    .restart(1)
    .fire(1)
    .crash(1)
    .restart(1);
  expect(
    added(run, [kept(...'abcde')], [restart(3, false), change(4), restart(6)]).map(print),
  ).toEqual([
    '#1 a call is failed [loss]',
    '#1 writes b',
    '#1 writes c',
    '#1 writes d',
    '#3 restarts [reads]',
    '#6 restarts [loss] [reads]',
  ]);
});

test('failures and damage are losses, and damage precedes the code of its event', () => {
  const does = [
    incident('failed'),
    incident('damaged'),
    incident('changed', 'v2'),
    incident('surprise'),
    { type: 'log', text: 'hello' },
  ];
  expect(incidentsOf(withFiles().fire(1, { does }).fail(), 1)).toMatchObject([
    { kind: 'file', keys: ['incident a call is failed'], isLoss: true, isFirst: false },
    { kind: 'file', keys: ['incident a call is damaged'], isLoss: true, isFirst: true },
    { kind: 'file', keys: ['incident v2'], isLoss: false, isFirst: false },
  ]);
});

test("a violation of the contract has a history only if the server's disk has failed", () => {
  const run = withFiles()
    .crash(1)
    .restart(1)
    .fire(1, { role: 'leader', does: [incident('failed')] })
    .crash(1)
    .restart(1);
  const select = (kind, peer) => selectRows(run.fail({ kind, peer }).recording);
  const { subject, rows } = select('contract', 1);
  expect([subject, ...linesOf(rows)]).toEqual([
    'the disk of n1',
    '#2 n1 a call is failed',
    '#3 n1 is killed; its files keep unsynced data',
    '#4 n1 restarts',
  ]);
  expect([select('contract', 2), select('contract', 0), select('local', 1)]).toEqual([
    null,
    null,
    null,
  ]);
});

test('the consecutive calls of one function share a row', () => {
  const row = (verb, file, more = {}) => ({
    node: 1,
    kind: 'file',
    text: `${verb} ${file}`,
    call: { verb, file },
    stack: [{ function: 'save' }],
    ...more,
  });
  const folded = (...rows) => foldFileRows(rows).map(({ text }) => text);
  const [write, sync] = [row('writes', 'a'), row('syncs', 'a')];
  const read = { ...callRow(restart(0), { op: 'read', path: '/data/a' }), stack: [] };
  expect(
    folded(write, sync, row('renames', 'a to b', { call: undefined }), row('syncs', 'b')),
  ).toEqual(['writes, syncs a; renames a to b; syncs b']);
  expect(folded(write, sync, write)).toEqual(['syncs, writes a (3 calls)']);
  expect(folded(read, read)).toEqual(['reads a']);
  for (const other of [
    { node: 2 },
    { isLoss: false },
    { kind: 'change' },
    { stack: [{ function: 'load' }] },
  ])
    expect(folded(write, { ...sync, ...other })).toEqual(['writes a', 'syncs a']);
});
