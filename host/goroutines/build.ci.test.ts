// @isolated: it mocks modules.
/** What a build gives the compiler in each round of porting. Go lists the packages, and the compiler's answers are scripted. */
import { realpathSync } from 'node:fs';
import { join, relative } from 'node:path';
import { beforeAll, describe, expect, jest, test } from '@jest/globals';
import { describeWithGo } from '../../lab/go/testing/go.ts';
import { errorOf } from '../../test/error-of.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { writeFiles } from '../../test/write-files.ts';
import type { Compilation } from '../toolchain/compile.ts';
import { findWorkspace, listPackages } from '../toolchain/packages.ts';
import { WASM } from './compilation.ts';
import { Ports } from './ports.ts';

const compile = jest.fn();
jest.mock('../toolchain/compile.ts', () => ({
  ...jest.requireActual('../toolchain/compile.ts'),
  compile,
  compilationKey: () => 'never-stored',
  announceBuild() {},
}));
jest.mock('./compilation.ts', () => ({
  ...jest.requireActual('./compilation.ts'),
  storeGuest: () => 'stored',
}));

const LOCK =
  'import "syscall"\nfunc Lock() { syscall.Flock(0, 0) }\nfunc Size() int { return 1 }\n';
const root = writeFiles(realpathSync(temporaryFolder()), {
  'app/go.mod': `module a.test/app\ngo 1.18\n${['raft', 'deps'].map((name) => `require a.test/${name} v0.0.0\nreplace a.test/${name} => ../${name}\n`).join('')}`,
  'app/_glue.go': 'package app\nimport "raftsim/sim"\nfunc init() { sim.RegisterApplication() }\n',
  'app/app.go':
    'package app\nimport (_ "a.test/app/store"; _ "a.test/deps/log"; _ "a.test/deps/mmap")\n',
  'app/store/store.go': `package store; import _ "a.test/deps/db"\n${LOCK}`,
  'app/store/store_js.go': 'package store\n',
  'raft/go.mod': 'module a.test/raft\ngo 1.18\n',
  'raft/raft.go': `package raft\n${LOCK}`,
  'deps/go.mod': 'module a.test/deps\ngo 1.17\n',
  'deps/db/db.go': `package db\n${LOCK}var limit syscall.Flock_t\n`,
  'deps/db/db_js.go': 'package db\nimport (_ "os"; _ "syscall/js")\n',
  'deps/log/log.go':
    'package log\nimport "a.test/deps/tty"\nfunc Colours() bool { return tty.Is }\n',
  'deps/tty/tty.go': 'package tty\n',
  'deps/tty/wasm.go': '//go:build js\n// +build js\n\npackage tty\nconst Is = false\n',
  'deps/mmap/mmap_linux.go':
    '//go:build linux\n\npackage mmap\nimport ("os"; "a.test/deps/unix"; "a.test/deps/tty")\n//go:noinline\nfunc Map(*os.File) { unix.Map(tty.Is) }\n',
  'deps/unix/unix.go': 'package unix\n',
});
const CONTEXT = {
  source: 'test',
  directory: join(root, 'app'),
  env: { ...WASM, GO111MODULE: 'on', GOFLAGS: '-mod=mod', GOPROXY: 'off' },
};
const [UNDEFINED, UNUSED] = ['undefined: syscall.Flock', '"syscall" imported and not used'];

