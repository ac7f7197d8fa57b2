/** The command `raft-sim bugs` as a user runs it, and its page in the docs. */
import { execFile } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setImmediate as breathe } from 'node:timers/promises';
import { promisify } from 'node:util';
import { afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { run, type Outcome } from '../../../test/command-line.ts';
import {
  trialAt,
  trialCount,
  registeredBug,
  type TrialRequest,
  type Trial,
} from '../../../campaign/kinds/bugs/trial.ts';
import { summariseTrials, type Cell } from '../../../campaign/kinds/bugs/summary.ts';
import { PLANTED_BUGS } from '../../../scenarios/bugs/index.ts';
import { parseSeed } from '../../../sim/random/choose.ts';
import { runSchedule } from '../../../sim/run.ts';
import { strategyNamed } from '../../../search/strategies/index.ts';
import { printTables } from './page.ts';
import { bestOf } from './format.ts';
import { printBugs } from './report.ts';
import type { Terminal } from '../../output/terminal.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { withoutSpeed } from '../../../test/timeless.ts';
import { ciTest, describeCi } from '../../../test/tiered-test.ts';
import { runInFolder } from '../../../test/command-in-folder.ts';

const ROOT = process.cwd();
const PAGE = resolve('docs/bug-finding.md');
const FORMATTER = resolve('node_modules/.bin/oxfmt');

let directory: string;
beforeEach(() => {
  directory = temporaryFolder();
  // The command looks for the page from here.
  process.chdir(directory);
});
afterEach(() => process.chdir(ROOT));

function bugs(...args: string[]): Promise<Outcome> {
  return run('bugs', ...args);
}

/** A terminal that records its lines. */
function keeping(lines: string[]): Terminal {
  return {
    out: (text) => lines.push(...text.split('\n')),
    err: (line) => lines.push(line),
    style: (_style, text) => text,
    data: () => undefined,
    styleErr: (_style, text) => text,
  };
}

/** The report without the lines that differ from run to run. */
function timeless(report: string): string {
  return withoutSpeed(report).replaceAll(/^ {2}JSON .*$/gm, '');
}

interface Written {
  readonly request: TrialRequest;
  readonly isComplete: boolean;
  readonly hunts: readonly {
    readonly bug: string;
    readonly strategy: string;
    readonly caught: { readonly seed: string; readonly peers: number; readonly position: number };
  }[];
}

function readJson(name: string): Written {
  return JSON.parse(readFileSync(join(directory, name), 'utf8')) as Written;
}

describe('raft-sim bugs', () => {
  ciTest(
    'finds easy bugs (exit code 0), with the same output with and without workers',
    async () => {
      const args = ['early-vote', 'bug-double-vote', '--strategy', 'uniform', '--repeat', '3'];
      const [one, two] = await Promise.all([
        bugs(...args, '--jobs', '1', '--json', 'one.json'),
        runInFolder(['bugs', ...args, '--jobs', '2', '--json', 'new/two.json']),
      ]);
      expect(one.out).toContain(
        'Planted bugs, all invariants\n2 bugs, 3 trials each, up to 300,000 events per trial, 3..5 servers, series 1\n',
      );
      expect(one.out).toMatch(
        /^ {4}double-vote +[0-9,]+ \(3\/3\)\n {4}early-vote +[0-9,]+ \(3\/3\)$/m,
      );
      expect(one.out).toMatch(/^ {2}Successful trials +6\/6$/m);
      expect(one.out).toContain('Verdict    uniform found 2 of 2 bugs');
      expect(timeless(two.out).trimEnd()).toBe(timeless(one.out).trimEnd());
      expect([one.code, two.code]).toEqual([0, 0]);
      // Each trial reports a seed that repeats its run.
      const { hunts, isComplete } = readJson('one.json');
      expect({ isComplete, hunts: hunts.length }).toEqual({ isComplete: true, hunts: 6 });
      for (const { bug, strategy, caught } of hunts) {
        const seed = parseSeed(caught.seed)!;
        const drawn = strategyNamed(strategy)!.draw(seed, caught.peers);
        const schedule = { scenario: `bug-${bug}`, seed, ...drawn };
        const { violation, events } = runSchedule(registeredBug(bug).peer, schedule);
        expect(violation).not.toBeNull();
        expect(events).toBe(caught.position);
      }
      expect(readdirSync(join(directory, 'new'))).toEqual(['two.json']);
    },
  );

  test('reports which bugs are missed (exit code 6), with both sets of invariants', async () => {
    const args = ['commit-by-counting', '--strategy', 'uniform', '--repeat', '1', '--cap', '40'];
    const { code, out } = await bugs(
      ...args,
      '--oracles',
      'both',
      '--servers',
      '3',
      '--series',
      '9',
    );
    expect(out).toContain(
      'all invariants\n1 bug, 1 trial each, up to 40 events per trial, 3 servers, series 9',
    );
    expect(out).toContain('Planted bugs, end-to-end invariants\n');
    expect(out).toMatch(/commit-by-counting +>40 \(0\/1\)/);
    expect(out).toContain('Not found  commit-by-counting');
    expect(out).toContain('Verdict    uniform found 0 of 1 bug');
    expect(code).toBe(6);
  });

  ciTest('stops cleanly when interrupted (exit code 130), with partial results', async () => {
    // Many short trials, so the signal arrives in time.
    const args = ['commit-by-counting', '--strategy', 'uniform', '--repeat', '1000'];
    const outcome = bugs(...args, '--cap', '999', '--jobs', '1', '--json', 'some.json');
    // Each trial yields before it starts.
    while (process.listenerCount('SIGINT') === 0) await breathe();
    for (let turn = 0; turn < 20; turn++) await breathe();
    process.emit('SIGINT', 'SIGINT');
    const { code, out } = await outcome;
    expect(out).toMatch(/INCOMPLETE after [0-9,]+ trials: uniform found/);
    const { isComplete, hunts } = readJson('some.json');
    expect(isComplete).toBe(false);
    expect(hunts.length).toBeGreaterThan(0);
    expect(code).toBe(130);
  });

  ciTest('writes its tables into the page, as the formatter would', async () => {
    mkdirSync(join(directory, 'docs'));
    const page = join(directory, 'docs', 'bug-finding.md');
    const text = readFileSync(PAGE, 'utf8');
    writeFileSync(page, text);
    const args = ['--strategy', 'uniform', '--cap', '1', '--repeat', '1', '--update'];
    const { code, out } = await bugs(...args);
    expect(out).toContain('Updated    docs/bug-finding.md');
    expect(code).toBe(6);
    const updated = readFileSync(page, 'utf8');
    expect(updated.slice(0, updated.indexOf('<!-- measured'))).toBe(`${text}\n`);
    for (const { name } of PLANTED_BUGS) expect(updated).toContain(`\n| ${name} `);
    await promisify(execFile)(FORMATTER, ['--check', page]);

    writeFileSync(page, `${updated}\nA remark.\n`);
    await bugs(...args);
    const untimed = (it) => it.replaceAll(/\| \d\.\d\d +\|/g, '| seconds |');
    expect(untimed(readFileSync(page, 'utf8'))).toBe(untimed(`${updated}\nA remark.\n`));
  });

  ciTest('writes them from shards as well', async () => {
    mkdirSync(join(directory, 'docs'));
    const page = join(directory, 'docs', 'bug-finding.md');
    const asked = ['--strategy', 'uniform', '--cap', '1', '--repeat', '1'];
    const written = async (...args: string[]): Promise<string> => {
      writeFileSync(page, readFileSync(PAGE, 'utf8'));
      const { out } = await run(...args, '--update');
      expect(out).toContain('Updated    docs/bug-finding.md');
      return readFileSync(page, 'utf8').replaceAll(/\| \d\.\d\d +\|/g, '| seconds |');
    };
    for (const shard of ['1/2', '2/2']) await bugs(...asked, '--shard', shard);
    expect(await written('merge', 'results')).toBe(await written('bugs', ...asked));
    await bugs('double-vote', ...asked, '--results', 'some');
    const some = await run('merge', 'some', '--update');
    expect(some.printed).toContain(
      '--update: found "results of double-vote", expected those of all',
    );
    expect(some.code).toBe(2);
  });
});

describe('reports usage errors (exit code 2)', () => {
  test.each([
    [['doubel-vote'], "Did you mean 'double-vote'?"],
    [['bug-doubel-vote'], "Did you mean 'double-vote'?"],
    [['__proto__'], 'expected the name of a planted bug'],
    [['--strategy', 'unifrom'], "Did you mean 'uniform'?"],
    [['--strategy', 'timed,,uniform'], '--strategy: found "", expected the name of a strategy'],
    [['--strategy', 'toString'], 'There are: '],
    [['--oracles', 'some'], 'Allowed choices are all, end-to-end, both'],
    [['--repeat', '0'], '--repeat: found "0", expected an integer from 1 to 1000'],
    [['--cap', '5000001'], '--cap: found "5000001"'],
    [['--servers', '0'], '--servers: found "0"'],
    [['--series', '0'], '--series: found "0", expected an integer from 1 to 1000'],
    [['--jobs', '0'], '--jobs: found "0"'],
    [['--json', ''], '--json: found "", expected the name of a file'],
    [['--json', '/'], '--json: found "/", expected the name of a file'],
    [['double-vote', '--update'], '--update: found "double-vote", expected all planted bugs'],
    [['--update', '--shard', '1/2'], '--update: found "--shard", expected all trials'],
  ])('%j', async (args, message) => {
    const { code, printed } = await bugs(...args);
    expect(printed).toContain(message);
    expect(code).toBe(2);
  });

  test('rejects a page without a place for tables before measuring (exit code 3)', async () => {
    mkdirSync(join(directory, 'docs'));
    const none = await bugs('--update');
    expect(none.err).toMatch(/docs\/bug-finding\.md: cannot read the page with the tables.*ENOENT/);
    writeFileSync(join(directory, 'docs', 'bug-finding.md'), '# Another page');
    const other = await bugs('--update');
    expect(other.err).toContain('docs/bug-finding.md: found no place for tables');
    expect([none.code, other.code]).toEqual([3, 3]);
  });
});

describeCi('the tables', () => {
  const strategies = ['uniform', 'one', 'two', 'three', 'four', 'five', 'six'];
  const request: TrialRequest = {
    bugs: PLANTED_BUGS.map(({ name }) => name),
    strategies,
    oracles: ['all', 'end-to-end'],
    repeat: 4,
    cap: 300_000,
    peersMin: 3,
    peersMax: 5,
    series: 2,
  };
  const hunts = Array.from({ length: trialCount(request) }, (_, i): Trial => {
    const id = trialAt(request, i)!;
    const events = Math.min(300_000, (i * 48_271) % 400_000);
    const caught = { seed: 1n, peers: 3, property: 'Vote Once', kind: 'local', position: 1 };
    const isFound = events < 300_000 && id.bug !== 'early-ack';
    return { ...id, caught: isFound ? caught : null, events, runs: 3, limited: 0, seconds: 0.1 };
  });
  let tables: ReturnType<typeof summariseTrials>;
  beforeAll(() => {
    tables = summariseTrials(request, hunts);
  });

  ciTest('mark the lowest median, then the lowest mean, and nothing if there is no choice', () => {
    const cell = (medianEvents: number | null, restrictedMean: number, found = 1): Cell => ({
      ...tables[0]!.bugs[0]!.cells[0]!,
      medianEvents,
      restrictedMean,
      found,
    });
    expect(bestOf([cell(20, 90), cell(10, 99), null])).toEqual([false, true, false]);
    expect(bestOf([cell(null, 90), cell(10, 99)])).toEqual([false, true]);
    expect(bestOf([cell(null, 90), cell(null, 99)])).toEqual([true, false]);
    expect(bestOf([cell(null, 100, 0), cell(null, 100, 0)])).toEqual([false, false]);
    expect(bestOf([cell(10, 10), cell(10, 10)])).toEqual([false, false]);
    expect(bestOf([cell(10, 10)])).toEqual([false]);
  });

  ciTest('are split to fit a terminal when there are many strategies', () => {
    const lines: string[] = [];
    const outcome = { request, trials: hunts, isComplete: true, error: null, elapsedMs: 1_000 };
    const end = { work: '2 workers', missing: null };
    expect(printBugs(keeping(lines), outcome, tables, end)).toBe(6);
    expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(80);
    const heads = lines.filter((line) => /^ {2}Bug /.test(line)).map((line) => line.split(/ +/));
    expect(heads.slice(0, heads.length / 2).flatMap((words) => words.slice(2))).toEqual(strategies);
    expect(lines.filter((line) => line.includes('early-ack '))).toHaveLength(heads.length);
    expect(lines.join('\n')).toContain('\n  Not found  early-ack\n');
    // One best strategy for each bug, except for the bug that none found.
    const stars = lines.join('\n').match(/ \* [>0-9]/g);
    expect(stars).toHaveLength(2 * (PLANTED_BUGS.length - 1));
  });

  ciTest(
    'on the page list each bug, the difficult ones separately, and the command to repeat them',
    async () => {
      const text = printTables(request, tables);
      expect(text).toContain(
        '`npm run -s raft-sim -- bugs --strategy uniform,one,two,three,four,five,six --oracles both --repeat 4 --cap 300000 --servers 3..5 --series 2 --update`',
      );
      expect(text.match(/^\| commit-by-counting /gm)).toHaveLength(2 * (2 + 7));
      expect(text).toContain('Found by no strategy: early-ack.');
      expect(text.match(/^\| two .*\[[0-9.]+\]/gm)).toHaveLength(2);
      writeFileSync(join(directory, 'page.md'), `${text}\n`);
      await promisify(execFile)(FORMATTER, ['--check', join(directory, 'page.md')]);
    },
  );
});
