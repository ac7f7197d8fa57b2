/** The binding policy, against a model of /proc and `taskset`. @isolated */
import { expect, test } from '@jest/globals';
import { BINDING, bindingState, onUnbind, withBinding } from '../../lib/node/program-waits.ts';
import { BINDING_SOURCE } from './cpu-binding.ts';

const [THREAD, PROGRAM] = [11, 22];
const BIND = [`-pc 3 ${THREAD}`, `-apc 3 ${PROGRAM}`];
const RELEASE = [`-pc 0,2-3 ${THREAD}`, `-apc 0,2-3 ${PROGRAM}`];

/** What a quarter of a second holds. `idle` and `used` are shares of one CPU. */
const ALONE = { lines: 2_000, idle: 1, used: 1 };

function machine({ env = {}, allowed = '0,2-3', status = 0, given = BINDING.allowed } = {}) {
  const calls: string[] = [];
  const total = { ms: 0, idle: 0, used: 0 };
  const readFileSync = (path: string): string => {
    if (path.endsWith('status')) return `Cpus_allowed_list:\t${allowed}\n`;
    // CPU 1 is idle, but not allowed.
    if (path === '/proc/stat') return `cpu0 0 0 0 ${total.idle}\ncpu1 0 0 0 ${total.ms / 10}\n`;
    const fields = Array.from({ length: 40 }, () => 0).with(11, total.used / 2);
    return `1 (a) b) ${fields.with(36, 3).join(' ')}`;
  };
  const spawnSync = (_: string, args: string[]) => (calls.push(args.join(' ')), { status });
  const state = Int32Array.of(given);
  // oxlint-disable-next-line typescript/no-implied-eval -- the supervisor's thread evaluates it too
  const binding = new Function(
    'require',
    'process',
    'performance',
    `${BINDING_SOURCE} return createBinding;`,
  )(
    () => ({ readFileSync, spawnSync }),
    { env },
    { now: () => total.ms },
  )(THREAD, state);
  /** Returns the calls of `taskset` in the next polls. */
  function poll(times: number, { lines, idle, used } = ALONE): string[] {
    for (let i = 0; i < times; i++) {
      Object.assign(total, {
        ms: total.ms + 250,
        idle: total.idle + 25 * idle,
        used: total.used + 25 * used,
      });
      binding.poll(lines, [PROGRAM]);
    }
    return calls.splice(0);
  }
  return { poll, state, forbid: () => (binding.forbid([PROGRAM]), calls.splice(0)) };
}

test('binds a busy thread and its program once, and releases them when the lines end', () => {
  const { poll, state } = machine();
  expect(poll(9)).toEqual(BIND);
  expect(state[0]).toBe(BINDING.bound);
  expect(poll(3, { ...ALONE, lines: 0 })).toEqual(RELEASE);
  expect(state[0]).toBe(BINDING.allowed);
});

test('lets go of a CPU that it must share, and tries again only while another is idle', () => {
  const { poll } = machine();
  poll(2);
  expect(poll(50, { ...ALONE, idle: 0, used: 0.5 })).toEqual(RELEASE);
  expect(poll(4)).toEqual(BIND);
});

test.each([
  ['the switch is off', { env: { RAFT_SIM_PIN: '0' } }],
  ['only one CPU is allowed', { allowed: '3' }],
  ['the thread does other work', { given: BINDING.forbidden }],
])('binds nothing if %s', (_, settings) => {
  expect(machine(settings).poll(9)).toEqual([]);
});

test('gives up if taskset fails', () => {
  const { poll, state } = machine({ status: 1 });
  expect([poll(9), state[0]]).toEqual([[BIND[0]], BINDING.allowed]);
});

test('a binding ends with the action that allowed it', () => {
  const { poll, forbid } = machine();
  poll(2);
  expect([forbid(), poll(9)]).toEqual([RELEASE, []]);
  onUnbind(() => bindingState.fill(BINDING.forbidden));
  const fail = (): never => {
    bindingState.fill(BINDING.bound);
    throw new Error('in the action');
  };
  expect(() => withBinding(fail)).toThrow('in the action');
  expect([bindingState[0], withBinding(() => bindingState[0]), bindingState[0]]).toEqual([0, 1, 0]);
});
