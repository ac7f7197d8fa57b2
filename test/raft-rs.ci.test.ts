/** Builds the adapter for raft-rs as its README says, and fuzzes it. */
import { execFileSync } from 'node:child_process';
import { delimiter, join, resolve } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { runProgramAlone } from './program.ts';
import { temporaryFolder } from './temporary-folder.ts';
import { IS_RELEASE, sized } from './tier.ts';
import { foundRun } from './found-seed.ts';

const EXAMPLE = resolve('examples/raft-rs');
(IS_RELEASE ? describe : describe.skip)('raft-rs', () => {
  const cwd = temporaryFolder();

  beforeAll(() => {
    const target = process.env['CARGO_TARGET_DIR'] ?? join(cwd, 'target');
    const places = ['--path', EXAMPLE, '--root', cwd, '--target-dir', target];
    execFileSync('cargo', ['install', '--locked', '--debug', ...places], { stdio: 'pipe' });
  });

  function run(peer: string, ...words: string[]) {
    const env = { PATH: `${join(cwd, 'bin')}${delimiter}${process.env['PATH']}` };
    return runProgramAlone([...words, '--peer', `${EXAMPLE}/peer.ts#${peer}`], { cwd, env });
  }

  async function fuzz(peer: string, seeds: string) {
    const flags = '--no-shrink --reporter json'.split(' ');
    return JSON.parse((await run(peer, 'fuzz', '--seeds', seeds, ...flags)).out);
  }

  test('passes with the workarounds, in runs with snapshots, reads and new members', async () => {
    const seeds = `1..${sized(40)}`;
    const { verdict, failures, checks } = await fuzz('default', seeds);
    expect({ verdict, failures }).toEqual({ verdict: 'passed', failures: [] });
    const evaluated = checks.flatMap(({ name, times }: { name: string; times: number }) =>
      times > 0 ? [name] : [],
    );
    expect(evaluated).toEqual(
      expect.arrayContaining(['Snapshot Truth', 'Read Quorum', 'One Change at a Time']),
    );
  });

  test.each([
    ['sole-voter-sends-early', 'Effect Ordering'],
    ['repeated-read-index', 'Read Quorum'],
    ['removed-leader-stale-read', 'Read Quorum'],
    ['campaign-during-snapshot', 'Peer Contract'],
  ])('without them, it has the defect %s', async (name, property) => {
    const { code, out } = await run('plain', 'replay', `${EXAMPLE}/defects/${name}.json`);
    expect([code, out]).toEqual([1, expect.stringContaining(`VIOLATION of ${property}`)]);
  });

  test.each(['Peer Contract', 'Liveness After Heal'])(
    'without them, a campaign finds a violation of %s',
    async (property) => {
      const shows = ({ failures }) => failures[0]?.property === property;
      const { exitCode } = await foundRun(
        property,
        1_000,
        (seed) => fuzz('plain', `${seed}..${seed}`),
        shows,
      );
      expect(exitCode).toBe(1);
    },
  );
});
