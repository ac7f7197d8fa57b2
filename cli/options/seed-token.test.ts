/** A seed with its scenario means one run in every command and function. @isolated */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { fuzz } from '../../api/fuzz.ts';
import { expectSafe } from '../../api/property/expect-safe.ts';
import { runs, type RunsOptions } from '../../api/property/runs.ts';
import { run as runSeed } from '../../api/run.ts';
import { withInvariant } from '../../api/with-invariant.ts';
import type { Peer } from '../../contract/peer.ts';
import { createRaftPeer, raft } from '../../raft/index.ts';
import { checkProperty } from '../../test/check-property.ts';
import { run } from '../../test/command-line.ts';
import { errorOf } from '../../test/error-of.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { leading } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { parseSeedRange } from './parse.ts';
import { runInFolder } from '../../test/command-in-folder.ts';

const hashIn = ({ out }: { out: string }) => /\b[0-9a-f]{16}\b/.exec(out)![0];

describe('a seed with a scenario', () => {
  test('selects it in run, fuzz and replay', async () => {
    const { hash, events } = runSeed(raft, { seed: 4, scenario: 'portfolio' });
    expect(runSeed(raft, { seed: 4 }).hash).not.toBe(hash);
    expect(runSeed(raft, { seed: 'portfolio:4' }).hash).toBe(hash);
    expect(fuzz(raft, { seeds: ['portfolio:4'] }).events).toBe(events);
    expect(fuzz(raft, { seeds: { first: 'portfolio:4', last: 4 } }).events).toBe(events);
    expect(hashIn(await run('replay', 'portfolio:4'))).toBe(hash);
    expect(hashIn(await run('replay', 'portfolio:4', '--scenario', 'portfolio'))).toBe(hash);
  });

  test('is read in ranges and lists', () => {
    const range = { first: 4n, last: 5n, scenario: 'chaos@macros' };
    for (const text of ['chaos@macros:4..5', 'chaos@macros:4,5', 'chaos@macros:5, chaos@macros:4'])
      expect(parseSeedRange(text)).toEqual(range);
    expect(parseSeedRange('from:4f2a')).not.toHaveProperty('scenario');
  });

  test.each([
    ['replay chaos:4 --scenario portfolio'],
    ['replay chaos:4 --strategy macros'],
    ['replay chaos:04'],
    ['replay chaoss:4'],
    ['fuzz --seeds chaos:4 --scenario portfolio'],
    ['fuzz --seeds chaos:4,portfolio:5'],
    ['lab --seeds chaos:4'],
    ['save chaos:4 --as mine'],
    ['replay 4 --no-config --config other.ts'],
  ])('is rejected in %s', async (words) => {
    expect((await run(...words.split(' '))).code).toBe(2);
  });

  test.each([
    'replay adaptive-3:42',
    'step adaptive-1@macros:42',
    'shrink lab-1:7',
    'diff 1 adaptive-4:1',
    'crash-points adaptive-2:1',
    'save adaptive-3:42 --as mine',
    'fuzz --seeds adaptive-3:1..9',
    'coverage --seeds 1,adaptive-4:2',
    'ask elected --seeds lab-2:1',
  ])('of a former scenario is refused in %s', async (words) => {
    expect(await run(...words.split(' '))).toMatchObject({
      code: 2,
      err: expect.stringMatching(/a\s+seed\s+of\s+this\s+release/),
    });
  });

  test('must agree with the other seeds and options of a function', () => {
    expect(errorOf(() => runSeed(raft, { seed: 'chaos:4', scenario: 'calm' })).path).toBe('seed');
    expect(errorOf(() => fuzz(raft, { seeds: ['chaos:4', 'calm:5'] })).path).toBe('seed');
  });

  ciTest('selects it in fuzz, whose report prints it', async () => {
    const { seed } = fuzz(createRaftPeer({ mayVoteFor: () => true }), { shrink: false })
      .failures[0]!;
    const flags = ['--no-shrink', '--jobs', '1', '--failures', temporaryFolder()];
    const { code, out } = await run('fuzz', '--seeds', `canary:${seed}..300`, ...flags);
    expect([code, out]).toEqual([1, expect.stringMatching(/ in seed canary:\d+/)]);
  });
});

