/** The built package names the same functions for a mistake, whatever the shape of the code around it. */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { PACKAGE } from '../program.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { leading } from '../tier.ts';
import { writeFiles } from '../write-files.ts';

const SOURCE = 'test/source-lines/shapes';
const RAFT = readFileSync(join(SOURCE, 'raft.js'), 'utf8');

function edited(text, ...edits) {
  return edits.reduce((result, [old, replacement]) => {
    expect(result).toContain(old);
    return result.replaceAll(old, replacement);
  }, text);
}

const IMPORT = "import fs from 'node:fs';";
const READ = "const text = fs.readFileSync('state', 'utf8');";
const DISPATCH = 'return this.dispatch(request);';

/** Each shape returns the files that differ from those of the plain class. A push tries one mistake in each. */
const SHAPES = {
  'plain code': (raft) => ({ 'raft.js': raft }),
  streams: (raft) => ({
    'raft.js': edited(
      raft,
      [IMPORT, `${IMPORT} import { PassThrough } from 'node:stream';`],
      [
        READ,
        `let text = '';
        await new Promise((resolve) => {
          fs.createReadStream('state').on('data', (chunk) => (text += chunk)).on('end', resolve);
        });`,
      ],
      [
        DISPATCH,
        `const inbox = new PassThrough({ objectMode: true });
        inbox.end(request);
        return new Promise((resolve) => inbox.on('data', (each) => resolve(this.dispatch(each))));`,
      ],
    ),
  }),
  'for await': (raft) => ({
    'raft.js': edited(
      raft,
      [
        READ,
        "let text = '';\nfor await (const chunk of fs.createReadStream('state')) text += chunk;",
      ],
      [DISPATCH, 'for await (const each of [request]) return this.dispatch(each);'],
    ),
  }),
  generators: (raft) => ({
    'raft.js': edited(
      raft,
      ['await this.load();', 'for (const step of this.load()) await step;'],
      ['async load() {', '*load() {\nyield Promise.resolve();'],
      ['return this.onVote(request);', 'return [...this.onVote(request)].at(-1);'],
      ['  onVote({ term, candidateId }) {', '*onVote({ term, candidateId }) {\nyield null;'],
      ['return { term: this.term, voteGranted };', 'yield { term: this.term, voteGranted };'],
    ),
  }),
  'private fields': (raft) => ({
    'raft.js': raft.replaceAll(
      /(?<=this\.|^ {2}(?:async )?)(?:role|term|votedFor|timer|load|save|wait|onVote)\b/gm,
      '#$&',
    ),
  }),
  CommonJS: (raft) => ({
    'raft.js': "export { Raft } from './raft.cjs';",
    'raft.cjs': edited(
      raft,
      [IMPORT, "const fs = require('node:fs');"],
      ['export class Raft', 'exports.Raft = class Raft'],
    ),
  }),
  'compiled TypeScript': (raft) => ({ 'raft.ts': raft }),
  'an empty module': (raft) => ({
    'raft.js': edited(raft, [
      IMPORT,
      `${IMPORT} import a from './a.cjs'; import b from './b.cjs'; void [a, b];`,
    ]),
    'a.cjs': '',
    'b.cjs': '',
  }),
  'an HTTP program': (raft) => ({ 'raft.js': raft, 'is-program': '' }),
};

const MISTAKES = {
  handler: ['const isFree = this.votedFor === null;', 'const isFree = true;'],
  start: ['this.votedFor = stored.votedFor;', 'this.votedFor = stored.vote ?? null;'],
};

const mistaken = (mistake) => edited(RAFT, MISTAKES[mistake]);

