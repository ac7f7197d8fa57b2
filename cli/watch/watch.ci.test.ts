/** `fuzz --watch` as a real process, with its output in a pipe and in a terminal. */
import { spawn } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from '@jest/globals';
import { describeWithGo, GO_ENVIRONMENT } from '../../lab/go/testing/go.ts';
import { writeSolution } from '../../lab/go/testing/solution.ts';
import { processTree, statusOf } from '../../test/process-tree.ts';
import { MAIN, runProgramAlone, startProgram, type ProgramOptions } from '../../test/program.ts';
import { eventually, FAULTY, FEW_SEEDS, Project, REPAIRED, Watching } from './testing.ts';
import { sized } from '../../test/tier.ts';

const PEER = [...FEW_SEEDS, '--peer', 'raft.ts', '--no-shrink'];
const REPORT = ['--reporter', 'json=report.json'];
const [PASS, FAIL] = [' PASS  Waiting', ' FAIL  Waiting'];
const describeOnLinux = process.platform === 'linux' ? describe : describe.skip;

let watch: Watching;

function start(options: ProgramOptions, args: readonly string[]): void {
  watch = new Watching(startProgram([...args, '--watch'], options));
}

function save(project: Project, name: string, text: string): Promise<string> {
  project.write(name, text);
  return watch.read();
}

function hashIn(project: Project): string {
  return (JSON.parse(project.read('report.json')) as { hash: string }).hash;
}

/** Ends the watch, and compares its last round with a cold command. */
async function expectColdHash(project: Project, args: readonly string[]): Promise<void> {
  watch.child.kill();
  await watch.closed;
  const watched = hashIn(project);
  project.write('report.json', '');
  await runProgramAlone(args, project);
  expect(watched).toBe(hashIn(project));
}

afterEach(async () => {
  watch.child.kill();
  await watch.closed;
});

test('an edit reaches the next round by each of seven routes', async () => {
  const aliasOf = (path: string): string =>
    JSON.stringify({ compilerOptions: { paths: { alias: [path] } } });
  const project = new Project({
    'raft.ts': REPAIRED,
    'raft-sim.config.ts': `import { readFileSync } from 'node:fs';
      import { createRequire } from 'node:module';
      import aliased from 'alias';
      import linked from 'linked';
      import imported from './imported.ts';
      import { raft } from './raft.ts';
      const required = createRequire(import.meta.url)('./required.cjs');
      const values = [0, imported, linked, required, JSON.parse(readFileSync('data.json', 'utf8')), aliased];
      const step = () => { throw new Error('values ' + values.join('')); };
      export default { peer: values.some(Boolean) ? { ...raft, step } : raft };`,
    ...Object.fromEntries(
      [0, 1, 2].map((value) => [`alias-${value}.ts`, `export default ${value};`]),
    ),
    'imported.ts': 'export default 0;',
    'required.cjs': 'module.exports = 0;',
    'data.json': '0',
    'settings/base.json': aliasOf('../alias-0.ts'),
    'tsconfig.json': '{ "extends": "./settings/base.json" }',
  });
  const linked = new Project({ 'index.js': 'export default 0;' });
  mkdirSync(join(project.cwd, 'node_modules'));
  symlinkSync(linked.cwd, join(project.cwd, 'node_modules/linked'));
  start(project, [...FEW_SEEDS, ...REPORT]);
  expect(await watch.read()).toContain(PASS);
  for (const [owner, name, values] of [
    [project, 'raft-sim.config.ts', '100000'],
    [project, 'imported.ts', '110000'],
    [linked, 'index.js', '111000'],
    [project, 'required.cjs', '111100'],
    [project, 'data.json', '111110'],
    [project, 'settings/base.json', '111111'],
    [project, 'tsconfig.json', '111112'],
  ] as const) {
    const text =
      name === 'tsconfig.json' ? aliasOf('./alias-2.ts') : owner.read(name).replace('0', '1');
    expect(await save(owner, name, text)).toContain(FAIL);
    expect(project.read('report.json')).toContain(`values ${values}`);
  }
});

test('a prepared round gives a class the hash of a cold command', async () => {
  const text = readFileSync('examples/class/raft.ts', 'utf8');
  const project = new Project({
    'raft.ts': text.replace('(this.votedFor ?? from) !== from', 'this.isMissing()'),
    'adapter.ts': readFileSync('examples/class/adapter.ts', 'utf8'),
    'peer.ts': readFileSync('cli/templates/class/peer.ts', 'utf8'),
  });
  const args = [...FEW_SEEDS, '--peer', 'peer.ts', ...REPORT];
  start(project, args);
  expect(await watch.read()).toContain(FAIL);
  expect(await save(project, 'raft.ts', text)).toContain(PASS);
  await expectColdHash(project, args);
});

test('survives a syntax error, a missing import, an exit and a hang', async () => {
  const project = new Project({ 'raft.ts': '(' });
  // The temporary files of a round must not count as saves.
  start({ cwd: project.cwd, env: { ...project.env, TMPDIR: project.cwd } }, PEER);
  expect(await watch.read()).toContain('E_SYNTAX');
  expect(await save(project, 'raft.ts', `import './new/module.ts';\n${REPAIRED}`)).toContain(
    'E_SYNTAX',
  );
  expect(await save(project, 'new/module.ts', 'process.reallyExit(0);')).toContain('exit code 5');
  project.write('new/module.ts', "console.error('hanging'); for (;;);");
  await watch.read('hanging');
  const out = await save(project, 'new/module.ts', '');
  expect(out).toContain(PASS);
  expect(out).not.toContain('\u{1b}');
});

