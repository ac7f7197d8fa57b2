/** Guests that throw or use what a realm lacks get a clear error with its line. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { CALM_CONFIG } from '../sim/schedule/config.ts';
import { runSchedule } from '../sim/run.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';
import { hostRaft } from './host-raft.ts';
import { ciTest } from '../test/tiered-test.ts';
import { hideWarnings } from '../test/expected-warnings.ts';

hideWarnings('RAFT_SIM_STORES_NOTHING');

const folder = temporaryFolder();

/** Returns the result of a run in which a guest timer executes `code`, which is on line 3. */
async function outcome(name: string, code: string): Promise<string> {
  const entry = join(folder, `${name}.js`);
  const text = `export default () => {
  setTimeout(() => {
    ${code}
  }, 10);
  return { receive() {}, propose: () => false, show: () => ({ role: 'follower', term: 0 }) };
};`;
  writeFileSync(entry, text);
  const peer = await hostRaft({ entry });
  const config = {
    ...CALM_CONFIG,
    peers: 3,
    checks: 'end-to-end',
    without: ['Liveness After Heal'],
  } as const;
  const seed = { high: 0, low: 1 };
  return runSchedule(peer, { scenario: 'calm', seed, config, faults: [] }).violation?.message ?? '';
}

const MISTAKES: readonly (readonly [name: string, code: string, words: string])[] = [
  ['throws', "throw new TypeError('no such entry');", 'TypeError: no such entry'],
  ['throws a text', "throw 'no such entry';", 'Error: no such entry'],
  ['leaves a rejection behind', "Promise.reject(new Error('late'));", 'Error: late'],
  ['exits', 'process.exit(0);', 'Error: process.exit was called (timer)'],
  [
    'gets at process by a trick',
    "new Function('return process')().exit(0);",
    'process.exit was called',
  ],
  ['kills', 'process.kill(process.pid);', 'process.kill was called'],
  ['misspells a name', 'fetsh();', 'ReferenceError: fetsh is not defined'],
];

describe('a guest that', () => {
  ciTest.each(MISTAKES)('%s', async (name, code, words) => {
    const told = await outcome(name.replaceAll(' ', '-'), code);
    expect(told).toContain(words);
    if (!name.includes('text')) expect(told).toMatch(/, at .*\.js:3:\d+$/);
  });

  ciTest.each(['new WeakRef({});', "try { fetch('/'); } catch {}", 'process.memoryUsage();'])(
    'runs %s causes a usage error',
    async (code) => {
      await expect(outcome('lacks', code)).rejects.toMatchObject({
        code: 'E_USAGE',
        source: expect.stringMatching(/lacks\.js:3$/),
      });
    },
  );

  ciTest.each(['strictEqual({}, 1)', 'rejects(async () => 1)'])('fails assert.%s', async (call) => {
    const told = await outcome('asserts', `require('node:assert').${call};`);
    expect(told).toMatch(/AssertionError: [^]*, at .*asserts\.js:3:\d+$/);
  });

  ciTest('reads the clock gets virtual time in UTC', async () => {
    const date = 'new Date(); const at = d.getTime() + d.getHours() + d.getTimezoneOffset()';
    const code = `const d = ${date}; if (at !== 10 || Date.now() !== 10 || process.hrtime()[1] !== 1e7) throw d;`;
    expect(await outcome('clock', code)).toBe('');
    const midnight =
      'if (new Date(2020, 1, 1).toISOString() !== "2020-02-01T00:00:00.000Z") throw 1;';
    expect(await outcome('midnight', midnight)).toBe('');
  });

  test.each([
    ['fs', 'open'],
    ['node:net', 'connect'],
  ])('uses %s is rejected', async (name, member) => {
    const entry = join(folder, 'imports.js');
    writeFileSync(
      entry,
      `import * as all from '${name}';\nexport default () => all.${member}();\n`,
    );
    await expect(hostRaft({ entry })).rejects.toThrow(
      /the class uses (?:`fs.open`.*`files: |`net.connect`.* Sockets are not simulated: ).*`stubs: /,
    );
  });
});

ciTest('a guest that uses `store` runs its ticks before its microtasks', async () => {
  const code =
    'let isFirst = true; queueMicrotask(() => { isFirst = false; }); process.nextTick(() => { throw new Error(`first: ${isFirst}`); });';
  expect(await outcome('ticks', code)).toContain('first: true');
});
