/** What campaigns of the built program say about the user's code. */
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import type { CampaignReport, CodeCoverage } from '../../../project/config/reporter.ts';
import { AT_MILESTONE, isJournalWithSeeds, runKilled } from '../../../test/kill.ts';
import { repairedTemplate } from '../../../test/pure-template.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { runInFolder } from '../../../test/command-in-folder.ts';
import { runProgramAlone } from '../../../test/program.ts';

function copyOf(folder: string): string {
  const cwd = temporaryFolder();
  cpSync(folder, cwd, { recursive: true });
  return cwd;
}

function replaceIn(file: string, edits: Readonly<Record<string, string>>): string[] {
  const text = Object.entries(edits).reduce(
    (all, [old, replacement]) => {
      expect(all).toContain(old);
      return all.replace(old, replacement);
    },
    readFileSync(file, 'utf8'),
  );
  writeFileSync(file, text);
  return text.split('\n');
}

const run = (cwd: string, command: string, env = {}) =>
  runInFolder(command.split(' '), { cwd, env });

async function codeOf(cwd: string, command: string, env = {}): Promise<CodeCoverage> {
  const { out } = await run(cwd, `${command} --reporter json`, env);
  return (JSON.parse(out) as CampaignReport).code!;
}

describe('a class', () => {
  const FUZZ = 'fuzz --peer peer.ts --jobs 1';

  test('with large constants passes, and the summary names the two bugs that never ran', async () => {
    const cwd = copyOf('examples/class');
    const lines = replaceIn(join(cwd, 'raft.ts'), {
      'SNAPSHOT_EVERY = 20;': 'SNAPSHOT_EVERY = 1e6;\nconst MAX_BATCH = 1e6;',
      'const entries = this.log.slice(prevLogIndex - snapshot.index);': `let entries = this.log.slice(prevLogIndex - snapshot.index);
    const count = entries.length;
    if (count > MAX_BATCH) {
      entries = entries.slice(0, MAX_BATCH);
    }`,
      'snapshot.index : prevLogIndex + entries.length': 'snapshot.index : prevLogIndex + count',
      'this.options.machine.restore(snapshot.data);': '',
      // Our substitute for this module must not count as the user's code.
      'export class Raft {':
        "import { EventEmitter } from 'node:events';\nexport class Raft {\n  events = new EventEmitter();",
    });
    const lineOf = (text: string): number => lines.findIndex((line) => line.includes(text)) + 1;
    const seeds = '--seeds 1..20';
    const { code, out } = await run(
      cwd,
      `${FUZZ} ${seeds} --verbose --reporter console --reporter lcov=lcov.info`,
    );
    expect(code).toBe(0);
    const [batch, restore] = [lineOf('count > MAX_BATCH'), lineOf('private restore(')];
    expect(out).toContain(`raft.ts:${batch} if (count > MAX_BATCH) { (1 line)`);
    expect(out).toContain(`raft.ts:${restore} restore() (2 lines)`);
    expect(out).toContain('Not tested Snapshot Truth');
    expect(out).not.toContain('Reached');

    const lcov = readFileSync(join(cwd, 'lcov.info'), 'utf8').split('\n');
    expect(lcov.filter((line) => line.startsWith('SF:'))).toEqual(['SF:raft.ts']);
    const records = [
      `FN:${restore},restore`,
      'FNDA:0,restore',
      `DA:${batch},1`,
      `DA:${batch + 1},0`,
    ];
    expect(lcov).toEqual(expect.arrayContaining(records));
    expect(lcov).toContain(`LF:${/% of (\d+) lines/.exec(out)![1]}`);
  });

  test('of the template runs every line', async () => {
    const code = await codeOf(copyOf('examples/class'), `${FUZZ} --seeds 1..200`);
    expect(code.lines).toBeGreaterThan(100);
    expect(code.linesRun).toBe(code.lines);
  });

  test('has no coverage in the results of an earlier version', async () => {
    const cwd = copyOf('test/compatibility/stored/cd654d90/projects/class');
    const { out, err } = await run(
      cwd,
      'merge results --verbose --reporter console --reporter lcov=lcov.info',
    );
    expect(out).toContain('Code       not measured: these runs did not record it');
    expect(err).toContain('the lcov report is empty');
  });
});

