/** Tests subprocesses as servers: a Raft in Python, and programs that misbehave in various ways. */
import { describe, expect, jest, test } from '@jest/globals';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { Peer } from '../contract/index.ts';
import { shrink } from '../search/shrink/shrink.ts';
import { strategyNamed } from '../search/strategies/index.ts';
import { runSchedule } from '../sim/run.ts';
import { CALM_CONFIG } from '../sim/schedule/config.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';
import { simulate } from '../sim/simulate.ts';
import { toDecisions } from '../sim/to-decisions.ts';
import { errorOf } from '../test/error-of.ts';
import { PACKAGE, runProgramAlone } from '../test/program.ts';
import { hasPython } from '../test/python.ts';
import { leading, sized } from '../test/tier.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';
import { startServer } from './lines/testing/one-server.ts';
import { releaseIdle } from './process/idle.ts';
import { setProgramPatience } from '../lib/node/program-waits.ts';
import { getSupervisor } from './process/supervisor.ts';
import { processPeer } from './process-peer.ts';
import { ciTest } from '../test/tiered-test.ts';

const SEEDS = sized(2);

function python(env: Readonly<Record<string, string>> = {}): Peer {
  const directory = new URL('../examples/python/', import.meta.url);
  return processPeer({
    command: ['python3', 'raft.py'],
    directory,
    startsOver: true,
    env,
    protocol: 2,
  });
}

function drawn(strategy: string, low: number): Schedule {
  const seed = { high: 0, low };
  return { scenario: 'program', seed, ...strategyNamed(strategy)!.draw(seed, 3 + (low % 3)) };
}

