/** Runs a hosted class as a user would: from a `--peer` file, in worker threads. */
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../test/temporary-folder.ts';
import { runInFolder } from '../test/command-in-folder.ts';

const directory = temporaryFolder();

test('is fuzzed, and the report names the disabled invariants', async () => {
  const entry = pathToFileURL(resolve('test/guests/glue.ts')).href;
  const text = `import { hostRaft } from 'raft-sim/host';\nexport default await hostRaft({ entry: new URL('${entry}') });\n`;
  writeFileSync(join(directory, 'peer.ts'), text);
  const args = ['fuzz', '--seeds', '1..60', '--peer', 'peer.ts', '--verbose'];
  const good = await runInFolder(args, { cwd: directory });
  expect([good.code, good.out]).toEqual([0, expect.stringContaining('PASS')]);
  expect(good.out).toMatch(
    /not applicable: the adapter must use `storage`[^:]+Leader\s+Completeness/,
  );
});
