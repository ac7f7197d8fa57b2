/** Reports must name the same lines whatever the user's files and folders are called. */
import { execFileSync } from 'node:child_process';
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { Editor } from '../cli/servers/dap/testing.ts';
import { decodeRun } from '../explorer/decode.ts';
import { MAIN, PACKAGE, runProgramAlone } from './program.ts';
import { ELECTING_RAFT } from './pure-template.ts';
import { runInFolder } from './command-in-folder.ts';
import { foundSeed } from './found-seed.ts';
import { temporaryFolder } from './temporary-folder.ts';
import { leading } from './tier.ts';

const NAMES = [`é 共(a) 100%41#?'"[x]`, 'réplica', 'raft (old)', 'a:b&c;$d', '%zz #1'];

const read = (file: string): string => readFileSync(file, 'utf8');

/** Each has a bug that shows at the line with `mark`. */
const KINDS = {
  class: {
    raft: read('examples/class/raft.ts').replace(/^.*saveVote\(this.term, from\).*$/m, ''),
    mark: 'this.votedFor = from;',
    files: (specifier: string) => ({
      'adapter.ts': read('examples/class/adapter.ts').replace("'./raft.ts'", specifier),
      'peer.ts': read('cli/templates/class/peer.ts'),
    }),
  },
  pure: {
    raft: read(ELECTING_RAFT),
    mark: 'const saved = voteGranted',
    files: (specifier: string) => ({ 'peer.ts': `export { raft } from ${specifier};` }),
  },
};

const cases = leading(NAMES, 1, 1).flatMap((name) =>
  (['class', 'pure'] as const).map((kind) => [kind, name] as const),
);

describe.each(cases)('a %s peer in %s', (kind, name) => {
  const { raft, mark, files } = KINDS[kind];
  const cwd = join(realpathSync(temporaryFolder()), name);
  const [file, peer] = [`${name}/${name}.ts`, `${name}/peer.ts`];
  const line = raft.split('\n').findIndex((text) => text.includes(mark)) + 1;
  mkdirSync(join(cwd, name), { recursive: true });
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(PACKAGE, join(cwd, 'node_modules/raft-sim'));
  const texts = { ...files(JSON.stringify(`./${name}.ts`)), [`${name}.ts`]: raft };
  for (const [each, text] of Object.entries(texts)) writeFileSync(join(cwd, name, each), text);
  writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }');
  const run = (...args: string[]) => runProgramAlone([...args, '--peer', peer], { cwd });
  let seed;
  beforeAll(async () => {
    const options = ['--peer', peer, '--failures', temporaryFolder(), '--no-shrink', '--jobs', '1'];
    seed = await foundSeed(`${kind}: a violation of safety`, 100, async (low) => {
      const { out } = await runInFolder(['fuzz', '--seeds', `${low}..${low}`, ...options], { cwd });
      return /VIOLATION of (?!Liveness)/.test(out);
    });
  });
  const fuzz = (...reporters: string[]) =>
    run(
      'fuzz',
      '--seeds',
      `${seed}..${seed}`,
      '--jobs',
      '1',
      ...reporters.flatMap((each) => ['--reporter', each]),
    );
  const shrunk = (): string => `failures/.shrunk/${readdirSync(join(cwd, 'failures/.shrunk'))[0]}`;

  test('the counterexample and the reporters name its line', async () => {
    const { out } = await fuzz('console', 'lcov=lcov', 'json=json', 'junit=junit');
    expect(out).toContain(`${name}.ts:${line}`);
    expect(read(join(cwd, 'lcov')).split('\n')).toEqual(
      expect.arrayContaining([`SF:${file}`, `DA:${line},1`]),
    );
    expect(read(join(cwd, 'json'))).toContain(JSON.stringify(`${name}.ts:${line}`).slice(1, -1));
    expect(read(join(cwd, 'junit'))).toContain(`${name.replaceAll('&', '&amp;')}.ts:${line}`);
    const options = /Replay .* (replay .*)/.exec(out)![1]!;
    const script = `"$0" "$1" ${options}; echo "exit $?"`;
    const replayed = execFileSync('sh', ['-c', script, process.execPath, MAIN], { cwd });
    expect(String(replayed)).toMatch(/exit 1\n$/);
  });

  test('an editor stops at a breakpoint in it', async () => {
    const editor = new Editor([MAIN]);
    try {
      await editor.open({ run: shrunk(), peer, cwd, at: 0 });
      const source = { path: join(cwd, file) };
      await editor.setBreakpointsRequest({ source, breakpoints: [{ line }] });
      await editor.go('continue');
      expect((await editor.frames())[0]).toMatchObject({ source, line });
    } finally {
      await editor.close();
    }
  });

  test('the explorer shows its lines', async () => {
    await run('explore', shrunk(), '-o', 'page');
    const { sources } = await decodeRun(/id="run">([^<]*)/.exec(read(join(cwd, 'page')))![1]!);
    expect(sources).toContainEqual(expect.objectContaining({ file, line }));
  });

  test('a saved test imports it', async () => {
    await runInFolder(['save', shrunk(), '--as', 'saved', '--peer', peer], { cwd });
    const text = read(join(cwd, 'scenarios/regressions/saved.test.ts'));
    const [, literal] = /as tested \} from '(.*)';/.exec(text)!;
    const url = new URL(literal!.replaceAll('\\', ''), 'file:///scenarios/regressions/');
    expect(decodeURIComponent(url.pathname)).toBe(resolve('/', peer));
  });

  test('an exception names its line', async () => {
    writeFileSync(join(cwd, file), raft.replace(mark, `if (1) throw new Error('bug'); ${mark}`));
    const { out } = await fuzz('console', 'github');
    expect(out).toContain(`at ${file}:${line}`);
    expect(/^::error .*/m.exec(out)![0]).toContain(`at ${file.replaceAll('%', '%25')}:${line}:`);
  });
});
