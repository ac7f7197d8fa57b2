/** Runs random sequences of calls on the simulated `fs` and on Node's, and compares what they return. */
import fs from 'node:fs';
import { join } from 'node:path';
import { runInThisContext } from 'node:vm';
import { beforeAll, describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { sized } from '../../../test/tier.ts';
import { OpenFiles } from '../../../sim/files/open-files.ts';
import { Volume } from '../../../sim/files/volume.ts';
import { evaluator, type Settings } from '../testing.ts';
import { ciTest } from '../../../test/tiered-test.ts';

/**
 * Both sides run this text. Node would reuse the number of a closed descriptor for another file of the
 * test's process, so it is replaced by one that is never open.
 */
const DRIVER = `async (fs, Buffer, { root, form, calls }) => {
  const NEVER_OPEN = 1_000_000, open = [], results = [];
  const METHODS = { fsync: 'sync', fdatasync: 'datasync', ftruncate: 'truncate', fstat: 'stat' };
  const build = (arg) => {
    if (typeof arg !== 'object' || arg === null) return arg === 'undefined' ? undefined : arg;
    if (Array.isArray(arg)) return arg.map(build);
    if ('path' in arg) return arg.asBytes ? Buffer.from(root + '/' + arg.path) : root + '/' + arg.path;
    if ('slot' in arg) return open[arg.slot % open.length];
    if ('bytes' in arg) return Buffer.alloc(arg.bytes + 1, 'é0123456789').subarray(1);
    if ('words' in arg) return new Uint16Array(arg.words).fill(0x4142);
    if ('big' in arg) return BigInt(arg.big);
    return Object.fromEntries(Object.entries(arg).map(([key, each]) => [key, build(each)]));
  };
  const plain = (value) => {
    // The package behind the realm's Buffer may replace a broken character by more than one mark.
    if (typeof value === 'string') return value.replaceAll(root, '').replace(/\\ufffd+/g, '?');
    if (typeof value !== 'object' || value === null) return String(value);
    if (ArrayBuffer.isView(value)) return [Buffer.isBuffer(value), Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString('hex')];
    if (Array.isArray(value)) return value.map(plain);
    if ('mtime' in value) return [value.isDirectory(), value.isSymbolicLink(), typeof value.size, value.isFile() && String(value.size)];
    if ('isFile' in value) return [plain(value.name), plain(value.parentPath).replace(/\\/$/, ''), value.isFile()];
    return Object.entries(value).map(([key, each]) => key + ': ' + plain(each));
  };
  const isReadable = (fd) => {
    try { return fs.readSync(fd, Buffer.alloc(1), 0, 1, 0) >= 0; } catch { return false; }
  };
  const invoke = (name, args, isOnOpen) => {
    if (form === 'sync' || (form === 'promise' && name === 'exists')) return [fs[name + 'Sync'](...args)];
    if (form === 'callback') {
      let done;
      const promise = new Promise((resolve) => (done = resolve));
      fs[name](...args, (...values) => done(name === 'exists' ? [null, ...values] : values));
      return promise.then(([error, ...values]) => (error ? Promise.reject(error) : values.filter((each) => each !== undefined)));
    }
    const promise = isOnOpen ? args[0][METHODS[name] ?? name](...args.slice(1)) : fs.promises[name](...args);
    return promise.then((value) => [value]);
  };
  fs.mkdirSync(root + '/d', { recursive: true });
  fs.writeFileSync(root + '/a', 'some text');
  for (const [name, ...given] of [['open', { path: 'a' }, 'r+'], ...calls]) {
    const args = given.map(build), slot = given[0]?.slot;
    // Node loses this error in one form, and meets it at another system call in the other.
    if (form !== 'promise' && name === 'readFile' && slot !== undefined && !isReadable(args[0])) continue;
    // Two errors apply here, and the kernel's version decides which comes first.
    if (name === 'rename' && String(args[1]).endsWith('/') && String(args[0]).startsWith(args[1])) continue;
    // A handle in Node skips an empty write, even if it is not open for writing.
    if (form === 'promise' && name === 'write' && args[1].byteLength === 0) continue;
    try {
      const values = await invoke(name, args, slot !== undefined);
      if (name === 'open') open.push(values.pop());
      if (name === 'close' && form !== 'promise') open[slot % open.length] = NEVER_OPEN;
      const shown = plain(values);
      if (name === 'readdir') shown[0].sort();
      results.push([name, shown, name === 'read' && plain(args.slice(1))]);
    } catch ({ code, errno, syscall, path, dest, message }) {
      // The system call at which rm fails differs between its forms in Node.
      if (name === 'rm' && code === 'ENOTDIR') syscall = undefined;
      // Only some forms of readFile name the file in the error of a read.
      if (name === 'readFile' && syscall === 'read') path = message = undefined;
      results.push([name, plain({ code, errno, syscall, path, dest, message: syscall && message })]);
    }
  }
  for (const each of open) if (each !== NEVER_OPEN) await (each.close?.() ?? fs.closeSync(each));
  for (const name of fs.readdirSync(root, { recursive: true }).sort()) {
    results.push([name, fs.statSync(root + '/' + name).isFile() && fs.readFileSync(root + '/' + name, 'hex')]);
  }
  return JSON.stringify(results);
}`;

const of = (...values: unknown[]) => fc.constantFrom(...values);
const name = of('a', 'a', 'b', 'd', 'd', 'd/a', 'd/e', 'd/e/f', 'a/x', 'é');
const path = fc.oneof(
  { weight: 8, arbitrary: fc.record({ path: name }) },
  { weight: 1, arbitrary: fc.record({ path: name, asBytes: of(true) }) },
);
/** Node's recursive functions treat these in ways that depend on its version. */
const anyPath = fc.oneof(
  { weight: 4, arbitrary: path },
  {
    weight: 1,
    arbitrary: fc.record({
      path: of('a/', 'b/', 'd/', 'd//a', './a', 'd/.', 'd/../b', 'a/../b', 'd/e/..'),
    }),
  },
);
const textPath = fc.record({ path: name });
const slot = fc.record({ slot: fc.nat(3) });
const file = fc.oneof(anyPath, slot);
const size = of(0, 1, 3, 9, 511, 512, 513, 1500);
const position = fc.oneof(size, of(null, -1, 'undefined'));
const text = of('', 'text', 'é€𝄞', '4142', 'QUJD');
const encoding = of('utf8', 'latin1', 'hex', 'base64', 'utf16le');
const view = fc.oneof(fc.record({ bytes: size }), fc.record({ words: of(0, 2) }));
const data = fc.oneof(text, view);
const flags = fc.oneof(
  of('r', 'r+', 'rs+', 'w', 'w+', 'wx', 'wx+', 'a', 'a+', 'ax', 'as', 'as+'),
  of(0o102, 0o1001, 0o2002, 0o302, 0o10101, 0o200000),
);
const some = (fields: Record<string, fc.Arbitrary<unknown>>) =>
  fc.record(fields, { requiredKeys: [] });
const yes = fc.boolean();
const buffer = of({ bytes: 600 }, { words: 300 });
const range = { offset: of(0, 2, 500), length: of(0, 1, 100), position };
const call = (names: string, ...args: fc.Arbitrary<unknown>[]) =>
  fc.tuple(of(...names.split(' ')), ...args);

const calls = fc.oneof(
  call('open', anyPath, flags),
  call('open', path, of('w+', 'a+', 'r+')),
  call('close fsync fdatasync fstat ftruncate readFile', slot),
  call('ftruncate', slot, size),
  call('truncate', anyPath, size),
  call('write', slot, data),
  call('write', slot, text, position),
  call('write', slot, of('4142'), position, encoding),
  call('write read', slot, buffer),
  call('write read', slot, buffer, range.offset, range.length, position),
  call('write read', slot, buffer, some(range)),
  call('read', slot, buffer, of(0), of(7), of({ big: 2 })),
  call('writev', slot, fc.array(view, { minLength: 1, maxLength: 3 }), position),
  call('readFile', file, fc.oneof(encoding, some({ encoding, flag: flags }))),
  call('writeFile appendFile', file, data),
  call(
    'writeFile appendFile',
    file,
    of('4142'),
    fc.oneof(encoding, some({ encoding, flag: flags, flush: yes })),
  ),
  call('stat lstat exists access unlink mkdir rmdir readdir readFile', anyPath),
  call('stat', anyPath, some({ bigint: yes })),
  call('access', anyPath, of(0, 1, 2, 4, 6)),
  call('mkdir', path, some({ recursive: yes })),
  call('readdir', textPath, some({ recursive: yes, withFileTypes: yes })),
  call('readdir', path, of('buffer', 'hex')),
  call('rename', anyPath, anyPath),
  call('rm', textPath, some({ recursive: yes, force: yes })),
);

const INVALID = [
  ['open', 5],
  ['open', { path: 'a' }, 'rw'],
  ['open', { path: 'a\0' }],
  ['readFile', { path: 'a' }, 'utf9'],
  ['readFile', { path: 'a' }, 5],
  ['writeFile', { path: 'a' }, 5],
  ['writeFile', { path: 'a' }, {}],
  ['appendFile', { path: 'new' }, 'undefined'],
  ['write', { slot: 0 }, 5],
  ['write', { slot: 0 }, { bytes: 4 }, 5],
  ['write', { slot: 0 }, { bytes: 4 }, 1, 4],
  ['read', { slot: 0 }, { bytes: 4 }, 1, 4, 0],
  ['read', { slot: 0 }, { bytes: 4 }, -1, 1, 0],
  ['ftruncate', { slot: 0 }, 1.5],
  ['ftruncate', { slot: 0 }, '1'],
  ['ftruncate', { slot: 0 }, -1],
  ['truncate', { slot: 0 }, 0],
  ['rename', { path: 'a' }, null],
  ['rmdir', { path: 'd' }, { recursive: true }],
  ['stat', ''],
  ['exists', null],
];

// The simulated system calls are those of Linux, whose errors differ from those of other systems.
(process.platform === 'linux' ? describe : describe.skip).each(['sync', 'callback', 'promise'])(
  'the %s form',
  (form) => {
    const inNode = runInThisContext(DRIVER) as (...args: unknown[]) => Promise<string>;

    async function compare(folder: string, sequence: readonly unknown[]) {
      const root = fs.mkdtempSync(join(folder, 'run'));
      const argument = { root, form, calls: sequence };
      const expected = JSON.parse(await inNode(fs, Buffer, argument)) as unknown[];
      const found = inRealm({ argument, process: new OpenFiles(new Volume()) }) as string;
      fs.rmSync(root, { recursive: true });
      expect(JSON.parse(found)).toEqual(expected);
    }

    ciTest('returns what Node returns for random calls', async () => {
      const folder = temporaryFolder();
      const sequences = fc.array(calls, { maxLength: 40, size: 'max' });
      await fc.assert(
        fc.property(sequences, (sequence) => compare(folder, sequence)),
        { seed: 1, numRuns: sized(15, 80) },
      );
    });

    test('rejects the arguments that Node rejects', async () => {
      expect.hasAssertions();
      await compare(temporaryFolder(), INVALID);
    });
  },
);

let inRealm: (settings: Settings) => unknown;

beforeAll(async () => {
  const main = `import fs from 'node:fs'; export const value = (given) => (${DRIVER})(fs, Buffer, given);`;
  inRealm = await evaluator({ 'sim/main.js': main }, {}, { files: true });
});
