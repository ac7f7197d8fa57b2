/** The stages of a report share their runs, and keep their checks. */
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { BUGS, edited } from '../../bench/template-bugs.ts';
import { ended, runProgramAlone, startProgram } from '../../test/program.ts';
import { loadExport } from '../../test/edited-peers.ts';
import { firstAlarm } from '../../test/first-alarm.ts';
import { WITHOUT_EXPRESS } from '../../test/http/programs.ts';
import { foundBy, foundSeed } from '../../test/found-seed.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { runInFolder } from '../../test/command-in-folder.ts';
import { leading } from '../../test/tier.ts';

const STALL = 'pure/liveness/no-backoff';
const stalling = loadExport(
  ['cli/templates/pure/raft.ts', 'cli/templates/pure/peer.ts'],
  'raft',
  BUGS.find(({ name }) => name === STALL).edits,
);

/** The tests below count the runs by the first starts of n1, so its disk must not be replaced. */
const SEED = foundSeed('a stall', 100, (seed) => {
  let starts = 0;
  const init = (config, disk, incarnation) => {
    if (config.id === 1 && !incarnation) starts++;
    return stalling.init(config, disk, incarnation);
  };
  const isStall = firstAlarm({ ...stalling, init }, 1, seed)?.what.startsWith('Liveness') === true;
  return isStall && starts === 1;
});

/** Only a run that lasts until its horizon has this many steps. */
const LONG = { pure: 1_000, class: 2_500 };

/** Plants a bug. The peer runs `code` before each step, and notes its loads and its long runs. */
async function project(name, code = '', head = '') {
  const { template, edits } = BUGS.find((bug) => bug.name === name);
  const cwd = temporaryFolder();
  if (template === 'class') cpSync('examples/class', cwd, { recursive: true });
  cpSync(`cli/templates/${template}`, cwd, { recursive: true });
  edit(join(cwd, 'raft.ts'), edits);
  return observed(cwd, LONG[template], `import { raft } from './peer.ts';\n${head}`, code);
}

function edit(file, edits) {
  writeFileSync(file, edited(readFileSync(file, 'utf8'), edits));
}

function observed(cwd, long, head, code = '') {
  const read = (file) => readFileSync(join(cwd, file), 'utf8');
  const run = (line) => runProgramAlone(line.split(' '), { cwd });
  const config = `import { appendFileSync, existsSync } from 'node:fs';
${head}
appendFileSync('pids', process.pid + ' ');
const { exit } = process;
let [runs, steps] = [0, 0];
const peer = {
  ...raft,
  init(config, disk, incarnation) {
    if (config.id === 1 && !incarnation) [runs, steps] = [runs + 1, 0];
    return raft.init(config, disk, incarnation);
  },
  step(config, state, input) {
    if (++steps === ${long}) appendFileSync('long', '.');
    ${code}
    return raft.step(config, state, input);
  },
};
export default { peer };`;
  writeFileSync(join(cwd, 'raft-sim.config.ts'), config);
  return { cwd, read, run, processes: () => new Set(read('pids').trim().split(' ')).size };
}

test('a stall takes three whole runs and one process, and has the files of --verbose', async () => {
  const { cwd, read, run, processes } = await project(STALL);
  const { code, out } = await run(`fuzz --seeds ${SEED}.. --time 5m --jobs 2`);
  expect([code, read('long').length, processes()]).toEqual([1, 3, 1]);
  expect(out).toMatch(/trackFollower raft\.ts:\d+/);
  const [name] = readdirSync(join(cwd, 'failures/.shrunk'));
  const verbose = await run(`fuzz --seeds ${SEED} --verbose --failures other`);
  expect(verbose.out).toMatch(/^ {2}Events .*\n {4}\S/m);
  for (const file of [name, `.shrunk/${name}`])
    expect(read(`failures/${file}`)).toBe(read(`other/${file}`));
});

/** Runs a recorded seed that fails, and the seeds after it. It does not shrink, which takes a hosted peer long. */
function fromFirstFailure(name, { cwd }, ...options) {
  return foundBy(name, 100, async function from(first, last) {
    for (const file of ['long', 'failures'])
      rmSync(join(cwd, file), { recursive: true, force: true });
    const args = ['fuzz', '--seeds', `${first}..100`, '--jobs', '1', '--no-shrink', ...options];
    const outcome = await runInFolder(args, { cwd });
    const seed = Number(/in seed \S+:(\d+)/.exec(outcome.out)?.[1]);
    if (seed === first) return { ...outcome, seed };
    return seed <= last ? from(seed, last) : null;
  });
}

