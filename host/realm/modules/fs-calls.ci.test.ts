/**
 * Compares the results and the system calls of storage code in a realm with Node's. The calls need
 * `strace`. `NODES` may name other programs of Node, with commas between them.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { OpenFiles } from '../../files/open-files.ts';
import { Volume } from '../../files/volume.ts';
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
}, 60_000);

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
      .filter((line) => !/resumed>|<(?:anon_inode|pipe|socket)|\/(?:proc|sys)\//.test(line))
      .map(
        (line) =>
          /"(?:BEGIN|END)"/.exec(line)?.[0] ??
          line.split('(')[0].replace(/copy_file_range|sendfile/, 'write'),
      );
    expect(simulated).toEqual(byCase(results, calls));
  },
  60_000,
);
