/**
 * Compares the results and the system calls of storage code in a realm with Node's. The calls need
 * `strace`. `NODES` may name other programs of Node, with commas between them.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { OpenFiles } from '../../../sim/files/open-files.ts';
import { Volume } from '../../../sim/files/volume.ts';
import { evaluator } from '../testing.ts';

const WRITERS = ['writeFile', 'appendFile'].flatMap((name) => [
  `fs.${name}Sync('a'`,
  `fs.${name}Sync(file.fd`,
  `promisify(fs.${name})('a'`,
  `promisify(fs.${name})(file.fd`,
  `fs.promises.${name}('a'`,
  `fs.promises.${name}(file`,
]);
const DATA = [
  "'x'",
  "'x', { flush: true }",
  "'x', { flush: true, encoding: 'utf8' }",
  "bytes, { flush: true, encoding: 'utf8' }",
];

const CASES = [
  ...WRITERS.flatMap((call) => DATA.map((data) => `${call}, ${data})`)),
  ...String.raw`fs.promises.writeFile('a', Buffer.alloc(600_000))
fs.promises.writeFile('a', Readable.from(['x', 'y']), { flush: true })
fs.writeSync(file.fd, bytes, 0, 2, 5) + fs.writeSync(file.fd, bytes, 0, 2, 9n) + fs.writeSync(file.fd, 'z', 9n)
file.writev([bytes, bytes], 5n).then(() => file.datasync())
fs.truncateSync('a', 1), fs.renameSync('a', 'r'), fs.renameSync('r', 'a'), fs.mkdirSync('d'), fs.rmdirSync('d')
fs.chmodSync('a', '600'), fs.copyFileSync('a', 'b'), [fs.statSync('b').mode, fs.readFileSync('b', 'hex'), fs.unlinkSync('b')]
fs.promises.copyFile('a', 'a', fs.constants.COPYFILE_EXCL).catch(({ message }) => message)
fs.copyFileSync('a', 'a')
fs.writeFileSync('m', 'x', { mode: 0o400 }), fs.mkdirSync('n', 0o700), ['m', 'n'].map((each) => fs.statSync(each).mode)
fs.utimesSync('a', 1, new Date(5_000)), [fs.statSync('a').mtimeMs, fs.realpathSync('./a').endsWith('/a')]
fs.promises.realpath('none')
events(fs.createWriteStream('a', { flush: true }), 'x', 'y', 'z')
events(fs.createWriteStream('a', { flags: 'r+', start: 2, encoding: 'hex' }), '41')
events(fs.createWriteStream('none/a'), 'x')
events(file.createWriteStream({ flush: true }), 'x')
new Promise((done) => fs.createWriteStream('a', { flush: true, autoClose: false }).end('x', () => done()))
events(new fs.ReadStream('a', { start: 1, end: 4, highWaterMark: 3 }))
events(fs.createReadStream('none'))
closing(fs.createReadStream('a', { highWaterMark: 1 }), (input) => all(createInterface({ input, crlfDelay: Infinity })))
all(createInterface(fs.createReadStream('none')))
((lines) => closing(lines.input, () => all(lines)))(file.readLines())
closing(fs.createReadStream('a'), (input) => pipeline(input, zlib.createGzip(), zlib.createGunzip(), (chunks) => all(chunks)).then(String))
promisify(zlib.gzip)('é', { level: 1 }).then((packed) => String(zlib.unzipSync(Buffer.concat([packed, packed]))))
String(zlib.inflateSync(zlib.deflateSync(bytes))) + zlib.inflateRawSync(zlib.deflateRawSync('z'))
zlib.gunzipSync(zlib.gzipSync('text').subarray(0, -1))
zlib.gunzipSync(zlib.gzipSync('text').fill(0, 17, 19))
events(fs.createReadStream('a', { end: 4, highWaterMark: 2 }))
events(fs.createReadStream('.'))
fs.createReadStream('a', { start: -1 })
events(fs.createReadStream(null, { fd: fs.openSync('a'), start: 3 }))
events(fs.createWriteStream(null, { fd: fs.openSync('a', 'a') }), 'x')
events(fs.createWriteStream('a', { fd: null, flags: 'r' }), 'x')
events(fs.createWriteStream('s', { mode: 0o600 })).then(() => fs.statSync('s').mode)
((output) => closing(output, () => void output.write('x', () => output.end('y'))))(fs.createWriteStream('a', { flags: 'r+', start: 1 }))
((input) => closing(input, async () => [input.path, input.pending, await new Promise((done) => input.on('ready', () => done(input.pending))), await all(input), input.bytesRead]))(fs.createReadStream('a'))
((output) => new Promise((done) => (output.write('x'), output.close(() => output.close(() => done([output.fd, output.closed]))))))(fs.createWriteStream('a'))
((output) => closing(output, () => (output.write('x'), output.close())))(fs.createWriteStream('a', { autoClose: false }))
((input) => closing(input, () => input.close()))(fs.createReadStream('a'))
((output) => closing(output, () => void output.on('ready', () => setImmediate(() => (output.write('x'), output.destroy())))))(fs.createWriteStream('a').on('error', () => {}))
events(file.createReadStream()).then(() => file.fd)
fs.promises.appendFile('a', Readable.from(['41', '42']), 'hex')
file.writeFile(Readable.from(['x', 'y']))
fs.promises.writeFile('a', Readable.from(['x']), { flag: 'wx' })
file.writeFile('x'.repeat(600_000)).then(() => fs.statSync('a').size)
fs.promises.writeFile('a', Buffer.alloc(524_288)).then(() => fs.statSync('a').size)
fs.writeFileSync('a', Buffer.alloc(600_000))
fs.writeFileSync('c', 'longer than the source'), fs.copyFileSync('a', 'c'), [fs.statSync('c').mode, fs.readFileSync('c', 'hex')]
fs.promises.copyFile('none', 'c').catch(({ syscall, path, dest }) => [syscall, path, dest])
fs.fchmodSync(file.fd, 0o640), fs.futimesSync(file.fd, 1, 7), fs.fchownSync(file.fd, -1, -1), [fs.statSync('a').mode, fs.statSync('a').mtimeMs]
fs.closeSync(fs.openSync('x', 'w', 0o700)), fs.accessSync('x', fs.constants.X_OK), fs.statSync('x').mode
fs.mkdirSync('o', { mode: 0o750 }), [fs.statSync('o').mode, fs.statSync(fs.mkdtempSync('t')).mode]
all(createInterface(Readable.from(['a\r', 'b\n', '\nc\r\nd\n'])))
((lines, seen) => new Promise((done) => lines.on('line', (line) => (seen.push(line), lines.close())).on('close', () => setImmediate(() => done([seen, lines.input.isPaused(), lines.input.listenerCount('data')])))))(createInterface(Readable.from(['a\n', 'b\n'])), [])
[{}, { level: 0 }].map((options) => zlib.deflateRawSync('a'.repeat(99), options).length > 99)
String(zlib.inflateRawSync(Buffer.from('4b0400', 'hex'))) + zlib.constants.Z_DEFAULT_COMPRESSION
promisify(zlib.gunzip)('not compressed').catch(({ code, errno, message }) => [code, errno, message])
((gzip) => new Promise((done) => (gzip.write('x'), gzip.flush(zlib.constants.Z_FULL_FLUSH, () => done(gzip.read(gzip.readableLength).subarray(-4))))))(zlib.createGzip())
zlib.gunzipSync(Buffer.alloc(0))`.split('\n'),
];

const PROGRAM = String.raw`import fs from 'node:fs'; import zlib from 'node:zlib'; import { promisify } from 'node:util';
import { createInterface } from 'node:readline'; import { Readable } from 'node:stream'; import { pipeline } from 'node:stream/promises';
const bytes = Buffer.from('xy');
const all = async (items) => { const list = []; for await (const each of items) list.push(each); return list; };
// A stream closes its file on another thread, so a case that reads one must wait for that.
const closing = (stream, use) => Promise.all([use(stream), new Promise((done) => stream.on('close', done))]);
const events = (stream, ...chunks) => new Promise((done) => {
  const seen = [];
  for (const name of ['open', 'ready', 'data', 'end', 'finish', 'error']) stream.on(name, (data) => seen.push(name === 'data' ? data.toString('hex') : name));
  stream.on('close', () => done([seen, stream.bytesWritten]));
  for (const each of chunks) stream.write(each);
  stream.writable && stream.end();
});
export async function value() {
  const results = [];
  for (const run of [${CASES.map((each) => `async (file) => (${each})`).join(',\n')}]) {
    fs.writeFileSync('a', 'é\r\n\nb\rc');
    const file = await fs.promises.open('a', 'r+');
    fs.existsSync('BEGIN');
    const result = await run(file).catch((error) => error.code ?? String(error));
    fs.existsSync('END');
    await file.close();
    results.push([result, fs.readFileSync('a', 'hex').slice(0, 40)]);
  }
  return JSON.stringify(results);
}`;

const HAS_STRACE = spawnSync('strace', ['-o', '/dev/null', 'true']).status === 0;
/** The calls on which durability depends, as the model names them. */
const COMPARED = /BEGIN|END|open|close|p?write|fsync|fdatasync|ftruncate|rename|unlink|mkdir|rmdir/;