(hasPython ? describe : describe.skip)('a Raft in Python', () => {
  ciTest.each(['timed', 'portfolio'])(
    'commits and recovers without a violation: %s',
    (strategy) => {
      const peer = python();
      let committed = 0;
      for (let low = 1; low <= SEEDS; low++) {
        const result = runSchedule(peer, drawn(strategy, low));
        expect([low, result.violation?.message ?? null]).toEqual([low, null]);
        committed += result.committed;
      }
      expect(committed).toBeGreaterThan(SEEDS);
    },
  );

  ciTest('needs neither `requires` nor `persisted` if its writes block', () => {
    const directory = temporaryFolder();
    const source = readFileSync('examples/python/raft.py', 'utf8')
      .replace('self.do("send", dest=dest,', '$& requires=0,')
      .replace('self.in_flight[self.writes] = self.last', 'pass')
      .replace(
        /self\.do\("appendEntries".*/,
        '$&\n        if self.role == "leader": self.holds(self.id, self.last)',
      );
    writeFileSync(join(directory, 'raft.py'), source);
    const outcomes = (design: Peer['design']): unknown[] => {
      const peer = processPeer({
        command: ['python3', 'raft.py'],
        directory,
        startsOver: true,
        design,
      });
      const results = [runSchedule(peer, drawn('timed', 1))];
      return results.map(({ violation, committed }) => violation?.property ?? committed > 0);
    };
    expect(outcomes(['blocking-writes'])).toEqual([true]);
    // Otherwise the leader counts an entry that is not on its disk yet.
    expect(outcomes([])).toEqual(['Match Truth']);
  });

  ciTest('leads a single-server cluster', () => {
    const alone = { ...drawn('timed', 1), config: { ...CALM_CONFIG, peers: 1 }, faults: [] };
    expect(runSchedule(python(), alone).recovery).toBe('recovered');
  });

  ciTest('is deterministic, also as decisions and in other processes', () => {
    const peer = python();
    const schedule = drawn('uniform', 3);
    const { hash } = runSchedule(peer, schedule);
    expect(runSchedule(python(), schedule, { strict: true }).hash).toBe(hash);
    expect(runSchedule(peer, toDecisions(peer, schedule).schedule).hash).toBe(hash);
  });

  ciTest('can be rewound while another run needs its processes', () => {
    const peer = python();
    const simulation = simulate({ peer, ...drawn('timed', 1) });
    simulation.runTo(100);
    const checkpoint = simulation.save();
    simulation.runTo(300);
    const hash = simulation.hash.digest();
    runSchedule(peer, drawn('timed', 2));
    simulation.restore(checkpoint);
    simulation.runTo(300);
    expect(simulation.hash.digest()).toBe(hash);
  });

  ciTest('a double vote is found within a few events', () => {
    const peer = python({ MISTAKE: 'votes-twice' });
    const seeds = Array.from({ length: 200 }, (_, i) => i + 1);
    const failing = seeds.find((low) => runSchedule(peer, drawn('portfolio', low)).violation);
    const { best } = shrink(peer, drawn('portfolio', failing!), 200)!;
    expect(best.decisions.length).toBeLessThan(15);
    expect(runSchedule(peer, best.schedule).violation?.property).toBe('Election Safety');
  });
});

/** Answers each line with `answer`, a JavaScript function body that receives the line number. */
function program(answer: string, patienceS = 10): Peer {
  const code = `require('readline').createInterface({ input: process.stdin }).on('line',
    ((n) => () => { n++; ${answer} })(0))`;
  return processPeer({
    command: [process.execPath, '-e', code],
    protocol: 2,
    name: 'program',
    patienceS,
  });
}

describe('blames a program that', () => {
  test.each(
    leading(
      [
        [
          'exits',
          'console.error("out of luck"); process.exit(3)',
          /exited with code 3 .*out of luck/,
        ],
        ['dies', 'process.kill(process.pid, "SIGKILL")', /ended by SIGKILL instead of answering/],
        [
          'closes its output',
          'fs.closeSync(1); setInterval(() => 0, 1000)',
          /instead of answering/,
        ],
        ['talks', 'console.log("hello")', /a line that is not JSON: hello/],
        ['says too much', 'fs.writeSync(1, "{}\\n{}\\n")', /answered one line with several/],
        ['answers with a list', 'console.log("[]")', /found a list of 0, expected an object/],
        [
          'wants to send nowhere',
          'console.log(JSON.stringify({ effects: [{ type: "send", dest: "you", body: {} }] }))',
          /effects\[0\]\.dest: found "you", expected a server's name/,
        ],
        [
          'sets no timer',
          'console.log(JSON.stringify({ effects: [{ type: "setTimer" }] }))',
          /setTimer|timer/,
        ],
      ],
      1,
    ),
  )('%s', (_, answer, words) => {
    const { violation } = runSchedule(program(answer), drawn('timed', 3));
    expect(violation).toMatchObject({
      property: 'Peer Contract',
      message: expect.stringMatching(words),
    });
  });

  ciTest('hangs while the simulator is blocked on it', () => {
    const hanging = program('if (n > 1) for (;;); console.log("{}")', 1);
    const { violation } = runSchedule(hanging, drawn('timed', 3));
    expect(violation?.message).toMatch(/did not answer in time and was killed/);
  });

  ciTest('never answers, and waits its full time only once', () => {
    const startTimeout = jest.spyOn(getSupervisor(), 'startTimeout');
    const silent = program('');
    setProgramPatience(600);
    const [first, second] = [1, 2].map(() => runSchedule(silent, drawn('timed', 3)));
    setProgramPatience(undefined);
    expect(startTimeout.mock.calls.map(([, ms]) => ms)).toEqual([600, 250]);
    expect(first!.violation?.message).toMatch(/did not answer.*flush its output.*"type":"init"/);
    expect([second!.hash, second!.violation]).toEqual([first!.hash, first!.violation]);
  });
});

test('a command that does not start is a usage error', () => {
  const error = errorOf(() => processPeer({ command: ['no-such-program'], protocol: 2 }));
  expect(error).toMatchObject({ code: 'E_USAGE', found: expect.stringContaining('ENOENT') });
});

test.each([{}, { protocol: 1 }, { protocol: 1, inputs: ['read'] }, { protocol: 3 }])(
  'the options %j are refused with the conversion to version 2',
  (options) => {
    expect(errorOf(() => processPeer({ command: ['cat'], ...options }))).toMatchObject({
      code: 'E_USAGE',
      path: 'protocol',
      message: expect.stringMatching(/needs `protocol: 2`.* To convert a program, /),
    });
  },
);

test('a declaration that only version 2 has stands for `protocol: 2`', () => {
  const script = `read l; case $l in *'"protocol":2'*) echo '{}';; esac`;
  const peer = processPeer({ command: ['sh', '-c', script], inputs: ['read'] });
  expect(startServer(peer).effects).toEqual([]);
});

const shell = (script: string): Peer => processPeer({ command: ['sh', '-c', script], protocol: 2 });

test('stderr becomes the log lines of its step, if diagnostics are enabled', () => {
  const peer = shell(`while read l; do n=$((n + 1)); printf "a$n\\nb$n\\n" >&2; echo '{}'; done`);
  const logs = (...texts: string[]) => texts.map((text) => ({ type: 'log', text }));
  const { effects, fire } = startServer(peer, { diagnostics: true });
  expect([effects, fire('tick')]).toEqual([logs('a1', 'b1'), logs('a2', 'b2')]);
  expect(startServer(peer).effects).toEqual([]);
});

describe('no process outlives its use', () => {
  /** A program that ignores the end of its input, and starts a child. It records both IDs. */
  function stubborn(): { script: string; survivors: () => string[] } {
    const file = join(temporaryFolder(), 'pids');
    return {
      script: `sleep 60 & echo $$ $! >> ${file}; while read l; do echo '{}'; done; exec sleep 60`,
      survivors: () =>
        readFileSync(file, 'utf8')
          .trim()
          .split(/\s+/)
          // A zombie has ended, but its new parent may be slow to collect it.
          .filter((pid) =>
            /^[^Z]/.test(spawnSync('ps', ['-o', 'stat=', '-p', pid]).stdout.toString().trim()),
          ),
    };
  }

  async function waitUntil(isDone: () => boolean): Promise<void> {
    for (let tries = 0; tries < 100 && !isDone(); tries++) await setTimeout(50);
  }

  ciTest('when the peer is idle', async () => {
    const { script, survivors } = stubborn();
    const { fire } = startServer(shell(script));
    releaseIdle();
    expect(survivors()).toHaveLength(2);
    releaseIdle();
    await waitUntil(() => survivors().length === 0);
    expect(survivors()).toEqual([]);
    expect(fire('tick')).toEqual([]);
  });

  ciTest.each(['--jobs 1', '--jobs 2'])('when a campaign ends: %s', async (jobs) => {
    const { script, survivors } = stubborn();
    const folder = temporaryFolder();
    const peer = join(folder, 'peer.ts');
    const options = JSON.stringify({ command: ['sh', '-c', script], protocol: 2 });
    writeFileSync(
      peer,
      `import { processPeer } from 'raft-sim/host';\nexport default processPeer(${options});`,
    );
    const words = `fuzz --scenario calm --seeds 1..2 --servers 1 --no-shrink ${jobs}`.split(' ');
    const { out } = await runProgramAlone([...words, '--peer', peer, '--failures', folder]);
    expect(out).toContain('Liveness After Heal');
    await waitUntil(() => survivors().length === 0);
    expect(survivors()).toEqual([]);
  });
});

ciTest('an uncaught violation of a program is printed, and ends its script', () => {
  const leads = { role: 'leader', term: 1 };
  const timer = { type: 'setTimer', timer: 'election', minUs: 1, maxUs: 2 };
  const script = `while read l; do case $l in *'"type":"timer"'*) echo '${JSON.stringify({ view: leads })}';;
    *) echo '${JSON.stringify({ effects: [timer] })}';; esac; done`;
  const options = JSON.stringify({ command: ['sh', '-c', script], protocol: 2 });
  const text = `import { processPeer } from 'raft-sim/host'; import { Cluster } from 'raft-sim/testing';
    const cluster = new Cluster(processPeer(${options})); cluster.timeout(1); cluster.timeout(2);`;
  const args = ['--input-type=module', '-e', text];
  const { status, stderr } = spawnSync(process.execPath, args, { cwd: PACKAGE });
  expect([status, String(stderr)]).toEqual([
    1,
    expect.stringContaining('#1  n2 election timer fires'),
  ]);
});

describe('a shell script', () => {
  function run(script: string) {
    const peer = { ...shell(script), storage: 'log' as const };
    const config = { ...CALM_CONFIG, peers: 1, durationUs: 5_000 };
    return runSchedule(peer, {
      scenario: 'program',
      seed: { high: 0, low: 1 },
      config,
      faults: [],
    });
  }

  test('need not number its blob writes', () => {
    const save = '{"effects":[{"type":"saveBlob","key":"commit","data":1}]}';
    const { violation, events } = run(`read l; echo '${save}'; while read l; do echo '{}'; done`);
    expect([violation, events]).toEqual([null, 1]);
  });

  test('is quoted starting at its panic, despite long logs and a long stack trace', () => {
    const stderr = "seq -f 'log %g' 3000; echo 'panic: THE REASON'; seq -f 'frame %g' 3000";
    const { violation } = run(`read l; { ${stderr}; } >&2; exit 2`);
    expect(violation?.message).toMatch(
      /last words: panic: THE REASON.*REASON \| frame 1 \| .* frame 3000/,
    );
  });
});
