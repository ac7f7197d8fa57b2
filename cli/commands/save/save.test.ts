/** `raft-sim save`, and `replay` of the saved files. */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { beforeEach, describe, expect, test } from '@jest/globals';
import { expectationOf, recordRun } from '../../../project/files/recorded-run.ts';
import { thisEngine } from '../../../project/files/this-engine.ts';
import { replayRegression } from '../../../api/regression.ts';
import { regressionTest } from '../../../campaign/corpus/test-file.ts';
import { scenarioNamed } from '../../../scenarios/index.ts';
import { parseSeed } from '../../../sim/random/choose.ts';
import { withOperations } from '../../../sim/schedule/operation.ts';
import type { Decision } from '../../../sim/schedule/decision.ts';
import {
  parseScheduleFile,
  printScheduleFile,
  type ScheduleFile,
} from '../../../sim/schedule/file/schedule-file.ts';
import { run, type Outcome } from '../../../test/command-line.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest } from '../../../test/tiered-test.ts';

let directory: string;
let corpus: string;
beforeEach(() => {
  directory = temporaryFolder();
  corpus = join(directory, 'corpus');
});

const CORPUS = resolve('scenarios/regressions');
const FIGURE_8 = join(CORPUS, 'figure-8.json');
const TWO_VOTES = join(CORPUS, 'two-votes-in-a-term.json');

function parsed(path: string): ScheduleFile {
  return parseScheduleFile(readFileSync(path, 'utf8'), path);
}

function write(name: string, file: ScheduleFile): string {
  const path = join(directory, name);
  writeFileSync(path, printScheduleFile(file));
  return path;
}

/** A generated run with its outcome, as `fuzz` writes it. */
function drawn(name: string, number: number): ScheduleFile {
  const scenario = scenarioNamed(name)!;
  const seed = parseSeed(String(number))!;
  const schedule = { scenario: name, seed, ...scenario.draw(seed, 5) };
  return {
    engine: thisEngine(),
    peer: { name: scenario.peer.name },
    schedule,
    expect: expectationOf(recordRun(scenario.peer, schedule)),
  };
}

/** A file of decisions whose peer has been fixed since: the file names another scenario. */
function fixed(path: string): ScheduleFile {
  const file = parsed(path);
  return { ...file, engine: thisEngine(), schedule: { ...file.schedule, scenario: 'chaos' } };
}

function save(source: string, name: string, ...more: readonly string[]): Promise<Outcome> {
  return run('save', source, '--as', name, '--directory', corpus, ...more);
}

