/** The command line as a user runs it, in a separate process where workers, signals or pipes matter. */
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeEach, describe, expect, test } from '@jest/globals';
import { run, type Outcome } from '../test/command-line.ts';
import { readSchedule } from '../project/files/read-schedule.ts';
import { isJournalWithSeeds } from '../test/kill.ts';
import { ended, runProgramAlone, startProgram, type Program } from '../test/program.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';
import { withoutSpeed } from '../test/timeless.ts';
import { ciTest } from '../test/tiered-test.ts';

let directory: string;
beforeEach(() => {
  directory = temporaryFolder();
});

function start(args: readonly string[]): Program {
  return startProgram(args, { cwd: directory });
}

/** Runs the command in this process, without a corpus. */
function fuzz(...args: readonly string[]): Promise<Outcome> {
  const files = ['--failures', join(directory, 'failures'), '--regressions', directory];
  return run('fuzz', ...args, ...files);
}

describe('raft-sim fuzz', () => {
  ciTest('passes on a correct peer (exit code 0), with a summary', async () => {
    const args = ['--seeds', '1..2', '--scenario', 'calm', '--strict'];
    const { code, out } = await fuzz(...args, '--verbose');
    expect(out).toContain('Scenario calm, 5 servers, seeds 1..2: 2 runs');
    expect(out).toContain('PASS: no invariant was violated');
    expect(out).toMatch(/Simulated +1 min 0 s of cluster time/);
    expect(out).toMatch(/Recovery +checked in 2 runs, of which 2 recovered/);
    expect(out).toMatch(/Election Safety +[0-9]+/);
    expect(code).toBe(0);
  });

  test('does not report on recovery if that check is disabled', async () => {
    const args = ['--seeds', '1..1', '--scenario', 'calm', '--servers', '1'];
    const { code, out } = await fuzz(...args, '--without', 'Liveness After Heal', '--verbose');
    expect([code, out]).toEqual([0, expect.not.stringMatching(/^ {2}Recovery /m)]);
  });

  ciTest('fits a passing run on a screen, and ends with the verdict and its subject', async () => {
    const { out } = await fuzz('--seeds', '1..10', '--without', 'Match Truth');
    const lines = out.split('\n');
    expect(lines.length).toBeLessThanOrEqual(8);
    expect(lines.slice(-2)).toEqual([
      '  Verdict    PASS: no invariant was violated',
      '  Tested     the built-in Raft, not your code; name yours with --peer',
    ]);
    expect(out).toMatch(/Not tested Match Truth/);
    expect(lines.filter((line) => line.length > 100)).toEqual([]);
  });

  test('does not split words in its tables', async () => {
    const { out } = await fuzz('--seeds', '1..10', '--verbose');
    const tables = out.slice(out.indexOf('Faults'), out.lastIndexOf('Not tested')).split('\n');
    expect(tables.length).toBeGreaterThan(50);
    expect(tables.filter((line) => line.length > 100)).toEqual([]);
  });

  ciTest(
    'finds the canary (exit code 1), with the same output for one and two workers',
    async () => {
      const seeds = ['--seeds', '1..12', '--scenario', 'canary@macros', '--servers', '3..5'];
      const args = [...seeds, '--max-failures', '2', '--verbose'];
      const [one, two] = await Promise.all([
        ended(start(['fuzz', ...args, '--jobs', '1'])),
        ended(start(['fuzz', ...args, '--jobs', '2'])),
      ]);
      expect(one.out).toContain('VIOLATION of ');
      expect(withoutSpeed(two.out)).toBe(withoutSpeed(one.out));
      expect([one.code, two.code]).toEqual([1, 1]);
      const command = /replay (failures\/\S+\.json)/.exec(two.out)?.[1] ?? '';
      const { expect: recorded } = readSchedule(join(directory, command)).file;
      const again = await run('replay', join(directory, command));
      expect(again.code).toBe(1);
      expect(again.out).toMatch(new RegExp(`Hash +${recorded!.hash}, in two runs`));
      expect(again.out).toContain('reproduced: the same events and verdict');
    },
  );

  test('fails on gaps only with --strict (exit code 6)', async () => {
    const { code, out } = await fuzz('--seeds', '1', '--strict');
    expect(out).toContain('Not tested (with --strict this fails the campaign)');
    expect(code).toBe(6);
  });

  test('rejects a directory that cannot be written before it runs anything', async () => {
    writeFileSync(join(directory, 'failures'), 'a file');
    const { code, out, err } = await fuzz('--seeds', '1..40', '--scenario', 'canary');
    expect([code, out]).toEqual([2, '']);
    expect(err).toContain('expected the name of a directory');
  });

  ciTest('prints the verdict although the default directory cannot be written', async () => {
    writeFileSync(join(directory, 'failures'), 'a file');
    const args = ['fuzz', '--seeds', '2..2', '--scenario', 'canary'];
    const { code, out, err } = await runProgramAlone(args, { cwd: directory });
    expect(err).toContain('E_WRITE');
    expect(out).toMatch(/replay canary:[0-9]+/);
    expect(out).toContain('VIOLATED');
    expect(code).toBe(1);
  });

  ciTest('stops cleanly when interrupted (exit code 130), with the summary so far', async () => {
    const child = start([
      'fuzz',
      '--time',
      '10m',
      '--scenario',
      'bug-double-vote',
      '--max-failures',
      '1000',
      '--jobs',
      '1',
    ]);
    const outcome = ended(child);
    // The first failure is printed before its run is counted, and reaches the journal afterwards.
    const hasSeeds = () =>
      existsSync(join(directory, 'failures')) &&
      readdirSync(join(directory, 'failures')).some((name) =>
        isJournalWithSeeds(join(directory, 'failures', name)),
      );
    while (!hasSeeds() && child.exitCode === null) await sleep(20);
    child.kill('SIGINT');
    const { code, out } = await outcome;
    expect(out).toMatch(/seeds 1\.\.[0-9]+: [0-9]+ runs; interrupted/);
    expect(out).toMatch(/Continue .* fuzz --resume failures\/campaign-[0-9a-f]{16}\.journal$/m);
    expect(code).toBe(130);
  });
});