function byCase(results: string, calls: readonly string[]) {
  const lists = calls
    .flatMap((call) => COMPARED.exec(call)?.[0] ?? [])
    .join(' ')
    .match(/BEGIN.*?END/g);
  return JSON.parse(results).map(
    (result, at) => `${CASES[at]}: ${JSON.stringify(result)} ${HAS_STRACE && lists[at]}`,
  );
}

let simulated;

beforeAll(async () => {
  const [files, calls] = [new OpenFiles(new Volume()), []];
  const call = (each) => {
    calls.push(each.op === 'access' ? each.path : each.position == null ? each.op : `p${each.op}`);
    return files.call(each);
  };
  const run = await evaluator({ 'sim/main.js': PROGRAM }, {}, { files: true });
  simulated = byCase(run({ process: { call } }), calls);
});

test.each(process.env.NODES?.split(',') ?? [process.execPath])(
  'a realm does what %s does',
  (node) => {
    const cwd = temporaryFolder();
    writeFileSync(join(cwd, 'main.mjs'), `${PROGRAM}\nconsole.log(await value());`);
    const [program, ...args] = [
      ...(HAS_STRACE ? ['strace', '-fy', '-o', 'calls'] : []),
      node,
      'main.mjs',
    ];
    const results = execFileSync(program, args, { cwd, encoding: 'utf8' });
    const calls = (HAS_STRACE ? readFileSync(join(cwd, 'calls'), 'utf8') : '')
      .split('\n')
      .filter(
        (line) =>
          !/resumed>|<(?:anon_inode|pipe|socket)|\/(?:proc|sys|zoneinfo)\/|\/etc\/localtime/.test(
            line,
          ),
      )
      .map(
        (line) =>
          /"(?:BEGIN|END)"/.exec(line)?.[0] ??
          line.split('(')[0].replace(/copy_file_range|sendfile/, 'write'),
      );
    expect(simulated).toEqual(byCase(results, calls));
  },
);