describe('raft-sim save', () => {
  ciTest(
    'saves a generated failure as decisions, with a test, and the result replays',
    async () => {
      const { code, out } = await save(write('x.json', drawn('canary', 11)), 'my-bug');
      expect(code).toBe(0);
      expect(out).toMatch(
        /^Saved my-bug: violation of Vote Once \(local\), 5 servers, [0-9,]+ decisions\n/,
      );
      expect(out).toContain('shrink FILE first gives a shorter test');
      expect(readdirSync(corpus).toSorted()).toEqual(['my-bug.json', 'my-bug.test.ts']);
      const again = await run('replay', join(corpus, 'my-bug.json'));
      expect(again.out).toContain('reproduced: the same events and verdict');
      expect(again.code).toBe(1);
    },
  );

  test('writes decisions, annotated with descriptions of their messages', async () => {
    const file = parsed(TWO_VOTES);
    const decisions = file.schedule.decisions!.map((each): Decision => {
      return each.do === 'deliver' ? { ...each, says: undefined } : each;
    });
    const bare = { ...file, schedule: { ...file.schedule, decisions }, expect: null };
    const { code, out } = await save(write('x.json', bare), 'two-votes');
    expect(code).toBe(0);
    expect(out).toContain('Violation  n1 voted for n2 in term 1 after it had voted for n1.');
    expect(parsed(join(corpus, 'two-votes.json'))).toEqual({
      ...file,
      engine: thisEngine(),
      facts: expect.any(Map),
    });
  });

  test('keeps the recorded outcome of a bug that is already fixed', async () => {
    const source = write('x.json', fixed(FIGURE_8));
    const { code, out } = await save(source, 'figure-8');
    expect(code).toBe(0);
    expect(out).toContain('the test passes: the bug is fixed already');
    const [before, after] = [parsed(source), parsed(join(corpus, 'figure-8.json'))];
    const { operations } = after.schedule.config;
    expect(operations).toMatchObject([{ name: 'c1.1' }]);
    expect(after).toEqual({ ...before, schedule: withOperations(before.schedule, operations) });
  });

  test('accepts a trace', async () => {
    const trace = join(directory, 'x.jsonl');
    await run('export', 'trace', write('x.json', parsed(TWO_VOTES)), '-o', trace);
    expect((await save(trace, 'a-bug')).out).toContain('Saved a-bug: violation of Vote Once');
  });

  test('overwrites only with --force', async () => {
    await save(TWO_VOTES, 'x');
    const path = join(corpus, 'x.json');
    writeFileSync(path, 'mine');
    const { code, err } = await save(TWO_VOTES, 'x');
    expect([code, readFileSync(path, 'utf8')]).toEqual([2, 'mine']);
    expect(err).toContain('E_USAGE');
    expect(err).toContain('replace it with --force');
    expect((await save(TWO_VOTES, 'x', '--force')).code).toBe(0);
    expect(readFileSync(path, 'utf8')).not.toBe('mine');
  });

  test.each(['X', 'two votes', '../x', '.', '', '-x', 'x-', 'a--b', 'a'.repeat(61), 'x.json', 'ä'])(
    'rejects the name %j (exit code 2)',
    async (name) => {
      const { code, err } = await run('save', TWO_VOTES, `--as=${name}`, '--directory', corpus);
      expect(code).toBe(2);
      expect(err).toContain('expected a name of lower-case letters, digits and dashes');
      expect(existsSync(corpus)).toBe(false);
    },
  );

  test('completes the work of a killed save', async () => {
    const both = ['x.json', 'x.test.ts'];
    for (const missing of both) {
      await save(TWO_VOTES, 'x', '--force');
      rmSync(join(corpus, missing));
      // No process has this id.
      writeFileSync(join(corpus, `.${missing}.${2 ** 22 + 1}.tmp`), 'half');
      expect((await save(TWO_VOTES, 'x')).code).toBe(0);
      expect(readdirSync(corpus).sort((a, b) => (a < b ? -1 : 1))).toEqual(both);
    }
    rmSync(join(corpus, 'x.json'));
    writeFileSync(join(corpus, 'x.test.ts'), 'somebody else wrote this');
    expect((await save(TWO_VOTES, 'x')).code).toBe(2);
    expect(readdirSync(corpus)).toEqual(['x.test.ts']);
  });

  ciTest('rejects a passing run and invalid input', async () => {
    const passing = await save(write('calm.json', drawn('calm', 1)), 'x');
    expect([passing.code, passing.err]).toEqual([
      2,
      expect.stringContaining('a run that violates no invariant'),
    ]);
    const file = drawn('canary', 11);
    const changed = { ...file, expect: { ...file.expect!, hash: '0'.repeat(16) } };
    const other = await save(write('other.json', changed), 'x');
    expect(other.code).toBe(4);
    expect(other.err).toContain('can be saved only with the code that failed');
    writeFileSync(join(directory, 'bad.json'), '{"format": "raft-sim/schedule"');
    expect((await save(join(directory, 'bad.json'), 'x')).code).toBe(3);
    expect((await save(join(directory, 'missing.json'), 'x')).code).toBe(3);
    expect((await run('save', TWO_VOTES)).code).toBe(2);
    expect(existsSync(corpus)).toBe(false);
  });

  test('does not write through a symbolic link', async () => {
    mkdirSync(join(directory, 'real'));
    symlinkSync(join(directory, 'real'), corpus);
    const { code, err } = await save(TWO_VOTES, 'x');
    expect(code).not.toBe(0);
    expect(err).toContain('E_WRITE');
    expect(err).toContain('with --directory');
    expect(readdirSync(join(directory, 'real'))).toEqual([]);
  });
});

