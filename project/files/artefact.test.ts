/**
 * Writing to user-specified paths: regular files are replaced atomically, other targets are written
 * in place, and no existing data is lost.
 */
import { execFileSync, spawn } from 'node:child_process';
import {
  chmodSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from '@jest/globals';
import { errorOf } from '../../test/error-of.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import {
  isReplaceable,
  requireWritable,
  requireWritableDirectory,
  writeArtefact,
  writeArtefactTo,
} from './artefact.ts';

let directory: string;
beforeEach(() => {
  directory = temporaryFolder();
});

describe('a user-specified path', () => {
  test('follows file and directory links to their target', () => {
    mkdirSync(join(directory, 'real'));
    writeFileSync(join(directory, 'real', 'x'), 'old');
    symlinkSync('real', join(directory, 'folder'));
    symlinkSync(join('folder', 'x'), join(directory, 'link'));
    expect(writeArtefactTo(join(directory, 'link'), 'new', '-o')).toBe(join(directory, 'link'));
    expect(readFileSync(join(directory, 'real', 'x'), 'utf8')).toBe('new');
    expect(lstatSync(join(directory, 'link')).isSymbolicLink()).toBe(true);
    expect(readdirSync(join(directory, 'real'))).toEqual(['x']);
  });

  test('may be a link to a file that does not exist yet', () => {
    symlinkSync('later', join(directory, 'link'));
    writeArtefactTo(join(directory, 'link'), 'text', '-o');
    expect(readFileSync(join(directory, 'later'), 'utf8')).toBe('text');
  });

  test('keeps its permissions', () => {
    const path = join(directory, 'private');
    writeFileSync(path, '');
    chmodSync(path, 0o600);
    writeArtefactTo(path, 'text', '-o');
    expect(statSync(path).mode & 0o777).toBe(0o600);
  });

  test('may be a FIFO, which is not replaced', async () => {
    const fifo = join(directory, 'fifo');
    execFileSync('mkfifo', [fifo]);
    const reader = spawn('cat', [fifo], { stdio: ['ignore', 'pipe', 'inherit'] });
    let read = '';
    reader.stdout.setEncoding('utf8').on('data', (text: string) => (read += text));
    const text = 'line\n'.repeat(50_000);
    expect(isReplaceable(fifo)).toBe(false);
    writeArtefactTo(fifo, text, '-o');
    await new Promise((done) => reader.on('close', done));
    expect(read).toBe(text);
    expect(statSync(fifo).isFIFO()).toBe(true);
  });

  test('is rejected if its links form a cycle', () => {
    symlinkSync('a', join(directory, 'b'));
    symlinkSync('b', join(directory, 'a'));
    const error = errorOf(() => writeArtefactTo(join(directory, 'a'), 'text', '-o'));
    expect(error.message).toContain('ELOOP (too many symbolic links encountered)');
  });
});

test('a generated file name is not written through an existing link', () => {
  writeFileSync(join(directory, 'precious'), 'precious');
  symlinkSync('precious', join(directory, 'x.json'));
  const error = errorOf(() => writeArtefact(directory, 'x.json', 'text'));
  expect(error.message).toContain('found a symbolic link, expected a file to replace, or none');
  expect(readFileSync(join(directory, 'precious'), 'utf8')).toBe('precious');
});

describe('before the work starts', () => {
  test('writability is checked without leaving files', () => {
    writeFileSync(join(directory, 'there'), 'kept');
    for (const name of ['there', 'new', 'a/b/new']) requireWritable(join(directory, name), '-o');
    requireWritableDirectory(join(directory, 'c/d'), '--failures');
    requireWritableDirectory(directory, '--failures');
    expect(readdirSync(directory)).toEqual(['there']);
    expect(readFileSync(join(directory, 'there'), 'utf8')).toBe('kept');
  });

  test.each(['file/below', 'file/far/below', 'x'.repeat(250), '\0', '.'])(
    'an unwritable path is rejected: %j',
    (name) => {
      writeFileSync(join(directory, 'file'), '');
      const error = errorOf(() => requireWritable(join(directory, name), '-o'));
      expect([error.code, error.hint]).toEqual(['E_WRITE', 'Choose another place with -o.']);
      expect(readdirSync(directory)).toEqual(['file']);
    },
  );

  test.each(['file', 'file/below', '/proc/nowhere/below'])(
    'a directory cannot be created at %s',
    (name) => {
      writeFileSync(join(directory, 'file'), '');
      const path = name.startsWith('/') ? name : join(directory, name);
      expect(errorOf(() => requireWritableDirectory(path, '--failures')).code).toBe('E_WRITE');
    },
  );
});

test("a write removes a dead process's temporary file, and keeps that of a live one", () => {
  const [live, dead] = [process.ppid, 2 ** 30].map((pid) => `.run.json.${pid}.tmp`);
  for (const name of [live!, dead!]) writeFileSync(join(directory, name), 'half');
  writeArtefactTo(join(directory, 'run.json'), '{}');
  expect(readdirSync(directory).toSorted()).toEqual([live, 'run.json']);
});
