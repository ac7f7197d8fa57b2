/**
 * Golden hashes of hosted code: classes, lab classes and Go solutions, in the lab's tests and behind
 * the peer contract. Each is the hash of a campaign as release 0.4.0 reported it. The peers are
 * correct, so a new check changes none.
 */
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from '@jest/globals';
import { describeWithGo, GO_ENVIRONMENT } from '../../lab/go/testing/go.ts';
import { writeSolution } from '../../lab/go/testing/solution.ts';
import { runProgramAlone } from '../program.ts';
import { temporaryFolder } from '../temporary-folder.ts';

/** The first build compiles Go's library. */
const BUILD_MS = 900_000;

const cwd = temporaryFolder();

/** `exit-code events hash` of a campaign. */
async function hashOf(command: string, peer: string, env = {}): Promise<string> {
  const args = [...command.split(' '), '--peer', peer, '--jobs', '1', '--reporter', 'json'];
  const { code, out, err } = await runProgramAlone(args, { cwd, env });
  if (out === '') throw new Error(err);
  const { counts, hash } = JSON.parse(out) as { counts: { events: number }; hash: string };
  return `${code} ${counts.events} ${hash}`;
}

const labTests = (part: number): string =>
  `lab TestReElection${part}A TestRejoin${part}B TestPersist1${part}C TestSnapshotInit${part}D --seeds 1..2`;
const BRIDGED = 'fuzz --scenario lab-1 --seeds 1..4';
const COURSE_TIMING = 'fuzz --scenario lab-3 --seeds 1..12';

test.each([
  ['glue.ts', '1..8', '0 3425 a6a6834d0cc4eb36'],
  ['emitting-glue.ts', '9..12', '0 2141 f4dfa79ba356ff13'],
])('a class behind %s keeps the runs of seeds %s', async (adapter, seeds, golden) => {
  const entry = JSON.stringify(pathToFileURL(resolve('test/guests', adapter)));
  const text = `import { hostRaft } from 'raft-sim/host';
    export default await hostRaft({ entry: new URL(${entry}) });`;
  writeFileSync(join(cwd, adapter), text);
  expect(await hashOf(`fuzz --scenario adaptive-1 --seeds ${seeds}`, adapter)).toBe(golden);
});

test.each([
  [labTests(2), '0 3526 db89656a13b034b2'],
  // This is the hash of 0.6.0, the first release to read the log of this solution.
  [BRIDGED, '0 2408 4479057b5e184d3f'],
  [COURSE_TIMING, '0 15344 0890a2fffdfa0fb2'],
])('a lab class keeps the runs of %s', async (command, golden) => {
  expect(await hashOf(command, resolve('lab/examples/complete/raft.ts'))).toBe(golden);
});

// Go's runtime takes part in these runs. Go 1.24, 1.25 and 1.26 all give these hashes.
describeWithGo('a solution in Go', () => {
  const env = { ...GO_ENVIRONMENT, XDG_CACHE_HOME: temporaryFolder() };

  test.each([
    [labTests(3), '0 7715 6b4eff8ac1389b4f'],
    [BRIDGED, '0 2476 7e65b7b28b74dce4'],
    [COURSE_TIMING, '0 15060 14814e6a6ee20a27'],
  ])(
    'keeps the runs of %s',
    async (command, golden) => {
      expect(await hashOf(command, writeSolution(join(cwd, 'go')), env)).toBe(golden);
    },
    BUILD_MS,
  );
});