/** Shortens the bodies of stubs, and leaves out their import. */
const brief = (text: string): string =>
  text.replaceAll(/defer _raftsimStub.*"\)/g, 'PANIC').replace(/; import _raftsimStub "\S+"/, '');

describeWithGo('porting', () => {
  let workspace, listed;
  beforeAll(() => {
    workspace = findWorkspace(CONTEXT);
    listed = listPackages(workspace, ['-deps', '.', 'a.test/raft']);
  });
  const named = (name: string) =>
    listed.find(
      ({ ImportPath }) => ImportPath.endsWith(`/${name}`) && ImportPath.startsWith('a.test'),
    );
  const newPorts = () => new Ports(workspace, '-tags=', listed, 'raftsim/sim');
  const changedFiles = (ports: Ports) =>
    Object.fromEntries(
      ports.changed
        .flatMap((each) => ports.sourcesOf(each))
        .map(([name, text]) => [name, brief(text)]),
    );

  test.each([
    ['store', 'a.test/app/store'],
    ['raft', 'a.test/raft'],
    ['tty', 'a.test/deps/tty, which a.test/deps/log imports, which a.test/app imports,'],
  ])('describes the package %s by the way to it', (name, text) => {
    expect(newPorts().describe(named(name))).toBe(text);
  });

  test('first gives the package that lacks a name its files for GOOS=js', () => {
    const ports = newPorts();
    const errors = ['undefined: tty.Is', 'another error'].map((text) => ({
      file: 'log.go',
      line: 3,
      text,
    }));
    expect(ports.portDependency(named('log'), errors)).toBe(true);
    expect(changedFiles(ports)).toEqual({
      'tty_raftsim_port.go': 'package tty\n',
      'wasm_raftsim_port.go': '\n\n\npackage tty\nconst Is = false\n',
    });
    ports.portDependency(named('log'), errors);
    expect(changedFiles(ports)['log.go']).toContain('func Colours() bool { PANIC }');
  });

  test('leaves an imported package alone if no error names it', () => {
    const ports = newPorts();
    ports.portDependency(named('log'), [{ file: 'log.go', line: 3, text: UNDEFINED }]);
    expect(Object.keys(changedFiles(ports))).toEqual(['log.go']);
  });

  test('empties one function of a dependency, then all, and then removes declarations', () => {
    const ports = newPorts();
    const after = (file: string, line: number, text = UNDEFINED) =>
      ports.portDependency(named('db'), [{ file, line, text }]) && changedFiles(ports);
    const stub = 'db_raftsim_port.go';
    const start = 'package db\nimport "syscall"\nfunc Lock() { PANIC }\nfunc Size() int';
    expect(after('db.go', 3)).toEqual({
      'db.go': `${start} { return 1 }\nvar limit syscall.Flock_t\n`,
    });
    expect(after('db.go', 5)).toEqual({
      [stub]: `${start} { PANIC }\nvar limit syscall.Flock_t\n`,
    });
    expect(after(stub, 5)).toEqual({ [stub]: `${start} { PANIC }\n\n` });
    expect(after(stub, 2, '"syscall" imported as sys and not used')).toEqual({
      [stub]: `${start.replace('"syscall"', '_ "unsafe"')} { PANIC }\n\n`,
    });
    expect(after('other.go', 3)).toBe(false);
  });

  test('makes a stub from the files for Linux, without directives and unavailable imports', () => {
    const ports = newPorts();
    ports.portDependency(named('mmap'), []);
    expect(changedFiles(ports)).toEqual({
      'mmap_linux_raftsim_port.go':
        '\n\npackage mmap\nimport ("os"; _ "unsafe"; "a.test/deps/tty")\n\nfunc Map(*os.File) { PANIC }\n',
    });
    expect(ports.sourcesOf(named('mmap'))[0]![1]).toContain(
      'panic("a.test/deps/mmap, which a.test/app imports, does not compile',
    );
  });

  test("hides none of the application's own mistakes", () => {
    const ports = newPorts();
    const port = (line: number, text: string) =>
      ports.portApplication(named('store'), [{ file: 'store.go', line, text }]);
    expect([port(4, 'undefined: typo'), port(2, UNUSED), ports.changed]).toEqual([
      false,
      false,
      [],
    ]);
    expect([port(3, UNDEFINED), port(2, UNUSED)]).toEqual([true, true]);
    expect(changedFiles(ports)).toEqual({
      'store.go':
        'package store; import _ "a.test/deps/db"\nimport _ "unsafe"\nfunc Lock() { PANIC }\nfunc Size() int { return 1 }\n',
    });
  });

  describe('in a build', () => {
    let rounds: Compilation[];
    let buildAdapter;
    beforeAll(async () => {
      ({ buildAdapter } = await import('./build.ts'));
    });
    const textIn = (round: number, path: string) =>
      brief(rounds[round]!.tree!.get(`vendor/${path}`));

    /** Builds with a compiler that fails once with each of `answers`, and then succeeds. */
    function build(...answers: string[]) {
      rounds = [];
      compile.mockImplementation((compilation) => {
        const messages = answers[rounds.push(compilation) - 1];
        return messages === undefined ? { program: new Uint8Array() } : { messages };
      });
      return buildAdapter({
        ...CONTEXT,
        adapter: undefined,
        application: join(root, 'app/_glue.go'),
        library: 'a.test/raft',
        prepare: () => ({ edit: (text) => `${text}// edited` }),
      });
    }

    test('goes on until the application compiles', () => {
      const built = build(
        `vendor/a.test/deps/db/db.go:3:23: ${UNDEFINED}`,
        `vendor/a.test/app/store/store.go:3: ${UNDEFINED}`,
      );
      const paths = ['deps/db/db.go', 'app/store/store.go', 'raft/raft.go'];
      const having = (round: number, text: string) =>
        paths.filter((path) => textIn(round, `a.test/${path}`).includes(text));
      expect(rounds.map((_, at) => having(at, 'Flock('))).toEqual([
        paths,
        paths.slice(1),
        paths.slice(2),
      ]);
      expect(having(2, '// edited')).toEqual(['raft/raft.go']);
      expect(rounds[2]!.command.slice(-3)).toEqual(
        ['deps/mmap', 'deps/db', 'app/store'].map((path) => `-gcflags=a.test/${path}=-e`),
      );
      // Only the package with the glue gets a later language.
      for (const [path, language] of [
        ['app', '1.21'],
        ['app/store', '1.18'],
        ['deps/db', '1.17'],
      ])
        expect(textIn(2, 'modules.txt')).toContain(`go ${language}\na.test/${path}\n`);
      expect([...built.applicationFiles!].map((file) => relative(root, file))).toEqual([
        'app/store/store.go',
        'app/app.go',
        'app/_glue.go',
      ]);
      expect(built.files).toEqual({
        'a.test/raft@v0.0.0/raft.go': join(root, 'raft/raft.go'),
        'a.test/app/store@v0.0.0/store.go': join(root, 'app/store/store.go'),
        'a.test/app@v0.0.0/app.go': join(root, 'app/app.go'),
        'a.test/app@v0.0.0/raftsim_glue.go': join(root, 'app/_glue.go'),
      });
    });

    test.each([
      ['raft', 'raft.go', 'raft.go', `3:1: ${UNDEFINED}`],
      ['app/store', 'store.go', 'store.go', '4:1: undefined: typo'],
      ['app', 'raftsim_glue.go', '_glue.go', '3:1: undefined: typo'],
      [
        'deps/mmap',
        'mmap_linux_raftsim_port.go',
        'mmap_linux.go',
        '20:10: error in a.test/deps/mmap',
      ],
    ])("reports a lasting error in %s with the user's own file", (folder, staged, file, error) => {
      const message = `vendor/a.test/${folder}/${staged}:${error}`;
      expect(errorOf(() => build(message, message))).toMatchObject({
        code: 'E_SYNTAX',
        found: `${join(root, folder, file)}:${error}`,
        hint: expect.stringMatching(`^The package a.test/${folder}[ ,]`),
      });
      expect(textIn(1, 'a.test/app/store/store.go')).toBe(
        `package store; import _ "a.test/deps/db"\n${LOCK}`,
      );
    });
  });
});
