/** A search has the network that the peer and its project have in `fuzz`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { edited } from '../../../bench/template-bugs.ts';
import { repairedTemplate } from '../../../test/pure-template.ts';
import { writeFiles } from '../../../test/write-files.ts';
import { LATE_REPLY, NEEDS_CONNECTIONS } from './testing.ts';
import { runInFolder } from '../../../test/command-in-folder.ts';

/** Searches the edited template. `fields` is the source of the configuration's members. */
async function search(edits, fields: string, ...flags: string[]) {
  const cwd = repairedTemplate();
  writeFiles(cwd, {
    'raft.ts': edited(readFileSync(join(cwd, 'raft.ts'), 'utf8'), edits),
    'raft-sim.config.ts': `
      import { scenarioNamed } from 'raft-sim';
      import { raft } from './peer.ts';
      const tcp = scenarioNamed('connections');
      const custom = (draw) => [{ ...tcp, name: 'mine', connected: undefined, draw }];
      export default { peer: raft, ${fields} };`,
  });
  const words = ['search', '--servers', '2', '--depth', '7', ...flags];
  return { cwd, ...(await runInFolder(words, { cwd })) };
}

describe('a reply to a server that has restarted', () => {
  test('arrives, and the file of the failure replays', async () => {
    const { cwd, out } = await search([LATE_REPLY], "scenario: 'adaptive-5'");
    expect(out).toContain('VIOLATION of Peer Contract with 7 decisions');
    expect(await runInFolder(['replay', 'failures/search-portfolio.json'], { cwd })).toMatchObject({
      code: 1,
      out: expect.stringContaining('reproduced'),
    });
  });

  test.each(['peer: { ...raft, lateReplies: false }', "scenario: 'connections'"])(
    'does not arrive with %s',
    async (fields) => {
      expect(await search([LATE_REPLY], fields)).toMatchObject({ code: 0 });
    },
  );
});

describe('a Raft that relies on connections', () => {
  const MINE = "scenario: 'mine', scenarios: custom";

  test.each([
    ["scenario: 'connections'", [], 0],
    [`${MINE}(tcp.draw)`, [], 0],
    ["scenario: 'modern-chaos'", [], 1],
    ["scenario: 'connections'", ['--scenario', 'portfolio'], 1],
    ["scenario: 'connections'", ['--duplicates'], 1],
    [`${MINE}((seed, n) => (n > 3 ? n.unsupported() : tcp.draw(seed, n)))`, [], 0],
    ["scenario: 'unknown'", [], 1],
    [`${MINE}(() => { throw new Error('needs nine servers'); })`, [], 1],
    ["scenario: 'connections@macros'", [], 0],
    ['scenarios: custom(tcp.draw)', ['--scenario', 'mine'], 0],
  ])('with %s and %j exits with %d', async (fields, flags, code) => {
    const ended = await search(NEEDS_CONNECTIONS, fields, ...flags);
    const shows = code === 0 ? '2 servers on connections' : 'VIOLATION of Acknowledged Kept';
    expect(ended).toMatchObject({ code, out: expect.stringContaining(shows) });
  });

  test('learns what is left out if the connections were only inferred', async () => {
    const { out } = await search(NEEDS_CONNECTIONS, `${MINE}(tcp.draw)`);
    expect(out.replaceAll(/\s+/g, ' ')).toContain('reordered, duplicate and late messages');
  });

  test("gets no advice on the scenario if it runs the project's", async () => {
    const flags = ['--scenario', 'connections'];
    const { code, out } = await search(NEEDS_CONNECTIONS, "scenario: 'connections'", ...flags);
    expect([code, out]).toEqual([0, expect.not.stringContaining('--scenario')]);
  });
});
