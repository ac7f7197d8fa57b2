/** @isolated What `init` does to the user's own files. */
import fs from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { ended, MAIN } from '../../../test/program.ts';
import { spawn } from 'node:child_process';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { leading } from '../../../test/tier.ts';
import { writeFiles } from '../../../test/write-files.ts';
import { writeScaffold } from './scaffold.ts';
import { TEMPLATES } from './templates.ts';

const PROJECT = {
  'package.json': { name: 'mine' },
  'tsconfig.json': {},
  'tsconfig.build.json': { exclude: ['a'] },
};

/** Every file and folder below `folder`, with the bytes of each file. */
function contentsOf(folder) {
  const read = (path) => (fs.statSync(path).isFile() ? fs.readFileSync(path, 'latin1') : null);
  const names = fs.readdirSync(folder, { recursive: true });
  return Object.fromEntries(names.map((name) => [name, read(join(folder, name))]));
}

function codeOf(work) {
  try {
    work();
  } catch (error) {
    return error.code;
  }
  return null;
}

afterEach(() => void jest.restoreAllMocks());

describe('a failed write leaves the folder as it was, and init can run again', () => {
  /** Fails each call of `name` in turn, until `init` makes no more calls. */
  function failEach(name, template, directory) {
    const folder = writeFiles(temporaryFolder(), PROJECT);
    const before = contentsOf(folder);
    const real = fs[name];
    let [calls, failing] = [0, 0];
    jest.spyOn(fs, 'fsyncSync').mockReturnValue();
    jest.spyOn(fs, name).mockImplementation((...args) => {
      if (calls++ === failing) throw Object.assign(new Error('full'), { code: 'ENOSPC' });
      return real(...args);
    });
    for (; ; failing++) {
      calls = 0;
      const code = codeOf(() => writeScaffold(template, join(folder, directory)));
      if (code === null) return failing;
      expect([failing, code, contentsOf(folder)]).toEqual([failing, 'E_WRITE', before]);
    }
  }

  test.each(leading(TEMPLATES.toReversed(), 1))('%s', (template) => {
    expect(failEach('writeSync', template, '.')).toBeGreaterThan(8);
  });

  test.each(['mkdirSync', 'renameSync'])('%s, in a new folder', (name) => {
    expect(failEach(name, 'lab', 'new/deeper')).toBeGreaterThan(3);
  });

  ciTest('under a real limit on the size of files', async () => {
    const dependencies = Object.fromEntries(Array.from({ length: 9000 }, (_, i) => [`p${i}`, '1']));
    const cwd = writeFiles(temporaryFolder(), { ...PROJECT, 'package.json': { dependencies } });
    const before = contentsOf(cwd);
    const script = 'ulimit -f 64; exec "$0" "$1" init pure';
    const { code, err } = await ended(spawn('sh', ['-c', script, process.execPath, MAIN], { cwd }));
    expect([code, err]).toEqual([2, expect.stringMatching(/E_WRITE: package\.json.*EFBIG/)]);
    expect(contentsOf(cwd)).toEqual(before);
  });
});

describe('an edit keeps the rest of a file', () => {
  /** Each character of the texts is one byte. */
  function edited(name, text, directory = '.') {
    const folder = writeFiles(temporaryFolder(), { 'package.json': {} });
    fs.writeFileSync(join(folder, name), text, 'latin1');
    writeScaffold('lab', join(folder, directory));
    return fs.readFileSync(join(folder, name), 'latin1');
  }

  test.each([
    ['CRLF, tabs and a byte order mark', '\u00EF\u00BB\u00BF', '\r\n', '\t', '\r\n'],
    ['four spaces and no final newline', '', '\n', '    ', ''],
  ])('package.json with %s', (_, mark, eol, indent, end) => {
    const own = [
      '>"author": "Ren\u00E9 \\u00e9", "2": 1.0, "1": ["a", "b"],',
      '',
      '>"scripts": {',
      '>>"build": "make"',
    ];
    const added = [
      '>>"raft-sim": "raft-sim",',
      '>>"typecheck": "tsc",',
      '>>"test": "node run-tests.mjs",',
      '>>"simulate": "raft-sim lab --seeds 1..100"',
      '>},',
      '>"type": "module",',
      '>"devDependencies": {',
      '>>"@types/node": "^26.0.0",',
      '>>"tsx": "^4.20.0",',
      '>>"typescript": "^7.0.0"',
    ];
    const file = (...lines) =>
      mark + ['{', ...lines, '>}', '}'].join(eol).replaceAll('>', indent) + end;
    expect(edited('package.json', file(...own))).toBe(file(`${own.join(eol)},`, ...added));
  });

  test('tsconfig.json with Latin-1 in a comment gets the new folder in UTF-8', () => {
    const rest = '\r\n\r\n  // Ren\u00E9\r\n  "include": [ "." ],\r\n}';
    const list = '\r\n  "exclude": [\r\n    "r\u00C3\u00A4ft"\r\n  ],';
    expect(edited('tsconfig.json', `{${rest}`, 'r\u00E4ft')).toBe(`{${list}${rest}`);
  });

  test('a mode survives the umask, and a link stays one, also behind a linked folder', () => {
    const root = writeFiles(temporaryFolder(), {
      'a/real.json': {},
      'a/project/tsconfig.json': {},
    });
    const [real, link] = [join(root, 'a/real.json'), join(root, 'a/project/package.json')];
    fs.symlinkSync('../real.json', link);
    fs.symlinkSync('a/project', join(root, 'linked'));
    fs.chmodSync(real, 0o676);
    writeScaffold('lab', join(root, 'linked'));
    expect(fs.readlinkSync(link)).toBe('../real.json');
    expect(fs.readFileSync(real, 'utf8')).toContain('simulate');
    expect(fs.statSync(real).mode & 0o777).toBe(0o676);
  });
});

test.each([
  ['UTF-16', 'E_ENCODING', 'tsconfig.json', (at) => fs.writeFileSync(at, '\uFEFF{}', 'utf16le')],
  ['a folder', 'E_FILE', 'package.json', (at) => fs.mkdirSync(at)],
  [
    'a repeated field',
    'E_KEY',
    'package.json',
    (at) => fs.writeFileSync(at, '{"scripts":{},"scripts":{}}'),
  ],
  ['a link to nothing', 'E_USAGE', 'package.json', (at) => fs.symlinkSync('absent', at)],
])('%s is %s, and nothing is written', (_, code, name, make) => {
  const folder = temporaryFolder();
  make(join(folder, name));
  expect(codeOf(() => writeScaffold('lab', folder))).toBe(code);
  expect(fs.readdirSync(folder)).toEqual([name]);
});