test.each(leading(['no-backoff', 'refused-snapshot', 'hung-caller'], 0, 1))(
  'the report of the stall %s of a class takes three whole runs',
  async (name) => {
    const { read, ...planted } = await project(`class/liveness/${name}`);
    const { code, out } = await fromFirstFailure(name, planted);
    expect([code, read('long').length]).toEqual([1, 3]);
    expect(out).toMatch(/raft\.ts:\d+/);
  },
);

test('the report of the stall of an HTTP program takes six whole runs, and no later seed', async () => {
  const cwd = temporaryFolder();
  cpSync('examples/express', cwd, { recursive: true });
  symlinkSync(resolve('node_modules'), join(cwd, 'node_modules'));
  const lag = 'prevIndex = Math.max(matchIndex.get(peer), commitIndex)';
  edit(join(cwd, 'server.js'), [WITHOUT_EXPRESS, ['prevIndex = matchIndex.get(peer)', lag]]);
  const { read, ...planted } = observed(cwd, LONG.class, "import raft from './peer.ts';");
  const { code, out } = await fromFirstFailure('a program', planted, '--servers', '3');
  // Three of them tell whether the stall needs a power loss or a silent server.
  expect([code, read('long').length]).toEqual([1, 6]);
  expect(out).toMatch(/replicate server\.js:\d+.* 1 run violated/s);
});

test('shards that stop at their first failure still merge', async () => {
  const { run } = await project('pure/safety/vote-twice');
  for (const shard of ['1/2', '2/2'])
    await run(`fuzz --seeds 1..40 --shard ${shard} --max-failures 1 --jobs 2 --no-shrink`);
  const { code, out } = await run('merge results --no-shrink');
  expect([code, out]).toEqual([1, expect.stringMatching(/Vote Once.* \d+ runs/s)]);
});

test('a peer that imports a package is traced in a child', async () => {
  const { cwd, run, processes } = await project('pure/safety/vote-twice', '', "import 'empty';");
  mkdirSync(join(cwd, 'node_modules/empty'), { recursive: true });
  writeFileSync(join(cwd, 'node_modules/empty/index.js'), '');
  expect((await run('fuzz --jobs 1')).out).toMatch(/vote raft\.ts:\d+/);
  expect(processes()).toBe(2);
});

test.each([
  ['mutation', 'if (steps === 1_000) state.term += 0;', /changed\s+the\s+field\s+'term'/],
  [
    'leak between runs',
    'if (runs > 1 && steps === 1_000) return { state, effects: [{ type: "setTimer", timer: "election", minUs: 1, maxUs: 1 }] };',
    /E_NONDETERMINISM/,
  ],
])('a %s is found in a first seed that stalls', async (_, code, expected) => {
  const { run } = await project(STALL, code);
  const { out, err } = await run(`fuzz --seeds ${SEED} --no-shrink`);
  expect(out + err).toMatch(expected);
});

test('a stall stays shrunk when its worker is lost', async () => {
  const { run } = await project(STALL, 'if (runs === 80) exit(0);');
  const { code, out } = await run(`fuzz --seeds ${SEED}`);
  expect([code, out]).toEqual([1, expect.stringContaining('shrinking ended early')]);
  expect(Number(/^Shrunk from .* to (\d+) steps/m.exec(out)[1])).toBeLessThan(100);
});

test('an interrupted stall gets its file and its history without another whole run', async () => {
  const hang = `if (steps === ${2 * LONG.pure} && runs > 1 && existsSync('slow')) for (;;);`;
  const { cwd, run } = await project(STALL, hang);
  writeFileSync(join(cwd, 'slow'), '');
  const child = startProgram(['fuzz', '--seeds', `${SEED}`], { cwd });
  const outcome = ended(child);
  child.stdout.on('data', (text) => text.includes('VIOLATION of') && child.kill('SIGINT'));
  const { code, out } = await outcome;
  expect([code, out]).toEqual([130, expect.stringMatching(/^History .*trackFollower raft\.ts/ms)]);
  expect(out).not.toMatch(/In the end|Repeats|Awaited|\n\n\n/);
  rmSync(join(cwd, 'slow'));
  const [, file] = /^ +File +(\S+)/m.exec(out);
  expect([existsSync(join(cwd, file)), (await run(`replay ${file}`)).code]).toEqual([true, 1]);
});

test('a peer that defines a global is traced in a child', async () => {
  const [head, code] = [
    'const own = (globalThis.shared = {});',
    "if (shared !== own) throw new Error('replaced');",
  ];
  const { run, processes } = await project('pure/safety/vote-twice', code, head);
  expect((await run('fuzz --jobs 1')).out).toMatch(/vote raft\.ts:\d+.*^Shrunk/ms);
  expect(processes()).toBe(2);
});
