import vm from 'node:vm';
import { expect, jest, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { hostScript, runSeeds } from '../class/testing.ts';

test.each([
  ['the same names', `'mine'`],
  ['other names', `'mine' + io.id`],
])('servers whose global variables have %s see only their own', async (_, name) => {
  const body = `let expected = [];
  const check = () => {
    const seen = Object.keys(globalThis).filter((key) => key.startsWith('mine'));
    if (String(seen.map((key) => globalThis[key])) !== String(expected)) throw new Error('leak');
  };
  check();
  let ticks = 0;
  const timer = setInterval(() => {
    check();
    expected = ++ticks % 5 === 0 ? [] : [io.id + ':' + ticks];
    if (expected.length === 0) delete globalThis[${name}];
    else globalThis[${name}] = expected[0];
    if (ticks === 22) clearInterval(timer);
  }, 100);`;
  const peer = await hostScript(temporaryFolder(), body);
  const createContext = jest.spyOn(vm, 'createContext');
  for (const seed of [1, 2, 3]) {
    const [result] = runSeeds(peer, seed);
    expect(result!.events).toBeGreaterThan(20);
    // The servers elect no leader.
    expect(result!.violation?.kind ?? 'liveness').toBe('liveness');
  }
  // A leak in the trial run would give each server a context of its own, which hides the leak.
  expect(createContext.mock.calls.length).toBe(0);
});
