/** The library with the peer of a lab solution, which only the built package can load. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { projectWith } from '../test/linked-project.ts';

const MAIN = `import * as fc from 'fast-check';
import { fuzz, raft, run } from 'raft-sim';
import { recordSchedule, runs } from 'raft-sim/property';
import { loadLabPeer } from 'raft-sim/regression';
const peer = await loadLabPeer('lab.ts');
const { schedule, violation } = run(peer, { seed: 1 });
recordSchedule('failures/old.json', peer, { ...schedule, scenario: 'adaptive-3' });
const [generated] = await fc.sample(runs(peer, { failures: null }), { numRuns: 1 });
const [stored] = await fc.sample(runs(peer, { failures: 'failures' }), { numRuns: 1 });
console.log(JSON.stringify({
  run: schedule.scenario,
  wrapped: run({ ...peer }, { seed: 1 }).schedule.scenario,
  fuzz: /scenario (\\S+),/.exec(fuzz(peer, { runs: 1, shrink: false }).summary)[1],
  runs: generated.schedule.scenario,
  isRetried: violation !== null && stored.schedule.seed.low === 1,
  other: run(raft, { seed: 1 }).schedule.scenario,
}));`;

test("a lab solution has the lab's scenario by default, and keeps the failures of the common one", () => {
  const source = readFileSync('lab/examples/figure-2-raft.ts', 'utf8')
    .replace('../api/api.ts', 'raft-sim/lab')
    .replace('this.term++', 'this.term -= 1');
  const cwd = projectWith({ 'lab.ts': source, 'main.mjs': MAIN });
  const printed = execFileSync(process.execPath, ['main.mjs'], { cwd, stdio: 'pipe' });
  expect(JSON.parse(String(printed))).toEqual({
    run: 'lab-3',
    wrapped: 'lab-3',
    fuzz: 'lab-3',
    runs: 'lab-3',
    isRetried: true,
    other: 'adaptive-5',
  });
});
