/** For every campaign kind and every split, merge prints and writes what one machine would have. */
import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { setImmediate as breathe } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { run, type Outcome } from '../../../test/command-line.ts';
import { createRaftPeer } from '../../../raft/index.ts';
import { testPeer } from '../../../scenarios/subject.ts';
import { edit } from '../../../test/journals.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { sized } from '../../../test/tier.ts';
import { withoutSpeed } from '../../../test/timeless.ts';

interface Campaign {
  readonly command: string;
  /** Options that make one machine run as long as all shards together. */
  readonly alone?: string;
  /** Options that only spare the shards work. */
  readonly inShard?: string;
  /** The output files of both commands. FOLDER stands for a separate folder for each. */
  readonly files?: string;
}

const REPORTERS = '--reporter console --reporter json=FOLDER/a.json --reporter junit=FOLDER/a.xml';
const ALL = '--max-failures 1000000';

const CAMPAIGNS: Readonly<Record<string, Campaign>> = {
  fuzz: {
    command: 'fuzz --scenario canary@uniform --seeds 11..50 --servers 3..5',
    alone: ALL,
    inShard: ' --no-shrink',
    files: REPORTERS,
  },
  coverage: {
    command: 'coverage --scenario canary --seeds 1..9 --servers 3',
    files: '--json FOLDER/a.json --html FOLDER/a.html',
  },
  lab: {
    command: 'lab TestInitialElection2A TestReElection2A --seeds 1..9',
    alone: ALL,
    files: REPORTERS,
  },
  bugs: {
    command: 'bugs double-vote commit-by-counting --repeat 4 --cap 3000 --oracles both',
    files: '--json FOLDER/a.json',
  },
  'crash-points': {
    command: 'crash-points 1 --scenario bug-early-ack --servers 3 --decisions 60 --limit 40',
    alone: ALL,
  },
};

const MOST_PARTS = 32;
const parts = fc.integer({ min: 1, max: MOST_PARTS });
const places = fc.array(fc.nat(), { minLength: MOST_PARTS, maxLength: MOST_PARTS });
const BACKWARDS = Array.from({ length: MOST_PARTS }, (_, i) => 90 - i);

/** The number of event loop turns after which each unfinished shard is stopped. */
const turns = fc.array(fc.nat(20), { minLength: MOST_PARTS, maxLength: MOST_PARTS });
const STOPS = Array.from({ length: MOST_PARTS }, (_, i) => i);

/** Stops a shard while it is running, and starts it again with the same command. */
async function runStopped(
  args: readonly string[],
  folder: string,
  after: number,
): Promise<Outcome> {
  const others = process.listenerCount('SIGINT');
  const isAtWork = (): boolean => process.listenerCount('SIGINT') > others;
  const over = new AbortController();
  const running = run(...args).finally(() => over.abort());
  while (!isAtWork() && !over.signal.aborted) await breathe();
  for (let turn = 0; turn < after; turn++) await breathe();
  if (isAtWork()) process.emit('SIGINT', 'SIGINT');
  const outcome = await running;
  if (outcome.code !== 130) return outcome;
  // This process continues; that of the shard would have ended.
  for (const name of readdirSync(folder).filter((each) => each.endsWith('.journal'))) {
    edit(join(folder, name), ['owner'], { pid: 2 ** 31, started: '' });
  }
  return run(...args);
}

interface Told extends Pick<Outcome, 'code'> {
  readonly out: string;
  readonly files: Readonly<Record<string, string>>;
}

/** What a command prints and writes, without times and file locations. */
async function told(words: string, results: string, written = ''): Promise<Told> {
  const folder = temporaryFolder();
  const args = [...words.split(' '), ...written.split(' ')].filter((word) => word !== '');
  const { code, out } = await run(...args.map((word) => word.replace('FOLDER', folder)));
  const timeless = (text: string): string =>
    withoutSpeed(text)
      .replaceAll(relative('.', folder), folder)
      .replaceAll(relative('.', results), results)
      .replaceAll(folder, 'FOLDER')
      .replaceAll(new RegExp(`${results}(?:/[0-9]+)?`, 'g'), 'RESULTS')
      .replaceAll(/"(?:elapsedMs|seconds)": [0-9.e-]+/g, '')
      .replaceAll(/ (?:time|timestamp)="[^"]*"/g, '');
  const files = readdirSync(folder).map((name): [string, string] => {
    return [name, timeless(readFileSync(join(folder, name), 'utf8'))];
  });
  return { code, out: timeless(out), files: Object.fromEntries(files) };
}

describe.each(Object.entries(CAMPAIGNS))(
  '%s',
  (kind, { command, alone = '', inShard = '', files }) => {
    // Votes twice in a term, so that the lab finds something. The others run planted bugs.
    beforeAll(() =>
      testPeer(kind === 'lab' ? createRaftPeer({ mayVoteFor: () => true }) : undefined),
    );
    afterAll(() => testPeer());

    test('matches one machine for any number and order of shards, even if they are restarted', async () => {
      const unsplit = temporaryFolder();
      const whole = await told(`${command} --results ${unsplit} ${alone}`, unsplit, files);
      await fc.assert(
        fc.property(parts, places, turns, async (count, order, stops) => {
          const results = temporaryFolder();
          for (let index = 1; index <= count; index++) {
            // Results are read in the order of their names.
            const folder = join(results, String(order[index - 1]));
            mkdirSync(folder, { recursive: true });
            const words = `${command} --shard ${index}/${count} --results ${folder}${inShard}`;
            const { code, err } = await runStopped(words.split(' '), folder, stops[index - 1]!);
            expect([0, 1]).toContain(code);
            expect(err).not.toContain('E_');
          }
          expect(await told(`merge ${results}`, results, files)).toEqual(whole);
          rmSync(results, { recursive: true });
        }),
        { numRuns: sized(1), examples: [[7, BACKWARDS, STOPS]] },
      );
    });
  },
);
