import { expect, jest, test } from '@jest/globals';
import { createProcess, type Identity } from './globals.ts';

const simulated = (identity: Identity) =>
  createProcess(
    () => 0,
    () => {},
    () => identity,
  ) as NodeJS.Process;

test('signal 0 finds only the server itself, its group and process 1, as a lock file needs', () => {
  const end = jest.fn();
  const server = simulated({ pid: 7, end });
  expect([7, '7', 0, 1].map((pid) => server.kill(pid, 0))).toEqual([true, true, true, true]);
  expect(() => server.kill(8, 0)).toThrow(
    expect.objectContaining({ code: 'ESRCH', errno: -3, syscall: 'kill' }),
  );
  expect(end).not.toHaveBeenCalled();
});

test.each(['kill', 'exit', 'abort'])(
  'process.%s ends the server, even if it catches the error',
  (name) => {
    const end = jest.fn();
    expect(() => simulated({ pid: 7, end })[name](7)).toThrow(`process.${name} was called`);
    expect(end).toHaveBeenCalledTimes(1);
  },
);

test('a package may copy and replace the id and the platform', () => {
  const server = simulated({ pid: 7, end() {} });
  expect({ ...server }).toMatchObject({ pid: 7, platform: 'linux' });
  for (const pid of [8, 9]) expect(Object.assign(server, { pid }).pid).toBe(pid);
});
