/**
 * Golden hashes of hosted code: classes, lab classes and Go solutions, in the lab's tests and behind
 * the peer contract. Each is the hash of a campaign. The peers are correct, so a new check changes
 * none. `npm run golden -- --update` rewrites the snapshot, with Go installed for its solution.
 */
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from '@jest/globals';
import { describeWithGo, GO_ENVIRONMENT } from '../../lab/go/testing/go.ts';
import { writeSolution } from '../../lab/go/testing/solution.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { runProgramAlone } from '../program.ts';

/** The first build compiles Go's library. */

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
const BRIDGED = 'fuzz --scenario lab-3 --seeds 1..12';

test.each([
  ['glue.ts', '1..8'],
  ['emitting-glue.ts', '9..12'],
])('a class behind %s keeps the runs of seeds %s', async (adapter, seeds) => {
  const entry = JSON.stringify(pathToFileURL(resolve('test/guests', adapter)));
  const text = `import { hostRaft } from 'raft-sim/host';
    export default await hostRaft({ entry: new URL(${entry}) });`;
  writeFileSync(join(cwd, adapter), text);
  expect(await hashOf(`fuzz --seeds ${seeds}`, adapter)).toMatchSnapshot();
});

test.each([labTests(2), BRIDGED])('a lab class keeps the runs of %s', async (command) => {
  expect(await hashOf(command, resolve('lab/examples/complete/raft.ts'))).toMatchSnapshot();
});

// Go's runtime takes part in these runs.
describeWithGo('a solution in Go', () => {
  const env = { ...GO_ENVIRONMENT, XDG_CACHE_HOME: temporaryFolder() };

  test.each([labTests(3), BRIDGED])('keeps the runs of %s', async (command) => {
    expect(await hashOf(command, writeSolution(join(cwd, 'go')), env)).toMatchSnapshot();
  });
});