describe('a pure peer', () => {
  /** The template, with a table that is built as it loads and a branch for each size of cluster. */
  function project(): string {
    const cwd = repairedTemplate();
    const sizes = [1, 2, 3, 4, 5, 6, 7, 8].map(
      (n) => `if (config.peers.length === SIZES[${n}]) Math.abs(${n});`,
    );
    writeFileSync(
      join(cwd, 'sized.ts'),
      `import { existsSync } from 'node:fs';
import { raft } from './peer.ts';
const [delayMs, { wait }] = [existsSync('slow') ? 20 : 0, Atomics];
function table() {
  return Array.from({ length: 9 }, (_, at) => at);
}
const SIZES = table();
const counted = (config) => {
${sizes.join('\n')}
wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delayMs);
};
export default { ...raft, init: (...all) => (counted(all[0]), raft.init(...all)) };`,
    );
    return cwd;
  }
  // Each half of these seeds has a size of cluster that the other lacks.
  const FUZZ = 'fuzz --peer sized.ts --seeds 9..16';

  test('has the same coverage with any workers and shards, and next to that of V8', async () => {
    const cwd = project();
    const whole = await codeOf(cwd, `${FUZZ} --jobs 2`, { NODE_V8_COVERAGE: join(cwd, 'v8') });
    expect(readdirSync(join(cwd, 'v8'))).not.toEqual([]);
    expect(whole).toMatchObject({
      runs: 8,
      files: [{ file: 'peer.ts' }, { file: 'raft.ts' }, { file: 'sized.ts' }],
    });
    const names = whole.unreached.map(({ name }) => name);
    expect(names).toContain('describe');
    expect(names).not.toContain('table');
    for (const shard of [1, 2]) {
      const part = await codeOf(cwd, `${FUZZ} --jobs 1 --shard ${shard}/2`);
      expect(part.unreached.length).toBeGreaterThan(whole.unreached.length);
    }
    expect(await codeOf(cwd, 'merge results --peer sized.ts')).toEqual(whole);
  });

  test('has the same coverage after a resume', async () => {
    const cwd = project();
    const command = FUZZ.replace('9..16', '1..60 --jobs 1');
    // The journal holds no seed in the first two seconds.
    writeFileSync(join(cwd, 'slow'), '');
    const files = join(cwd, 'failures');
    const args = command.split(' ');
    // A killed process cannot remove its temporary files.
    const { TMPDIR } = process.env;
    process.env['TMPDIR'] = cwd;
    const ended = runKilled({
      args,
      cwd,
      kill: AT_MILESTONE,
      files,
      milestone: isJournalWithSeeds,
    });
    process.env['TMPDIR'] = TMPDIR;
    expect((await ended).signal).toBe('SIGKILL');
    rmSync(join(cwd, 'slow'));
    expect(await codeOf(cwd, 'fuzz --resume --peer sized.ts')).toEqual(await codeOf(cwd, command));
  });
});

test("a lab solution is measured in the lab's tests and by fuzz", async () => {
  const peer = `--peer ${resolve('lab/examples/complete/raft.ts')}#make --jobs 1`;
  for (const command of ['lab TestInitialElection2A --seeds 1..2', 'fuzz --seeds 1..1']) {
    // Only the built program takes this folder for a user's code.
    const words = `${command} ${peer} --reporter json`.split(' ');
    const { files, unreached, linesRun } = JSON.parse(
      (await runProgramAlone(words, { cwd: temporaryFolder() })).out,
    ).code;
    expect(files.map(({ file }) => basename(file))).toContain('leadership.ts');
    expect(linesRun).toBeGreaterThan(50);
    expect(unreached.length).toBeGreaterThan(0);
  }
});

test('an annotation names the suspect by its path from the root of the repository', async () => {
  const root = temporaryFolder();
  mkdirSync(join(root, '.git'));
  const cwd = join(root, 'sim');
  cpSync('cli/templates/pure', cwd, { recursive: true });
  const words = 'fuzz --jobs 1 --no-shrink --reporter console --reporter github';
  const { out } = await runProgramAlone(words.split(' '), { cwd });
  const [, line] = /^ +Cause .*?raft\.ts:(\d+)/ms.exec(out)!;
  expect(out).toContain(`\n::error file=sim/raft.ts,line=${line},title=`);
});

test('a peer in WebAssembly is not measured, although its adapter is TypeScript', async () => {
  const command = `fuzz --peer ${resolve('examples/wasm/peer.ts')} --verbose --seeds 1..1 --jobs 1`;
  expect((await run(temporaryFolder(), command)).out).toContain(
    'Code       not measured: the Raft is not',
  );
});