describe('the generated test', () => {
  const request = {
    name: 'x',
    property: 'Vote Once',
    message: 'n1 voted twice.',
    decisions: [],
    scenario: 'chaos',
    planted: false,
    tested: null,
  };

  test.each(readdirSync(CORPUS).filter((name) => name.endsWith('.json')))(
    'matches the test stored next to %s',
    (file) => {
      const path = join(CORPUS, file);
      const { schedule, expect: recorded } = parsed(path);
      const scenario = scenarioNamed(schedule.scenario)!;
      const text = regressionTest({
        name: file.replace('.json', ''),
        property: recorded!.property!,
        message: replayRegression(path).violation!.message,
        decisions: schedule.decisions!,
        scenario: scenario.name,
        planted: scenario.planted,
        tested: null,
        directory: CORPUS,
      });
      expect(text).toBe(readFileSync(path.replace('.json', '.test.ts'), 'utf8'));
    },
  );

  test('imports the sources or the package, and the runner in use', () => {
    const inside = regressionTest({ ...request, directory: resolve('test/not/there') });
    expect(inside).toContain(`from '../../../api/regression.ts'`);
    expect(inside).toContain(`import { expect, test } from '@jest/globals';`);
    const runners = [
      ['{}', `import { test } from 'node:test';`],
      ['{"devDependencies": {"vitest": "4"}}', `import { expect, test } from 'vitest';`],
      ['{"devDependencies": {"jest": "30"}}', `import { expect, test } from '@jest/globals';`],
    ] as const;
    for (const [manifest, line] of runners) {
      writeFileSync(join(directory, 'package.json'), manifest);
      const text = regressionTest({ ...request, directory: corpus });
      expect(text).toContain(`import { replayRegression } from 'raft-sim/regression';`);
      expect(text).toContain(line);
    }
  });

  test('prints a command that runs the test', async () => {
    writeFileSync(join(directory, 'package.json'), '{}');
    const { out } = await save(write('x.json', parsed(TWO_VOTES)), 'a-bug');
    expect(out).toMatch(/^ {2}Run +node --import tsx --test \S+a-bug\.test\.ts$/m);
    writeFileSync(join(directory, 'package.json'), '{"type": "commonjs"}');
    expect((await save(join(directory, 'x.json'), 'c-bug')).out).toMatch(
      / --test \S+\.test\.mts$/m,
    );
    writeFileSync(join(directory, 'package.json'), '{"devDependencies": {"jest": "30"}}');
    expect((await save(join(directory, 'x.json'), 'b-bug')).out).toMatch(/^ {2}Run +npx jest /m);
  });

  test("replays with the user's own peer, or with the configuration that has it", () => {
    const of = (path: string, name: string): string => {
      const module = { path, url: '', code: '' };
      return regressionTest({ ...request, tested: { module, name }, directory: corpus });
    };
    const named = of(join(directory, 'peer.ts'), 'mine');
    const up = relative(corpus, directory);
    expect(named).toContain(`import { mine as tested } from '${up}/peer.ts';`);
    expect(named).toContain('replayRegression(schedule, tested)');
    const config = of(join(directory, 'raft-sim.config.ts'), 'default');
    expect(config).toContain(`import tested from '${up}/raft-sim.config.ts';`);
  });

  test('imports only names that the package exports', () => {
    const { exports } = JSON.parse(readFileSync('package.json', 'utf8')) as {
      exports: Record<string, unknown>;
    };
    expect(Object.keys(exports)).toEqual(expect.arrayContaining(['./regression', './raft']));
  });

  test('includes file content only in comments and literals', () => {
    const evil = "*/ '); process.exit(1); //\n\u2028process.exit(2); ${x} \\";
    const text = regressionTest({
      ...request,
      property: evil,
      message: evil,
      decisions: [{ do: 'propose', node: 1, command: evil }],
      directory: corpus,
    });
    const code = text.split('\n').filter((line) => !line.startsWith('//'));
    const exits = code.filter((line) => line.includes('process.exit'));
    expect(exits).toHaveLength(1);
    // oxlint-disable-next-line typescript/no-implied-eval -- does it end where it should?
    const title: unknown = new Function(
      `return ${exits[0]!.slice('test('.length, -', () => {'.length)}`,
    )();
    expect(title).toMatch(/^x: .*process\.exit\(1\).* is not broken again$/);
  });
});

