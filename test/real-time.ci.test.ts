/** A slow machine gives the same run, or an error that names the limit. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { runProgramAlone } from './program.ts';
import { temporaryFolder } from './temporary-folder.ts';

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

const REPLAY = 'replay adaptive-5:1 --servers 3';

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