test('a save removes the file that the round was writing', async () => {
  const reporter = `{ onEnd() {
    writeFileSync('failures/.half.json.' + process.pid + '.tmp', '{');
    console.error('writing');
    for (;;);
  } }`;
  const config = `import { writeFileSync } from 'node:fs';\nexport default { reporters: [${reporter}] };`;
  const project = new Project({ 'raft.ts': FAULTY, 'raft-sim.config.ts': config });
  start(project, PEER);
  await watch.read('writing');
  await save(project, 'raft.ts', '(');
  expect(readdirSync(join(project.cwd, 'failures'))).toEqual([
    expect.stringMatching(/^vote-once-\w+\.json$/),
  ]);
});

test('a wrong command line ends the watch', async () => {
  start(new Project({}), ['fuzz', '--shard', '1/2']);
  expect(await watch.closed).toBe(2);
});

test('a usage error that a save can correct does not end the watch', async () => {
  const project = new Project({ 'raft-sim.config.ts': 'export default { invariants: [{}] };' });
  start(project, ['fuzz', '--seeds', '1', '--jobs', '1']);
  expect(await watch.read()).toContain('E_USAGE');
  // This configuration loads, so its error comes at the same point as that of a command line.
  const misspelt = "export default { scenario: 'chaoss' };";
  expect(await save(project, 'raft-sim.config.ts', misspelt)).toContain('chaoss');
});

describeOnLinux('its processes', () => {
  test.each(['SIGINT', 'SIGKILL'] as const)(
    'nothing outlives %s, although the round hangs',
    async (signal) => {
      const text = `import { spawn } from 'node:child_process';
    spawn('sleep', ['600']); console.error('hanging'); for (;;);`;
      const project = new Project({ 'raft.ts': text });
      start(project, [...PEER, '--patience', '0s']);
      await watch.read('hanging');
      const tree = processTree(watch.child.pid!);
      expect(tree.length).toBeGreaterThanOrEqual(4);
      watch.child.kill(signal);
      expect(await watch.closed).toBe(signal === 'SIGINT' ? 130 : null);
      await eventually(() => tree.every(({ pid }) => statusOf(pid)?.isRunning !== true));
      expect(readdirSync(project.env.TMPDIR)).toEqual([]);
    },
  );

  test('saves add no memory and no process', async () => {
    const project = new Project({ 'raft.ts': REPAIRED });
    start(project, PEER);
    await watch.read();
    const pid = watch.child.pid!;
    const before = statusOf(pid)!.residentMb;
    for (let saves = 0; saves < sized(4); saves++)
      await save(project, 'raft.ts', `${REPAIRED}// ${saves}`);
    expect(statusOf(pid)!.residentMb).toBeLessThan(1.2 * before);
    expect(processTree(pid).filter(({ parent }) => parent === pid).length).toBeLessThanOrEqual(1);
  });
});

test.each([
  ['q', 1],
  ['\u{3}', 130],
])('in a terminal, keys start rounds and %j quits', async (key, code) => {
  const project = new Project({ 'raft.ts': FAULTY });
  const terminal =
    'import os, pty, sys; sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])))';
  const env = { ...project.env, PATH: process.env['PATH'], TERM: 'xterm' };
  watch = new Watching(
    spawn('python3', ['-c', terminal, process.execPath, MAIN, ...PEER, '--watch'], {
      cwd: project.cwd,
      env,
    }),
  );
  const press = (pressed: string, awaited?: string): Promise<string> => {
    watch.child.stdin!.write(pressed);
    return watch.read(awaited);
  };
  await watch.read('WATCH');
  await press('h', 'Watch usage');
  if (key === 'q') {
    await watch.read();
    const again = await press('\r');
    expect(again).toContain('\u{1b}[2J');
    expect(again).toContain('still fails');
    expect(await press('a')).not.toContain('still fails');
  }
  watch.child.stdin!.write(key);
  expect(await watch.closed).toBe(code);
});

test('watches the source of a program', async () => {
  const project = new Project({});
  const program = readFileSync('examples/python/raft.py', 'utf8');
  project.write('raft.py', program);
  project.write('raft.ts', readFileSync('cli/templates/process/raft.ts', 'utf8'));
  start(project, [...PEER, '--seeds', '1']);
  expect(await watch.read()).toContain(PASS);
  expect(await save(project, 'raft.py', `raise Exception('edited')\n${program}`)).toContain(
    'edited',
  );
});

describeWithGo('in Go', () => {
  test('a save builds the solution again', async () => {
    const project = new Project({});
    const peer = writeSolution(project.cwd);
    const text = project.read('raft/raft.go');
    project.write('raft/raft.go', `${text}(`);
    start({ cwd: project.cwd, env: { ...project.env, ...GO_ENVIRONMENT } }, [
      'fuzz',
      '--peer',
      peer,
      '--seeds',
      '1',
    ]);
    expect(await watch.read()).toContain('raft.go:');
    expect(await save(project, 'raft/raft.go', text)).toContain(PASS);
  });
});
