/** `fuzz --known`: a campaign continues past the failures that its user already has a file for. */
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { run, type Outcome } from '../../../test/command-line.ts';
import { edit } from '../../../test/journals.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { withoutSpeed } from '../../../test/timeless.ts';
import { runInFolder } from '../../../test/command-in-folder.ts';

const folder = temporaryFolder();
const found = join(folder, 'found');
const SEEDS = ['fuzz', '--scenario', 'canary@uniform', '--seeds', '1..30', '--no-shrink'];
let files: string[] = [];
let violations = 0;

function fuzz(...args: readonly string[]): Promise<Outcome> {
  return run(...SEEDS, '--failures', join(folder, 'again'), ...args);
}

beforeAll(async () => {
  const { out } = await run(...SEEDS, '--failures', found, '--max-failures', '100');
  violations = Number(/VIOLATED: (\d+) run/.exec(out)![1]);
  files = readdirSync(found).filter((name) => /-[0-9a-f]{16}\.json$/.test(name));
});

test('known failures are counted, and neither stop nor fail the campaign', async () => {
  expect(violations).toBeGreaterThan(files.length);
  const { code, out } = await fuzz('--known', found);
  expect(out).toContain('seeds 1..30: 30 runs\n');
  expect(out).toContain(`PASS: no new failure, but ${violations} runs ended in a known one`);
  for (const name of files) expect(out.replaceAll(/\s+/g, ' ')).toContain(`like ${name}`);
  expect(out).not.toContain('VIOLATION');
  expect(code).toBe(0);
});

ciTest('another failure is still reported', async () => {
  const known = 'docs/bugs/early-vote.json';
  const other = join(folder, 'other.json');
  const scenario = 'bug-early-vote@uniform';
  copyFileSync(known, other);
  const args = ['fuzz', '--scenario', scenario, '--seeds', '1..8', '--no-shrink', '--known', other];
  const failures = ['--failures', join(folder, 'other')];
  expect((await run(...args, ...failures)).out).toContain('every run ended in a known failure');
  // Without the local invariant, the same bug violates a different one.
  const { code, out } = await run(
    ...args,
    ...failures,
    '--without',
    'Effect Ordering',
    '--seeds',
    '1..200',
  );
  expect(out).toContain('no run failed like other.json');
  expect(code).toBe(1);
});

ciTest('merged shards count the same known failures as one campaign', async () => {
  const results = join(folder, 'results');
  for (const shard of ['1/2', '2/2']) {
    await run(...SEEDS, '--known', found, '--shard', shard, '--results', results);
  }
  const [merged, alone] = [await run('merge', results), await fuzz('--known', found)];
  expect(withoutSpeed(merged.out)).toBe(withoutSpeed(alone.out));
  expect(merged.code).toBe(0);
});

ciTest('a known failure that no longer fails is reported and skipped', async () => {
  const fixed = join(folder, 'fixed');
  mkdirSync(fixed);
  const file = JSON.parse(readFileSync(join(found, files[0]!), 'utf8'));
  writeFileSync(join(fixed, 'gone.json'), JSON.stringify({ ...file, decisions: [] }));
  const { code, out, err } = await fuzz('--known', fixed);
  expect((out + err).replaceAll(/\s+/g, ' ')).toContain('gone.json, which no longer fails');
  expect(code).toBe(1);
});

ciTest('a file of an earlier release stays known only if it violates the same check', async () => {
  const cwd = temporaryFolder();
  const peer = `import { createRaftPeer } from 'raft-sim';
    export default createRaftPeer({ mayVoteFor: () => true });`;
  writeFileSync(join(cwd, 'peer.mjs'), peer);
  const args =
    'fuzz peer.mjs --scenario portfolio@macros --servers 3 --runs 4 --jobs 1 --no-shrink';
  const campaign = (...more) => runInFolder([...args.split(' '), ...more], { cwd });
  await campaign();
  const file = join(cwd, 'failures', readdirSync(join(cwd, 'failures'))[0]!);
  edit(file, ['expect', 'position'], 1);
  edit(file, ['engine', 'version'], '0.15.0');
  expect((await campaign('--known', file)).out).toMatch(/[1-4] runs? failed like/);
  edit(file, ['expect', 'property'], 'Election Safety');
  const { code, out } = await campaign('--known', file);
  expect([code, out]).toEqual([1, expect.not.stringMatching(/failed like/)]);
});

ciTest('a known file that now throws at an earlier step hides no run', async () => {
  const peer = (name: string, condition: string): string[] => {
    const path = join(folder, `${name}.ts`);
    writeFileSync(
      path,
      `import { raft } from 'raft-sim';
      export default { ...raft, name: 'mine', step(config, state, input) {
        if (input.type === 'message' && input.message.term === 3) [][0].term;
        if (input.type === 'message' && ${condition}) [][1].term;
        return raft.step(config, state, input);
      } };`,
    );
    return ['fuzz', '--peer', path, '--servers', '3', '--seeds', '1..4', '--no-shrink'];
  };
  const rare = join(folder, 'rare');
  expect((await runInFolder([...peer('one', 'false'), '--failures', rare])).code).toBe(1);
  const { code, out, err } = await runInFolder([
    ...peer('two', 'true'),
    '--known',
    rare,
    '--failures',
    join(folder, 'new'),
  ]);
  expect((out + err).replaceAll(/\s+/g, ' ')).toContain(
    'now violates Peer Contract at another step',
  );
  expect(code).toBe(1);
});
