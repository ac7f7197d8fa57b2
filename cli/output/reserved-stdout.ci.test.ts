import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { parseTrace } from '../../record/exports/trace/parse.ts';
import { runProgramAlone } from '../../test/program.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';

function run(command, more = '') {
  const cwd = temporaryFolder();
  const source = `import { writeSync } from 'node:fs';
    import { raft } from 'raft-sim';
    console.log('loading');
    process.on('exit', () => console.log('leaving'));
    ${more}
    const init = (...args) => (process.stdout.write('starting'), raft.init(...args));
    export default { peer: { ...raft, init }, reporters: [{ onEnd: (it) => console.log(it.verdict) }] };`;
  writeFileSync(join(cwd, 'raft-sim.config.mjs'), source);
  return runProgramAlone(command.split(' '), { cwd });
}

test("a peer's output goes to standard error, and not into an export", async () => {
  const { out, err } = await run('export trace 1', "writeSync(1, 'direct');");
  expect(parseTrace(out, 'the export').end.verdict).toBe('pass');
  expect(err).toMatch(/loading[^]*direct[^]*starting[^]*leaving/);
});

test("nor into a report, while the user's own reporter keeps standard output", async () => {
  const { out } = await run('fuzz --seeds 1..4 --jobs 2 --reporter json');
  expect(JSON.parse(out).verdict).toBe('passed');
  expect((await run('fuzz --seeds 1..4 --jobs 1')).out).toBe('passed\n');
});

test.each(['replay 1', 'export trace 1 -o run.jsonl'])(
  '%s needs no second process for that',
  async (command) => {
    const { err } = await run(command, "writeSync(2, 'parent ' + process.ppid + '.');");
    expect(err).toContain(`parent ${process.pid}.`);
  },
);
