/** A pass needs evidence: progress among several voters, and no earlier failure that still occurs. */
import { run, type Outcome } from '../../../test/command-line.ts';
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from '@jest/globals';
import type { Peer } from '../../../contract/index.ts';
import { withMembers } from '../../../lib/with-members.ts';
import { createRaftPeer } from '../../../raft/index.ts';
import { scenarioNamed } from '../../../scenarios/index.ts';
import { EMPTY_PROJECT, useProject } from '../../../scenarios/project.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest } from '../../../test/tiered-test.ts';

afterEach(() => useProject(EMPTY_PROJECT));

const NO_CORPUS = `--regressions ${temporaryFolder()}`;
const cli = (words: string): Promise<Outcome> => run(...words.split(' '));
const fuzz = (words: string): Promise<Outcome> => cli(`fuzz --no-shrink ${NO_CORPUS} ${words}`);

function use(rules: Parameters<typeof createRaftPeer>[0], ...scenarios: Scenario[]): void {
  const peer = { ...createRaftPeer(rules), name: 'mine' } as Peer;
  useProject({ ...EMPTY_PROJECT, peer, scenarios });
}

describe('a Raft that never grants a vote', () => {
  /** Short runs of three servers without recovery, in which `voters` picks the voters by seed. */
  function useVoters(voters: (seed: number) => number): void {
    const calm = scenarioNamed('calm')!;
    const draw: Scenario['draw'] = (seed, servers) => {
      const { config } = calm.draw(seed, servers);
      const ids = [1, 2, 3].slice(0, servers);
      const count = voters(seed.low);
      const bootstrap = { voters: ids.slice(0, count), outgoing: [], learners: ids.slice(count) };
      const times = { durationUs: 500_000, healAtUs: 500_000 };
      return { config: { ...config, ...times, bootstrap }, faults: [] };
    };
    use({ mayVoteFor: () => false }, withMembers(calm, { name: 'brief', draw }));
  }
  const BRIEF = '--scenario brief --seeds 1..12';
  const reason = /no entry was committed in\s+a\s+cluster\s+of\s+several\s+voters/;
  const incomplete = { code: 6, out: expect.stringMatching(reason) };

  test('does not pass because a single server has elected itself', async () => {
    useVoters(() => 3);
    expect(await fuzz('--scenario brief --seeds 1..40 --servers 1..3')).toMatchObject(incomplete);
  });

  test('does not pass because of a sole voter with learners, even in another shard', async () => {
    useVoters((seed) => (seed === 1 ? 1 : 3));
    const results = temporaryFolder();
    for (const shard of ['1/2', '2/2'])
      await fuzz(`${BRIEF} --servers 3 --shard ${shard} --results ${results}`);
    expect(await cli(`merge ${results} ${NO_CORPUS}`)).toMatchObject(incomplete);
  });

  test('passes if every run has a single server', async () => {
    useVoters(() => 3);
    const { code, out } = await fuzz(`${BRIEF} --servers 1`);
    expect([code, out]).toEqual([0, expect.stringMatching(/PASS: no invariant was violated$/m)]);
  });
});

describe('a failure in the history of --since', () => {
  /** Has a night end at a violation. Returns its file, and a function that runs another night. */
  async function fail(scenario: string): Promise<[string, (more?: string) => Promise<Outcome>]> {
    const history = temporaryFolder();
    const night = (more = '--time 50ms'): Promise<Outcome> =>
      fuzz(`--scenario ${scenario}@macros --servers 3 --since ${history} ${more}`);
    expect((await night('--max-failures 1')).code).toBe(1);
    return [
      join(
        history,
        readdirSync(history).find((name) => name.endsWith('.json'))!,
      ),
      night,
    ];
  }
  const unfixed = {
    code: 1,
    out: expect.stringMatching(/of seed \S+:\d+ in\s+an\s+earlier\s+campaign/),
  };

  ciTest('fails later nights, until it is fixed', async () => {
    use({ mayVoteFor: () => true });
    const [, night] = await fail('portfolio');
    expect(await night()).toMatchObject(unfixed);
    use({});
    expect((await night()).code).toBe(0);
  });

  ciTest('fails later nights with other options, but not once it is known', async () => {
    use({ mayVoteFor: () => true });
    const [file, night] = await fail('portfolio');
    expect(await night('--time 50ms --scenario calm')).toMatchObject(unfixed);
    expect((await night(`--time 50ms --scenario calm --known ${file}`)).code).toBe(0);
  });

  ciTest(
    'is found by its seed if its file is damaged or missing, also for a planted bug',
    async () => {
      const [file, night] = await fail('canary');
      writeFileSync(file, '{');
      expect(await night()).toMatchObject(unfixed);
      rmSync(file);
      expect(await night()).toMatchObject(unfixed);
    },
  );
});
