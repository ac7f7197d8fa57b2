import { appendFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { parseTrace } from '../../record/exports/trace/parse.ts';
import { printTrace } from '../../record/exports/trace/print.ts';
import { MAX_FILE_SIZE } from '../../sim/schedule/file/checked-json.ts';
import { run } from '../../test/command-line.ts';
import { errorOf } from '../../test/error-of.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { writeArtefactTo } from './artefact.ts';
import { readTrace } from './read-trace.ts';
import { runInFolder } from '../../test/command-in-folder.ts';

const OLD = readFileSync('test/compatibility/stored/0.2.0/shrunk.trace.jsonl', 'utf8');
const parsed = parseTrace(OLD, 'x');
// This message spans several reads, which end within its characters.
const TRACE = { ...parsed, violation: { ...parsed.violation, message: '€😀'.repeat(50_000) } };
const TEXT = printTrace(TRACE);

function fileWith(content) {
  const path = join(temporaryFolder(), 'run.jsonl');
  writeFileSync(path, content);
  return path;
}

test.each(['utf8', 'utf16le'])('reads a trace in %s', (encoding) => {
  expect(readTrace(fileWith(Buffer.from(`\u{feff}${TEXT}`, encoding)))).toEqual(TRACE);
});

test('parseTrace takes lines, with or without their newlines', () => {
  expect(parseTrace(TEXT.split('\n'), 'x')).toEqual(TRACE);
  expect(parseTrace(TEXT.split(/(?<=\n)/), 'x')).toEqual(TRACE);
});

test('a file that ends within a character opens up to there, and a corrupt one names its line', () => {
  const bytes = Buffer.from(TEXT);
  const at = bytes.indexOf('€') + 1;
  expect(readTrace(fileWith(bytes.subarray(0, at)))).toEqual({
    ...TRACE,
    violation: null,
    end: null,
  });
  expect(errorOf(() => readTrace(fileWith(bytes.fill(0xff, at, at + 1))))).toMatchObject({
    code: 'E_SCHEMA',
    path: `line ${TRACE.events.length + 3}.digest`,
  });
});

ciTest('a trace may be larger than any other file', async () => {
  const path = fileWith('');
  await run('export', 'trace', 'canary:2', '--to', '20', '-o', path);
  appendFileSync(path, `${' '.repeat(1_023)}\n`.repeat(MAX_FILE_SIZE / 1_024));
  expect((await run('replay', path)).out).toContain('reproduced: the same events');
});

ciTest("the trace of a user's peer is not replayed with another of its name", async () => {
  const cwd = temporaryFolder();
  const source = `export { raft as default } from ${JSON.stringify(resolve('raft/index.ts'))};`;
  writeFileSync(join(cwd, 'mine.ts'), source);
  const type = (line) => runInFolder(line.split(' '), { cwd });
  await type('export trace 1 --peer mine.ts --to 20 -o run.jsonl');
  expect(await type('replay run.jsonl')).toMatchObject({
    code: 3,
    err: expect.stringContaining('--peer mine.ts'),
  });
});

test('a write that fails after some lines leaves the earlier file', () => {
  const path = fileWith(OLD);
  function* lines() {
    yield TEXT;
    throw Object.assign(new Error('full'), { code: 'ENOSPC' });
  }
  expect(errorOf(() => writeArtefactTo(path, lines(), '-o')).code).toBe('E_WRITE');
  expect([readdirSync(join(path, '..')), readFileSync(path, 'utf8')]).toEqual([['run.jsonl'], OLD]);
});