describe('raft-sim list', () => {
  test('fits on a screen', async () => {
    const { code, out } = await run('list');
    expect(out).toContain('portfolio, chaos');
    expect(out).toMatch(/list bugs +# \d+ planted bugs/);
    expect(out.split('\n').length).toBeLessThan(24);
    expect(code).toBe(0);
  });

  test('lists planted bugs separately from the scenarios, except the canary', async () => {
    const [scenarios, bugs] = [await run('list', 'scenarios'), await run('list', 'bugs')];
    expect(scenarios.out).toMatch(/^ {2}chaos +(?!planted)\w/m);
    expect(scenarios.out).toMatch(/^ {2}canary +planted bug/m);
    expect(scenarios.out).not.toContain('bug-double-vote');
    expect(bugs.out).toMatch(/^ {2}bug-double-vote +\w/m);
    expect(bugs.out).not.toMatch(/^ {2}chaos/m);
  });

  test.each(['scenarios', 'strategies', 'bugs', 'invariants', 'tests'])(
    '%s fits 80 columns',
    async (what) => {
      const { out } = await run('list', what);
      expect(out.split('\n').filter((line) => line.length > 80)).toEqual([]);
    },
  );
});

ciTest(
  'raft-sim replay survives a closed pipe, exits with its verdict, and writes no file',
  async () => {
    const child = start(['replay', '1', '--trace']);
    child.stdout.once('data', () => child.stdout.destroy());
    const { code, err } = await ended(child);
    expect(err).toBe('');
    expect(code).toBe(0);
    expect(readdirSync(directory)).toEqual([]);
  },
);
