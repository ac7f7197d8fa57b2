import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { run } from '../../../test/command-line.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest } from '../../../test/tiered-test.ts';

describe('raft-sim search', () => {
  test('reports the depth up to which there is no violation', async () => {
    const { code, printed: out } = await run('search', '--depth', '5', '--servers', '2');
    expect(code).toBe(0);
    expect(out.replace(/ +Checks .*\n/, '').replace(/\n +Speed .*/, '')).toMatchInlineSnapshot(`
"
EXHAUSTED: no violation within 5 decisions
  Cluster    scenario portfolio, 2 servers
  Peer       raft (built in)
  Bounds     at most 1 crash, 1 proposal, 2 election timeouts
  Not tested writes that take time, and slow services (--slow)
             duplicate messages (--duplicates)
             snapshots that the peer did not request (--snapshots)
             late zero-delay timers (--unhurried)
             leaders without a no-op (--no-noop)
             liveness, so no stall is found
             retried requests, and other clients and operations
             other batch sizes, timeouts and clock rates
             other orders of server ids
             the freedoms of the contract, such as grouped writes
  States     122; by depth: 1 2 7 17 33 62
  Reached    a leader was elected, an entry was committed"
`);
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

  test('a file of 0.14.0, whose search dropped late replies, still replays', async () => {
    expect(await run('replay', 'test/fixtures/search-0.14.0.json')).toMatchObject({
      code: 1,
      out: expect.stringContaining('reproduced'),
    });
  });

  test('stops at its limit', async () => {
    const { code, printed: out } = await run('search', '--limit', '90');
    expect(code).toBe(5);
    expect(out).toContain('no violation within 3 decisions');
  });

  ciTest('stops cleanly on SIGINT', async () => {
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
