/** `raft-sim export`. */
import { copyFileSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { beforeEach, describe, expect, test } from '@jest/globals';
import { readPerfetto } from '../../../record/exports/testing/perfetto-checks.ts';
import { readShiviz } from '../../../record/exports/testing/shiviz-checks.ts';
import { parseTrace } from '../../../record/exports/trace/parse.ts';
import { run } from '../../../test/command-line.ts';
import { ended, runProgramAlone, startProgram } from '../../../test/program.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest } from '../../../test/tiered-test.ts';

let directory: string;
let path: string;
beforeEach(() => {
  directory = temporaryFolder();
  path = join(directory, 'run.jsonl');
});

const CANARY = ['2', '--scenario', 'canary'];

test('writes only the export to stdout by default', async () => {
  const { code, out, err } = await run('export', 'trace', ...CANARY);
  expect([code, err]).toEqual([0, '']);
  const { events, violation } = parseTrace(`${out}\n`, 'stdout');
  expect(events.length).toBe(187);
  expect(violation?.property).toBe('Vote Once');
});

test('a trace is read back, compared with the run, and written in other formats', async () => {
  await run('export', 'trace', ...CANARY, '-o', path);
  const again = await run('export', 'trace', path);
  expect(`${again.out}\n`).toBe(readFileSync(path, 'utf8'));
  const other = join(directory, 'run.json');
  const { code, out } = await run('export', 'perfetto', path, '--time', 'virtual', '-o', other);
  expect(code).toBe(0);
  expect(out).toMatch(/Written .*run\.json: perfetto, events #0 to #186 of 187, [\d,]+ bytes/);
  expect(readPerfetto(readFileSync(other, 'utf8')).slices).toBeGreaterThan(187);
  expect(readdirSync(directory).sort((a, b) => (a < b ? -1 : 1))).toEqual([
    'run.json',
    'run.jsonl',
  ]);
});

test('reads back the trace of a walk, whose plan is derived from its seed', async () => {
  await run('export', 'trace', '3', '--servers', '4', '-o', path);
  const { code, out } = await run('export', 'shiviz', path, '--from', '10', '--to', '29');
  expect(code).toBe(0);
  expect(readShiviz(`${out}\n`).filter(({ host }) => host !== 'net').length).toBe(20);
});

test('exports a schedule file of decisions', async () => {
  const file = resolve('scenarios/regressions/figure-8.json');
  const { code, out } = await run('export', 'mermaid', file);
  expect(code).toBe(0);
  expect(out).toMatch(/^sequenceDiagram\n/);
});

test('disabled invariants are named, in the metadata of formats that have some', async () => {
  const rules = [...CANARY, '--without', 'Vote Once', '--to', '9'];
  const unwatched = [{ name: 'Vote Once', why: 'left-out' }];
  const trace = await run('export', 'trace', ...rules);
  expect(trace.err).toBe('Disabled: Vote Once');
  expect(parseTrace(`${trace.out}\n`, 'stdout').header.unwatched).toEqual(unwatched);
  const itf = JSON.parse((await run('export', 'itf', ...rules)).out) as Record<string, unknown>;
  expect(itf['#meta']).toMatchObject({ unwatched });
  const perfetto = JSON.parse((await run('export', 'perfetto', ...rules)).out) as object;
  expect(perfetto).toMatchObject({ otherData: { unwatched: 'Vote Once' } });
});

ciTest('a truncated export is reported on stderr', async () => {
  const { err, out } = await run('export', 'shiviz', '1', '--scenario', 'calm', '--servers', '3');
  expect(err).toMatch(/^Only events #\d+ to #\d+ of [\d,]+; --from and --to select others\.$/);
  expect(readShiviz(`${out}\n`).length).toBe(5_000);
});

describe('rejects with a typed error', () => {
  const CASES: readonly (readonly [string, readonly string[], number, RegExp])[] = [
    ['an unknown format', ['export', 'shivis', '1'], 2, /Did you mean 'shiviz'/],
    ['an unknown time', ['export', 'perfetto', '1', '--time', 'real'], 2, /logical or virtual/],
    ['a time for a format without', ['export', 'shiviz', '1', '--time', 'virtual'], 2, /perfetto/],
    [
      'a window that is none',
      ['export', 'trace', '1', '--from', '9', '--to', '2'],
      2,
      /does not end/,
    ],
    ['a window after the end', ['export', 'trace', '1', '--from', '99999'], 2, /events 0 to/],
    ['a file that is not there', ['export', 'trace', 'no.json'], 3, /ENOENT/],
    [
      'a seed option with a file',
      ['export', 'trace', 'no.json', '--servers', '3'],
      2,
      /--servers applies to seeds only/,
    ],
    ['a directory to write to', ['export', 'trace', '1', '-o', tmpdir()], 2, /the name of a file/],
  ];
  test.each(CASES)('%s', async (_name, args, code, message) => {
    const outcome = await run(...args);
    expect(outcome.code).toBe(code);
    expect(outcome.err).toMatch(message);
    expect(outcome.out).toBe('');
  });

  test('a modified trace, naming the line', async () => {
    await run('export', 'trace', ...CANARY, '-o', path);
    const lines = readFileSync(path, 'utf8').split('\n');
    lines[49] = lines[49]!.replace('"t":', '"t":1');
    writeFileSync(path, lines.join('\n'));
    const { code, err } = await run('export', 'shiviz', path);
    expect(code).toBe(3);
    expect(err).toContain('at line 50.digest');
  });

  test('an output file that is also the input', async () => {
    await run('export', 'trace', ...CANARY, '-o', path);
    const { code, err } = await run('export', 'trace', path, '-o', path);
    expect([code, err]).toEqual([2, expect.stringContaining('another file')]);
  });
});

ciTest('-o /dev/stdout is the same as the default', async () => {
  const args = ['export', 'trace', ...CANARY];
  const [plain, named] = await Promise.all([
    runProgramAlone(args),
    runProgramAlone([...args, '-o', '/dev/stdout']),
  ]);
  expect(named).toMatchObject({ code: 0, out: plain.out });
  expect(named.err).toContain('Written');
});

test('-o never overwrites its schedule, under any name', async () => {
  const kept = join(directory, 'kept.json');
  copyFileSync('scenarios/regressions/figure-8.json', kept);
  symlinkSync('kept.json', join(directory, 'link'));
  const { code, err } = await run('export', 'trace', kept, '-o', join(directory, 'link'));
  expect([code, err]).toEqual([2, expect.stringContaining('another file')]);
});

ciTest('a closed pipe is not an error', async () => {
  const child = startProgram(['export', 'trace', '1', '--scenario', 'calm', '--servers', '3']);
  const outcome = ended(child);
  child.stdout.once('data', () => child.stdout.destroy());
  const { code, err } = await outcome;
  expect([code, err]).toEqual([0, '']);
});

test('etcd-trace warns of omitted messages on stderr', async () => {
  const { code, out, err } = await run('export', 'etcd-trace', '1', '--scenario', 'modern');
  expect([code, err]).toEqual([0, expect.stringMatching(/^etcd-trace omits .*PreVote/)]);
  expect(out).not.toContain('omits');
});
