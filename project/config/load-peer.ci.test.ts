/** Loads peers from users' files. Each is loaded in a separate process, because Jest replaces `import`. */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { transpileExport } from './load-peer.ts';

const TSX = pathToFileURL(createRequire(resolve('package.json')).resolve('tsx')).href;
const RAFT = pathToFileURL(resolve('raft/index.ts')).href;
const LOADER = pathToFileURL(resolve('project/config/load-peer.ts')).href;

const directory = temporaryFolder();

/** The content of each file, and the expected message. */
const BAD: readonly (readonly [name: string, text: string, code: string, message: string])[] = [
  ['named.ts', 'export const peer = 1;', 'E_SCHEMA', 'at export default: found nothing'],
  ['number.js', 'export default 7;', 'E_SCHEMA', 'at export default: found 7, expected a Peer'],
  [
    'few.mjs',
    'export default { name: "x", init() {} };',
    'E_SCHEMA',
    'at export default, step: found nothing, expected a function',
  ],
  [
    'kinds.ts',
    `import { raft } from '${RAFT}'; export default { ...raft, kinds: [] };`,
    'E_SCHEMA',
    'at export default, kinds: found a list of 0, expected what each kind of message is for',
  ],
  [
    'nameless.ts',
    `import { raft } from '${RAFT}'; export default { ...raft, name: 7 };`,
    'E_SCHEMA',
    'at export default, name: found 7, expected a short name',
  ],
  ['syntax.ts', 'export default {', 'E_SYNTAX', 'cannot transpile syntax.ts:1:'],
  [
    'throws.ts',
    'throw new Error("boom\\nboom");',
    'E_SYNTAX',
    'threw while loading: Error: boom boom',
  ],
  ['lost.ts', 'import "./nowhere.ts";', 'E_SYNTAX', 'Could not resolve "./nowhere.ts"'],
];

interface Loaded {
  readonly name?: string;
  readonly code?: string;
  readonly message?: string;
  readonly hint?: string;
}

let loaded: Readonly<Record<string, Loaded>>;

beforeAll(async () => {
  const good = `import { createRaftPeer } from '${RAFT}';\nexport default createRaftPeer() as unknown;`;
  writeFileSync(join(directory, 'good.ts'), good);
  const head = `import { raft } from '${RAFT}';\nexport const helper = () => 1;\n`;
  writeFileSync(join(directory, 'one.ts'), `${head}export const mine = raft;`);
  writeFileSync(join(directory, 'two.ts'), `${head}export const a = raft, b = { ...raft };`);
  for (const [name, text] of BAD) writeFileSync(join(directory, name), text);
  const names = [
    'good.ts',
    'one.ts',
    'one.ts#min',
    'two.ts',
    'none.ts',
    '.',
    ...BAD.map(([name]) => name),
  ];
  const script = `
    import { ${transpileExport.name}, loadPeer } from '${LOADER}';
    const loaded = {};
    for (const name of ${JSON.stringify(names)}) {
      try {
        loaded[name] = { name: (await loadPeer(await ${transpileExport.name}(name))).name };
      } catch (error) {
        const { code, message, hint } = error;
        loaded[name] = { code, message, hint };
      }
    }
    console.log(JSON.stringify(loaded));`;
  const output = await new Promise<string>((done, failed) => {
    const args = ['--import', TSX, '--input-type=module', '--eval', script];
    execFile(process.execPath, args, { cwd: directory }, (error, stdout) =>
      error === null ? done(stdout) : failed(error),
    );
  });
  loaded = JSON.parse(output) as typeof loaded;
});

test('a TypeScript file with a peer loads', () => {
  expect(loaded['good.ts']).toEqual({ name: 'raft' });
});

test('without a default export, the only exported peer is used, or the choices are listed', () => {
  expect(loaded['one.ts']).toEqual({ name: 'raft' });
  expect(loaded['one.ts#min']).toMatchObject({ hint: 'Choose one of: one.ts#mine' });
  expect(loaded['two.ts']).toMatchObject({
    code: 'E_SCHEMA',
    hint: 'Choose one of: two.ts#a, two.ts#b',
  });
});

describe('a file that is not a peer is rejected:', () => {
  test.each(BAD)('%s', (name, _text, code, message) => {
    expect(loaded[name]!.message).toContain(`${name}: `);
    expect(loaded[name]!.message).toContain(message);
    expect(loaded[name]!.code).toBe(code);
  });

  test('a missing file, and a directory', () => {
    expect(loaded['none.ts']).toMatchObject({ code: 'E_FILE' });
    expect(loaded['none.ts']!.message).toContain('no such file or directory');
    expect(loaded['.']!.message).toContain('found no Go files');
  });

  test('with the location where it threw', () => {
    expect(loaded['throws.ts']!.hint).toMatch(/^It was thrown at .*throws\.ts:1:7\.$/);
    expect(loaded['lost.ts']!.hint).toBe('');
  });
});
