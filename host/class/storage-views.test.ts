/** The parts that stand between a class and its storage: failing calls, and what it shows of its log and members. */
import { describe, expect, test } from '@jest/globals';
import { EMPTY_DISK } from './storage.ts';
import { Device } from './device.ts';
import { FailingStorage } from './failing-storage.ts';
import { ShownConfiguration } from './shown-configuration.ts';
import { ShownLog } from './shown-log.ts';
import { Storage } from './storage.ts';

const entriesOf = (commands: string) => Array.from(commands, (command) => ({ term: 1, command }));
const commandsIn = (storage: Storage): string =>
  storage
    .entries()
    .map(({ command }) => command)
    .join('');

function storageWith(commands: string): Storage {
  const storage = new Storage(
    EMPTY_DISK,
    { path: ['command'] },
    { peers: [1, 2, 3], emit() {}, appended() {} },
  );
  storage.append(entriesOf(commands), 1, true);
  return storage;
}

describe('a failing storage', () => {
  function failingWith(fault = {}) {
    const [storage, lines] = [storageWith('abc'), []];
    const device = new Device(({ text, incident }) => lines.push(`${incident.kind}: ${text}`));
    device.fault = { kind: 'write', code: 'EIO', after: 0, count: 1, keptPercent: 50, ...fault };
    return { storage, lines, failing: new FailingStorage(storage, device) };
  }

  test.each([
    ['wxyz', undefined, 'abcwx'],
    ['wxyz', 2, 'awx'],
    ['abcd', 1, 'abc'],
    ['w', undefined, 'abc'],
  ])('keeps half of %s at %p, unless that would shorten the log', (commands, first, expected) => {
    const { storage, lines, failing } = failingWith({ code: 'ENOSPC' });
    expect(failing.attempt('append', [entriesOf(commands), first], true)).toEqual({
      token: 0,
      code: 'ENOSPC',
      message: 'ENOSPC: no space left on device, append',
    });
    expect([commandsIn(storage), lines]).toEqual([expected, ['failed: append fails with ENOSPC']]);
  });

  test('fails the writes behind a failed one until that is reported, but no read', () => {
    const { storage, failing } = failingWith();
    const append = () => failing.attempt('append', [entriesOf('wx')], false);
    const { token } = failing.attempt('saveState', [1, null], false)!;
    expect(append()).toMatchObject({ code: 'EIO', token: token + 1 });
    expect(failing.attempt('entry', [1], false)).toBeNull();
    storage.persisted(token);
    expect([append(), commandsIn(storage)]).toEqual([null, 'abc']);
  });

  test.each(['entry', 'entries'])('fails the read %s at once', (op) => {
    const { failing } = failingWith({ kind: 'read' });
    expect(failing.attempt('append', [[]], false)).toBeNull();
    expect(failing.attempt(op, [1], false)).toMatchObject({ token: 0, code: 'EIO' });
  });
});

test.each([
  ['Leader', 1, 'abcd', 'abcd'],
  ['leader', 1, 'abb', 'abb'],
  ['leader', 3, 'cd', 'abcd'],
  ['follower', 1, 'abcd', 'ab'],
  ['leader', 1, 'a', 'ab'],
  ['leader', 4, 'd', 'ab'],
  ['leader', -1, 'abcd', 'ab'],
  // The first index has moved, but the entries have not been removed yet.
  ['leader', 2, 'abc', 'ab'],
])(
  'within a step, a %s whose log from %i is %s extends ab to %s',
  (role, firstIndex, commands, expected) => {
    const storage = storageWith('ab');
    new ShownLog(storage, null).peekAppended(() => ({
      role,
      firstIndex,
      log: entriesOf(commands),
    }));
    expect(commandsIn(storage)).toBe(expected);
  },
);

describe('a shown configuration', () => {
  const LOGGED = { voters: [1, 2], outgoing: [], learners: [3] };

  function follower() {
    const storage = storageWith('');
    const shown = new ShownConfiguration(storage, LOGGED);
    return (configuration, timers = [], isWriting = false) => {
      shown.follow({ configuration }, storage.log, isWriting, () => timers);
      return shown.settled;
    };
  }

  test.each([[undefined], ['joint'], [{ voters: [] }], [{ voters: ['nobody'] }]])(
    'is unknown if it is %j',
    (shown) => {
      expect(follower()(shown)).toBeUndefined();
    },
  );

  test('counts during a write only if it agrees with the log', () => {
    expect([[2, 1], [1]].map((voters) => follower()({ voters }, [], true))).toEqual([
      LOGGED,
      undefined,
    ]);
  });

  test('differs from the log once all timers have ended that were pending when the difference arose', () => {
    const [follow, first, second, later] = [follower(), {}, {}, {}];
    const steps = [
      [[1], [first, second]],
      [[1], [second]],
      [[1], [later]],
      [[2], [later]],
      [[2], []],
    ];
    expect(steps.map(([voters, timers]) => follow({ voters }, timers)?.voters)).toEqual([
      undefined,
      undefined,
      [1],
      undefined,
      [2],
    ]);
  });
});
