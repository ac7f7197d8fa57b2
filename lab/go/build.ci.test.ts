/** The layouts that `go build` accepts, and what can go wrong around a build. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { expect, jest, test } from '@jest/globals';
import { cacheDirectory } from '../../host/toolchain/cache.ts';
import { findGo } from '../../host/toolchain/go.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { buildGo } from './build.ts';
import { describeWithGo, useEmptyCache } from './testing/go.ts';
import { writeSolution } from './testing/solution.ts';

useEmptyCache();

function solutionWith(files: Record<string, string>): string {
  const directory = writeSolution(temporaryFolder());
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  return directory;
}

describeWithGo('building a solution', () => {
  test('ignored, embedded, vendored and per-system files build, and a damaged module is rebuilt', () => {
    const directory = solutionWith({
      '../go.mod': 'module 6.5840\n\ngo 1.22\n\nrequire example.com/words v1.0.0\n',
      '../vendor/modules.txt': '# example.com/words v1.0.0\n## explicit\nexample.com/words\n',
      '../vendor/example.com/words/words.go': 'package words\n\nconst Hello = "from the vendor"\n',
      'generate.go': '//go:build ignore\n\npackage main\n\nfunc main() {}\n',
      'motto.txt': 'an embedded motto',
      'motto.go':
        'package raft\n\nimport _ "embed"\nimport "example.com/words"\n\n//go:embed motto.txt\nvar motto string\n\nfunc init() { println(motto, words.Hello, system) }\n',
      'system_windows.go': 'package raft\n\nconst system = "not this one"\n',
      'system_unix.go': '//go:build unix\n\npackage raft\n\nconst system = "this system"\n',
    });
    const { module, code } = buildGo(directory);
    const content = readFileSync(module, 'latin1');
    for (const text of ['an embedded motto', 'from the vendor', 'this system'])
      expect(content.includes(text)).toBe(true);
    expect(() => buildGo(directory, join(directory, 'generate.go'))).toThrow('would not be tested');
    truncateSync(module, 100);
    expect(buildGo(directory).code).toBe(code);
    expect(readFileSync(module).length).toBe(content.length);
  });

  test('tags of GOFLAGS apply, and a file that is left out is named', () => {
    const directory = solutionWith({
      'tagged.go': '//go:build extra\n\npackage raft\n\nfunc init() { println("with the tag") }\n',
      'only_linux.go': 'package raft\n',
      'only_darwin.go': 'package raft\n',
    });
    const write = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
    const env = jest.replaceProperty(process, 'env', { ...process.env, GOFLAGS: '-tags=extra' });
    try {
      expect(readFileSync(buildGo(directory).module).includes('with the tag')).toBe(true);
      expect(write.mock.calls.join()).toMatch(/warning: not tested.*only_(linux|darwin)\.go/);
    } finally {
      env.restore();
      write.mockRestore();
    }
  });

  test('a module of go.work is built from its directory', () => {
    const directory = solutionWith({
      '../go.mod': 'module 6.5840\n\ngo 1.22\n',
      '../go.work': 'go 1.22\n\nuse (\n\t.\n\t./libs/log\n)\n',
      '../libs/log/go.mod': 'module example.com/dlog\n\ngo 1.22\n',
      '../libs/log/dlog.go': 'package dlog\n\nconst Hello = "from the workspace"\n',
      'log.go':
        'package raft\n\nimport "example.com/dlog"\n\nfunc init() { println(dlog.Hello) }\n',
    });
    expect(readFileSync(buildGo(directory).module).includes('from the workspace')).toBe(true);
  });

  test('a Go in the module cache is used through a link, because Go refuses to patch it there', () => {
    const context = { source: 'test', directory: temporaryFolder(), env: {} };
    const [root, GOMODCACHE] = [realpathSync(findGo(context).root), temporaryFolder()];
    const GOROOT = join(GOMODCACHE, 'go');
    symlinkSync(root, GOROOT);
    const found = findGo({ ...context, env: { GOMODCACHE, GOROOT, GOTOOLCHAIN: 'local' } });
    expect(found.root).not.toContain(GOMODCACHE);
    expect([realpathSync(found.root), found.env['GOROOT']]).toEqual([root, found.root]);
  });

  test('a release that GOTOOLCHAIN names is never replaced by another', () => {
    const env = { GOTOOLCHAIN: 'go1.99.0', GOPROXY: 'off' };
    const context = { source: 'test', directory: temporaryFolder(), env };
    expect(() => findGo(context)).toThrow('go1.99.0');
  });

  test('a module that needs a later Go says so', () => {
    const directory = solutionWith({ '../go.mod': 'module 6.5840\n\ngo 1.99\n' });
    expect(() => buildGo(directory)).toThrow('go.mod requires Go 1.99, but the selected go is 1.');
  });

  test('a process that is killed during a build leaves no compiler and no directory', async () => {
    const directory = solutionWith({
      'new.go': `package raft\n\nconst unique = ${Date.now()}\n`,
    });
    const script = `import('./lab/go/build.ts').then((m) => m.buildGo(${JSON.stringify(directory)}))`;
    const child = spawn(process.execPath, ['--import', 'tsx', '-e', script], {
      env: process.env,
    });
    const builds = () =>
      existsSync(cacheDirectory())
        ? readdirSync(cacheDirectory()).filter((name) => name.startsWith('build-'))
        : [];
    const hasStarted = (name) =>
      readdirSync(join(cacheDirectory(), name)).some((each) => each.startsWith('go-build'));
    while (!builds().some(hasStarted)) await setTimeout(10);
    child.kill('SIGTERM');
    expect(await once(child, 'exit')).toEqual([null, 'SIGTERM']);
    for (let i = 0; i < 1_000 && builds().length > 0; i++) await setTimeout(20);
    expect(builds()).toEqual([]);
  });
});
