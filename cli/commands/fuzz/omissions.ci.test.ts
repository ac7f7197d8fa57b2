/** What a pass says about the regressions and the checks that it left out. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { CampaignReport } from '../../../project/config/reporter.ts';
import { runProgramAlone } from '../../../test/program.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';

const FUZZ = 'fuzz --scenario calm@uniform --servers 3 --seeds 1..2 --jobs 1 --reporter json';

/** The rows of a campaign that passes, as pairs of label and text. */
async function rowsOf(cwd: string, ...flags: readonly string[]): Promise<(readonly string[])[]> {
  const { code, out } = await runProgramAlone([...FUZZ.split(' '), ...flags], { cwd });
  expect(code).toBe(0);
  return [...(JSON.parse(out) as CampaignReport).facts!];
}

test('each peer whose regressions are skipped is named, with their number', async () => {
  const cwd = temporaryFolder();
  const saved = readFileSync('scenarios/regressions/two-votes-in-a-term.json', 'utf8');
  mkdirSync(join(cwd, 'scenarios/regressions'), { recursive: true });
  for (const [at, file] of ['a.ts#one', 'b.ts', 'a.ts#one'].entries()) {
    const peer = JSON.stringify({ name: 'mine', file, code: '0123456789abcdef' });
    const text = saved.replace('{"name":"raft"}', peer);
    writeFileSync(join(cwd, `scenarios/regressions/${at}.json`), text);
  }
  expect((await rowsOf(cwd)).filter(([label]) => label === 'Skipped')).toEqual([
    ['Skipped', expect.stringMatching(/^2 .*\(a\.ts#one\).*--peer/)],
    ['Skipped', expect.stringMatching(/^1 .*\(b\.ts\).*--peer/)],
  ]);
});

test('the checks that need `claims` are named in place of other advice', async () => {
  const cwd = temporaryFolder();
  writeFileSync(
    join(cwd, 'peer.ts'),
    `import { raft } from 'raft-sim';
    export const full = { ...raft, name: 'mine', rules: [] };
    export const bare = { ...full, claims: undefined };`,
  );
  const adviceFor = async (name: string): Promise<unknown> =>
    Object.fromEntries(
      (await rowsOf(cwd, '--peer', `peer.ts#${name}`)).filter(([label]) =>
        ['Claims', 'Replies', 'Stricter'].includes(label!),
      ),
    );
  expect(await adviceFor('bare')).toEqual({
    Claims: expect.stringMatching(/Vote Once.*Effect Ordering.*`claims\(/),
  });
  expect(await adviceFor('full')).toEqual({
    Replies: expect.any(String),
    Stricter: expect.any(String),
  });
});
