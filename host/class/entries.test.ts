import { describe, expect, test } from '@jest/globals';
import { COMMANDS, type LearningRun } from './learning-run.ts';
import { learnCommands, learnWrites, storeWith } from './entries.ts';
import { ownStore } from './own-store.ts';
import type { EntryFormat } from './storage.ts';

const [FIRST] = COMMANDS;
const formatWith = (override?: EntryFormat['override']): EntryFormat => {
  return { path: ['command'], isText: false, override };
};

describe('the command of an entry', () => {
  const learn = (written: object[], override?: EntryFormat['override']) => {
    const format = formatWith(override);
    return { note: learnCommands({ written, conventions: {} } as LearningRun, format), ...format };
  };

  test.each([
    ['as a number', { n: 0, data: FIRST }, ['data'], false],
    ['as text', { data: { op: String(FIRST) } }, ['data', 'op'], true],
    ['beside an id', { requestId: FIRST, idea: FIRST }, ['idea'], false],
    ['as an id only', { id: FIRST }, ['id'], false],
    ['at two depths', { a: { b: FIRST }, c: FIRST, d: { e: FIRST } }, ['c'], false],
    ['four levels down', { a: { b: { c: { d: FIRST } } } }, ['a', 'b', 'c', 'd'], false],
  ])('is found %s', (_, entry, path, isText) => {
    const note = `a command is \`${path.join('.')}\` of an entry`;
    expect(learn([{ term: 1 }, entry])).toMatchObject({ note, path, isText });
  });

  test('is not found in a list, nor five levels down', () => {
    expect(learn([{ list: [FIRST] }, { a: { b: { c: { d: { e: FIRST } } } } }]).note).toBeNull();
  });

  test('is not looked for in the entries that the option `content` decides', () => {
    expect(learn([{ data: FIRST }], () => null)).toMatchObject({ note: '', path: ['command'] });
  });
});

describe("a write to the class's own store", () => {
  const call = (name: string, value: unknown) => ({
    name,
    operation: { f: 'write', key: 'x', value },
  });
  const CALLS = [call('c1.1', 'one'), call('c1.2', 'two')];

  /** Each of `calls` has written one of `written`, after the no-op of the leader. */
  const learn = (written: object[], calls = CALLS, override?: EntryFormat['override']) => {
    const format = formatWith(override);
    const run = {
      written: [{ term: 1 }, ...written],
      writes: calls.map((each, at) => ({ call: each, entriesBefore: at + 1 })),
      conventions: { service: ownStore() },
    };
    const { note, search } = learnWrites(run as never, format);
    return { note, path: format.path, ...storeWith(run.conventions.service, search) };
  };

  test('is recognised by its value, even inside a longer text', () => {
    const { note, path, isLoggedAs } = learn([{ data: 'x=one' }, { data: { x: 'two' } }]);
    expect([note, path]).toEqual(['a write is found in the log by its value', ['data']]);
    const holds = (command: unknown, each: object = CALLS[0]) => isLoggedAs(each as never, command);
    expect(['x=one', 'x=two', undefined].map((each) => holds(each))).toEqual([true, false, false]);
    expect([[17], [71]].map((each) => holds(each, call('c', 17)))).toEqual([true, false]);
    // A call without a value may be in any entry.
    expect(holds('x=two', { operation: { f: 'read', key: 'x' } })).toBe(true);
  });

  test('is otherwise recognised by its whole id', () => {
    const { note, isLoggedAs } = learn([{ command: 'c1.1' }, { command: 'c1.2' }]);
    expect(note).toBe('a write is found in the log by its id');
    const commands = ['c1.10', 'c1.1r1', 'c1.2', 'c1.10 c1.1'];
    expect(commands.map((each) => isLoggedAs(CALLS[0] as never, each))).toEqual([
      false,
      false,
      false,
      true,
    ]);
  });

  test.each([{}, { values() {} }])('is recognised by its id with the service %p', (service) => {
    const writes = [{ call: CALLS[0], entriesBefore: 0 }];
    const run = { written: [{ command: 'c1.1' }], writes, conventions: { service } };
    expect(learnWrites(run as never, formatWith()).note).toMatch(/by its id$/);
  });

  test('is looked for in what the option `content` returns', () => {
    const content = ({ n }) => (n === undefined ? null : { command: ['one', 'two'][n] });
    expect(learn([{ n: 0 }, { n: 1 }], CALLS, content)).toMatchObject({
      note: expect.stringContaining('value'),
      path: ['command'],
    });
  });

  test.each([
    ['one write is missing', [{ data: 'one' }, { data: 'lost' }], CALLS, 'data'],
    ['a value was there before its call', [{ data: 'one two' }, { data: 'two' }], CALLS, 'data'],
    [
      'no write succeeded',
      [
        { a: 'same', b: [1] },
        { a: 'same', b: [2] },
      ],
      [],
      'b',
    ],
    ['only numbers vary', [{ index: 1 }, { index: 2 }], CALLS, 'command'],
  ])('may be in any entry if %s', (_, written, calls, field) => {
    const { note, path, isLoggedAs } = learn(written, calls);
    expect([note, path, isLoggedAs(CALLS[0] as never, 'other')]).toEqual([null, [field], true]);
  });
});