describe('the commands of a failed property', () => {
  const SOURCE = `import { createRaftPeer, raft, withInvariant } from 'raft-sim';
export const votesTwice = createRaftPeer({ mayVoteFor: () => true });
export const plain = raft;
export const lowTerms = withInvariant(raft, { name: 'Low Terms', holds: (s) => s.term < 3 });`;
  const CONFIG = `export default { scenario: 'chaos', without: ['Vote Once', 'Leader Heeded'] };`;

  /** Fails a property in a project, and returns the words of its commands. */
  async function fail(peer: Peer, options: RunsOptions, hasConfig: boolean) {
    const folder = temporaryFolder();
    writeFileSync(join(folder, 'peer.ts'), SOURCE);
    if (hasConfig) writeFileSync(join(folder, 'raft-sim.config.ts'), CONFIG);
    const before = process.cwd();
    process.chdir(folder);
    try {
      const result = await checkProperty(fc.property(runs(peer, options), expectSafe), { seed: 1 });
      const { message } = result.errorInstance as Error;
      const [, file] = /^ +File +(.*)/m.exec(message)!;
      const [, replay] = Array.from(message.matchAll(/raft-sim -- (.*)/g), ([, words]) =>
        words!.match(/'[^']*'|\S+/g)!.map((word) => word.replaceAll("'", '')),
      );
      const inProject = (...args: string[]) => runInFolder(args, { cwd: folder });
      return { folder, inProject, replay: replay!, file: file!, run: result.counterexample![0] };
    } finally {
      process.chdir(before);
    }
  }

  ciTest.each(leading([true, false], 1, 1))(
    'repeat its run; with a configuration: %s',
    async (hasConfig) => {
      const peer = createRaftPeer({ mayVoteFor: () => true }) as Peer;
      const options = { peerModule: 'peer.ts#votesTwice', servers: 4, without: ['Monotone Term'] };
      const { folder, inProject, replay, file, run: failed } = await fail(peer, options, hasConfig);
      const replayed = await inProject(...replay);
      expect([replayed.code, hashIn(replayed)]).toEqual([1, failed.hash]);
      expect(
        (await inProject('replay', file, '--peer', options.peerModule, '--no-config')).code,
      ).toBe(1);
      await inProject('explore', ...replay.slice(1), '-o', 'page.html');
      const [, data] = /id="run">([^<]*)/.exec(readFileSync(join(folder, 'page.html'), 'utf8'))!;
      expect(gunzipSync(Buffer.from(data!, 'base64')).includes(failed.hash)).toBe(true);
    },
  );

  ciTest('open its file after the repair, if the configuration imports its peer', async () => {
    const peer = createRaftPeer({ mayVoteFor: () => true }) as Peer;
    const { folder, inProject, file } = await fail(
      peer,
      { peerModule: 'peer.ts#votesTwice' },
      false,
    );
    writeFileSync(join(folder, 'peer.ts'), SOURCE.replace('{ mayVoteFor: () => true }', ''));
    const codes = ['votesTwice', 'plain'].map(async (name) => {
      const config = `import { ${name} } from './peer.ts'; export default { peer: ${name} };`;
      writeFileSync(join(folder, `${name}.config.ts`), config);
      return (await inProject('replay', file, '--config', `${name}.config.ts`)).code;
    });
    // A property that runs from the sources does not try its command, so the pass is INCOMPLETE.
    expect(await Promise.all(codes)).toEqual([6, 3]);
  });

  ciTest('never pass with a peer that lacks the violated invariant', async () => {
    const peer = withInvariant(raft, { name: 'Low Terms', holds: (state) => state.term < 3 });
    const failed = await fail(peer, { peerModule: 'peer.ts#lowTerms' }, true);
    const file = ['replay', join('failures', readdirSync(join(failed.folder, 'failures'))[0]!)];
    const outcomes = await Promise.all([
      failed.inProject(...failed.replay),
      failed.inProject(...failed.replay.map((word) => word.replace('#lowTerms', '#plain'))),
      failed.inProject(...file, '--peer', 'peer.ts#lowTerms'),
      failed.inProject(...file, '--peer', 'peer.ts#plain'),
    ]);
    expect(outcomes.map(({ code }) => code)).toEqual([1, 3, 1, 6]);
  });
});