function reportOf(files, mistake) {
  const cwd = temporaryFolder();
  cpSync(SOURCE, cwd, { recursive: true });
  writeFiles(cwd, { ...files, 'package.json': { type: 'module' } });
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(PACKAGE, join(cwd, 'node_modules/raft-sim'), 'junction');
  if ('raft.ts' in files) {
    // This target turns each async function into a generator that a helper drives.
    const flags = ['--target', 'es2016', '--module', 'esnext', '--sourceMap', '--noCheck'];
    execFileSync(
      process.execPath,
      [resolve('node_modules/typescript/bin/tsc'), ...flags, 'raft.ts'],
      { cwd },
    );
  }
  const { stdout, stderr } = spawnSync(process.execPath, ['script.js', mistake], {
    cwd,
    encoding: 'utf8',
  });
  return (stdout + stderr).replaceAll(/\s+/g, ' ');
}

test.each(leading(Object.keys(SHAPES), 0, 4))('a mistake in a handler is named in %s', (shape) => {
  const report = reportOf(SHAPES[shape](mistaken('handler')), 'handler');
  expect(report).toMatch(/votes for n3 in term 1 #?onVote raft\.\w+:\d+ < dispatch:/);
  expect(report).not.toContain('may be missing');
});

test.each(leading(Object.keys(SHAPES).toReversed(), 0, 5))(
  'a mistake in a start is named in %s',
  (shape) => {
    const report = reportOf(SHAPES[shape](mistaken('start')), 'start');
    expect(report).toMatch(/restarts in term 1, with no vote #?load raft\.\w+:\d+ < start:/);
    expect(report).not.toContain('may be missing');
  },
);

/** This class is given its state, and loses the vote. */
const GIVEN = [
  [IMPORT, ''],
  ["if (fs.existsSync('state')) await this.load();", 'this.term = this.options.term;'],
  ["fs.writeFileSync('next', JSON.stringify({ term: this.term, votedFor: this.votedFor }));", ''],
  ["fs.renameSync('next', 'state');", 'this.options.save?.(JSON.stringify({ term: this.term }));'],
];

test('a start is the function of the Raft, and not that of an adapter in any file that reads for it', () => {
  const adapter = `import fs from 'node:fs';
    export default async function boot({ id, others, call }) {
      const { term } = JSON.parse(fs.existsSync('state') ? fs.readFileSync('state', 'utf8') : '{"term":0}');
      const save = (text) => (fs.writeFileSync('next', text), fs.renameSync('next', 'state'));
      const raft = new Raft({ id, others, call, term, save });
      await raft.start();
      return { receive: (_, request) => raft.handle(request), show: () => raft.show() };
    }`;
  const files = {
    'raft.js': edited(RAFT, ...GIVEN) + adapter,
    'adapter.js': "export { default } from './raft.js';",
  };
  expect(reportOf(files, 'start')).toMatch(/restarts in term 1, with no vote start raft\.js/);
});

test('the start of a program that loads nothing is not the timer that it sets', () => {
  const server = edited(
    readFileSync(join(SOURCE, 'server.js'), 'utf8'),
    ['await raft.start();', 'function arm() {\nraft.wait();\n}'],
    ['.listen(3000 + id)', '.listen(3000 + id, arm)'],
  );
  const files = { 'raft.js': edited(RAFT, ...GIVEN), 'server.js': server, 'is-program': '' };
  expect(reportOf(files, 'start')).toMatch(/restarts in term 0 server\.js:\d+ /);
});

test('a start that also reads its configuration, after a long loading, is named at the caller of both', () => {
  const raft = edited(
    mistaken('start'),
    [IMPORT, `${IMPORT}\nconst table = [];\nfor (let i = 0; i < 60_000; i++) {\ntable.push(i);\n}`],
    [
      '  async start() {',
      "configure() {\nif (fs.existsSync('state')) fs.readFileSync('state');\n}\nasync start() {\nthis.configure();",
    ],
  );
  const report = reportOf({ 'raft.js': raft }, 'start');
  expect(report).toMatch(/restarts in term 1, with no vote start raft\.js/);
  expect(report).not.toContain('may be missing');
});
