/** A slow machine gives the same run, or an error that names the limit. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import { fuzz } from '../api/fuzz.ts';
import { deferredChecks } from '../lib/deferred-checks.ts';
import { RaftSimError } from '../lib/errors.ts';
import { createRaftPeer } from '../raft/index.ts';
import { runProgramAlone } from './program.ts';
import { temporaryFolder } from './temporary-folder.ts';

jest.setTimeout(120_000);

const cwd = temporaryFolder();

function run(file, text, command) {
  writeFileSync(join(cwd, file), text);
  return runProgramAlone([...command.split(' '), '--peer', file], { cwd });
}

const hosted = (example, options) => `import { hostRaft } from 'raft-sim/host';
export default await hostRaft({ entry: '${resolve('examples', example, 'adapter.ts')}', kind: delay, ${options} });`;

const PEERS = {
  class: hosted('class', ''),
  program: hosted('express', "main: './server.js', restarts: false"),
  solution: `import make from '${resolve('lab/examples/complete/raft.ts')}';
export default (...args) => {
  const raft = make(...args);
  const getState = raft.getState.bind(raft);
  return Object.assign(raft, { getState: () => (delay(), getState()) });
};`,
};

const REPLAY = 'replay adaptive-4:1 --servers 3';

// These tests mostly sleep, so they share their time.
test.concurrent.each(Object.keys(PEERS))(
  'a %s keeps its run if its trial takes longer than a step may',
  async (name) => {
    const replay = async (ms, patience) => {
      const delay = `let left = 40;
const delay = () => void (left-- > 0 && Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${ms}));`;
      const { code, out, err } = await run(
        `${name}.mjs`,
        delay + PEERS[name],
        `${REPLAY} --patience ${patience}`,
      );
      expect({ code, err }).toMatchObject({ code: 0 });
      return out;
    };
    expect(await replay(120, '3s')).toEqual(await replay(0, '0s'));
  },
);

test.each(['for (;;);', 'for (;;) await null;'])('`%s` in a trial run is located', async (loop) => {
  cpSync('examples/class', cwd, { recursive: true });
  const lines = readFileSync(join(cwd, 'raft.ts'), 'utf8').split('\n');
  const at = lines.findIndex((line) => line.includes('async campaign('));
  lines[at] += loop;
  writeFileSync(join(cwd, 'raft.ts'), lines.join('\n'));
  const { code, err } = await runProgramAlone(['fuzz', '--peer', 'peer.ts', '--patience', '2s'], {
    cwd,
  });
  expect(err).toMatch(/E_WORKER_LIMIT.*n\d still busy with 'timer' after 2 s/);
  expect(err).toContain(`raft.ts:${at + 1}:`);
  expect(code).toBe(5);
});

test('a campaign names the seed in which a process was too slow, and finds no violation', async () => {
  const text = `import { processPeer } from 'raft-sim/host';
export default processPeer({ command: ['sh', '-c', 'read l; echo {}; sleep 60'], patienceS: 0.25 });`;
  const { code, out } = await run(
    'process.mjs',
    text,
    'fuzz --seeds 7..9 --jobs 1 --reporter json',
  );
  expect(JSON.parse(out)).toMatchObject({
    failures: [],
    limits: [{ seed: '7', message: expect.stringContaining('within 0.25 s') }],
  });
  expect(code).toBe(5);
});

test('the function fuzz keeps its failures if a later seed exceeds a limit', () => {
  const error = new RaftSimError('E_WORKER_LIMIT', { source: 'test', found: '', expected: '' });
  const faulty = createRaftPeer({ mayVoteFor: () => true });
  const [{ seed, schedule }] = fuzz(faulty, { shrink: false }).failures;
  // A process reports its timeout in this way. The second seed has another number of servers.
  const init = (config, disk) => {
    if (config.peers.length !== schedule.config.peers)
      deferredChecks.add(() => {
        throw error;
      });
    return faulty.init(config, disk);
  };
  expect(
    fuzz({ ...faulty, init }, { seeds: [seed, 2], maxFailures: 2, shrink: false }),
  ).toMatchObject({
    verdict: 'violation',
    runs: 2,
    failures: [{ seed }],
    limits: [{ seed: 2n }],
  });
});
