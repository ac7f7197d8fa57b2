/** Failures of the lab that an earlier release has stored, and whose seeds give other runs in this one. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { runInFolder } from '../../../test/command-in-folder.ts';

/** Runs a campaign that finds one failure. */
function storedCampaign(cwd, peer, args) {
  const run = (...words) => runInFolder([...words, '--peer', peer], { cwd });
  const report = async (...words) => JSON.parse((await run(...words, '--reporter', 'json')).out);
  let failure;
  beforeAll(async () => {
    [failure] = (
      await report('lab', ...args.split(' '), '--jobs', '1', '--results', 'new')
    ).failures;
  });
  /** Copies the results to `folder` as those of 0.15.0, with another hash and the `changes`. Returns the failure's file. */
  function backdate(folder, ...changes) {
    const all = [
      [/"version": ?"[^"]*"/g, '"version": "0.15.0"'],
      [failure.hash, '0123456789abcdef'],
      ...changes,
    ];
    const change = (text) => all.reduce((each, [old, now]) => each.replaceAll(old, now), text);
    mkdirSync(join(cwd, folder));
    for (const name of readdirSync(join(cwd, 'new')))
      writeFileSync(
        join(cwd, folder, change(name)),
        change(readFileSync(join(cwd, 'new', name), 'utf8')),
      );
    return change(failure.file).replace('new', folder);
  }
  return { run, report, backdate };
}

describe('a lab run file', () => {
  const peer = resolve('lab/examples/figure-2-raft.ts');
  const { run, report, backdate } = storedCampaign(
    temporaryFolder(),
    peer,
    'TestPersist12C --seeds 1..2',
  );

  test('whose seed fails with other steps is an ordinary failure', async () => {
    const file = backdate('failing');
    expect((await run('replay', file)).code).toBe(1);
    expect(await report('merge', 'failing')).toMatchObject({
      exitCode: 1,
      summary: expect.stringContaining('raft-sim 0.15.0 ran this campaign'),
      failures: [{ property: 'TestPersist12C', brokenCheck: 'Vote Once' }],
    });
  });

  test('whose seed passes shows no repair, and its result keeps the failure', async () => {
    const file = backdate('passing', ['TestPersist12C', 'TestInitialElection2A']);
    const { code, out } = await run('replay', file);
    expect([code, out.replaceAll(/\s+/g, ' ')]).toEqual([
      6,
      expect.stringContaining('only the upgrade has made it pass'),
    ]);
    expect(await report('merge', 'passing')).toMatchObject({ exitCode: 1, failures: [{ file }] });
  });
});

describe("a pure peer's failure", () => {
  const cwd = temporaryFolder();
  const { report, backdate } = storedCampaign(cwd, 'peer.ts', 'TestReElection2A --seeds 2..3');
  const peer = 'createRaftPeer({ mayVoteFor: () => true })';
  writeFileSync(
    join(cwd, 'peer.ts'),
    `import { createRaftPeer } from 'raft-sim/raft';\nexport default ${peer};\n`,
  );

  test('is merged from its schedule if its seed passes', async () => {
    const file = backdate('old', ['2A-3-', '2A-2-'], [/"seed": ?"3"/g, '"seed": "2"']);
    const commands = { replay: expect.stringContaining(`replay ${file}`) };
    expect(await report('merge', 'old')).toMatchObject({
      exitCode: 1,
      failures: [{ seed: '2', brokenCheck: 'Vote Once', file, commands }],
    });
  });
});
