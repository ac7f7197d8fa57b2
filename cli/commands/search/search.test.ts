import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { run } from '../../../test/command-line.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { nightlyTest } from '../../../test/tiered-test.ts';

describe('raft-sim search', () => {
  test('reports the depth up to which there is no violation', async () => {
    const { code, printed: out } = await run('search', '--depth', '5', '--servers', '2');
    expect(code).toBe(0);
    expect(out).toContain('EXHAUSTED: no violation within 5 decisions');
    expect(out).toContain('States     122; by depth: 1 2 7 17 33 62');
  });

  test('follows a reply that changes no state, such as a pre-vote', async () => {
    const { out } = await run(
      ...'search --scenario modern --servers 2 --crashes 0 --depth 6'.split(' '),
    );
    expect(out).toContain('Reached    a leader was elected');
  });

  test('writes the shortest path to a violation to a file that replays', async () => {
    const file = join(temporaryFolder(), 'found.json');
    const args = ['--scenario', 'canary', '--end-to-end', '--servers', '2', '-o', file];
    const { code, printed: out } = await run('search', ...args);
    expect(code).toBe(1);
    expect(out).toContain('VIOLATION of Election Safety with 6 decisions; none shorter');
    expect(out).toContain("1  n1's election timer fires");
    const replayed = await run('replay', file);
    expect(replayed.code).toBe(1);
    expect(replayed.printed).toContain('VIOLATION of Election Safety (end-to-end)');
    expect(replayed.printed).toContain('reproduced');
  });

  test('stops at its limit', async () => {
    const { code, printed: out } = await run('search', '--limit', '90');
    expect(code).toBe(5);
    expect(out).toContain('no violation within 3 decisions');
  });

  nightlyTest('stops cleanly on SIGINT', async () => {
    const running = run('search', '--depth', '20');
    setTimeout(() => process.emit('SIGINT', 'SIGINT'), 300);
    const { code, out } = await running;
    expect(code).toBe(130);
    expect(out).toMatch(/INTERRUPTED: no violation within \d+ decisions?/);
  });

  test.each([
    ['--servers', '6'],
    ['--depth', '0'],
    ['--crashes', 'many'],
  ])('rejects %s %s', async (option, value) => {
    const { code, printed: out } = await run('search', option, value);
    expect(code).toBe(2);
    expect(out).toContain(`E_USAGE: ${option}`);
  });
});