describe('replaying decisions when the code has changed', () => {
  test('reports that the recorded violation is gone (exit code 0)', async () => {
    const { code, out } = await run('replay', write('x.json', fixed(TWO_VOTES)));
    expect(out).toContain('PASS');
    expect(out.replaceAll(/\s+/g, ' ')).toContain(
      'the recorded violation is gone: it recorded a violation of Vote Once (local) by n1',
    );
    expect(code).toBe(0);
  });

  test('reports the same violation in different steps (exit code 1)', async () => {
    const file = parsed(TWO_VOTES);
    const expectation = { ...file.expect!, hash: '0'.repeat(16) };
    const { code, out } = await run('replay', write('x.json', { ...file, expect: expectation }));
    expect(out).toContain('reproduced, in other steps: it recorded a violation of Vote Once');
    expect(code).toBe(1);
  });

  test('reports a different violation (exit code 1)', async () => {
    const file = parsed(TWO_VOTES);
    const expectation = {
      ...file.expect!,
      property: 'Election Safety',
      kind: 'end-to-end',
    } as const;
    const { code, out } = await run('replay', write('x.json', { ...file, expect: expectation }));
    expect(out).toContain('NOT reproduced');
    expect(out).toMatch(/it recorded a violation of\s+Election Safety \(end-to-end\) by n1/);
    expect(code).toBe(1);
  });

  const missing = (count: number): ScheduleFile => {
    const file = parsed(TWO_VOTES);
    const apply = Array.from({ length: count }, (): Decision => ({ do: 'apply', node: 2 }));
    const decisions = [...apply, ...file.schedule.decisions!];
    return { ...file, engine: thisEngine(), schedule: { ...file.schedule, decisions } };
  };

  test('stops at a decision that does not apply (exit code 4)', async () => {
    const path = write('x.json', missing(3));
    const { code, out, err } = await run('replay', path);
    expect(err).toContain(
      `raft-sim: E_INAPPLICABLE: ${path}: at decisions[0]: found "n2's service applies committed entries", but n2's service has nothing to apply (and 2 more that cannot)`,
    );
    expect(err).toContain('--lenient');
    expect([code, out]).toEqual([4, '']);
  });

  test('skips such decisions with --lenient, and lists ten', async () => {
    const { code, out } = await run('replay', write('x.json', missing(12)), '--lenient');
    expect(out).toContain('Skipped    12 of 15 decisions, which no longer applied:');
    expect(out.match(/^ {4}decisions\[/gm)).toHaveLength(10);
    expect(out).toContain('    and 2 more');
    expect(out).toContain('reproduced, in other steps');
    expect(code).toBe(1);
  });

  test('rejects --lenient for a seed', async () => {
    expect((await run('replay', '1', '--lenient')).code).toBe(2);
  });
});

describe('raft-sim fuzz', () => {
  test('rejects an invalid or missing corpus (exit code 3)', async () => {
    const none = await run('fuzz', '--seeds', '1', '--regressions', join(directory, 'none'));
    expect([none.code, none.err]).toEqual([3, expect.stringContaining('E_FILE')]);
    writeFileSync(join(directory, 'x.json'), '');
    const bad = await run('fuzz', '--seeds', '1', '--regressions', directory);
    expect([bad.code, bad.err]).toEqual([3, expect.stringContaining('E_EMPTY')]);
  });
});
