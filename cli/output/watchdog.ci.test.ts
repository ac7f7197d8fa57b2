/** The progress notice during a long run. */
import { execFile } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, test } from '@jest/globals';
import { MAIN } from '../../test/program.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';

const NOTICE = /running for \d+ s; servers have taken [\d,]+ steps/;

/** Gives a command a terminal. */
const SCRIPT = '/usr/bin/script';

(process.platform === 'linux' && existsSync(SCRIPT) ? describe : describe.skip)(
  'a long run',
  () => {
    test('prints a progress notice, on a terminal only', async () => {
      const peer = join(temporaryFolder(), 'slow.ts');
      writeFileSync(
        peer,
        `import { raft } from 'raft-sim/raft';
let waits = 50;
const step: typeof raft.step = (...of) => {
  if (waits-- > 0) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
  return raft.step(...of);
};
export default { ...raft, name: 'slow', step };
`,
      );
      const program = `${process.execPath} ${MAIN} replay calm:1 --peer ${peer}`;
      const run = promisify(execFile);
      const [seen, piped] = await Promise.all([
        run(SCRIPT, ['-qec', program, '/dev/null']),
        run('/bin/sh', ['-c', `${program} 2>&1`]),
      ]);
      expect(seen.stdout).toMatch(NOTICE);
      expect(seen.stdout).toContain('PASS');

      expect(piped.stdout).toContain('PASS');
      expect(piped.stdout).not.toMatch(NOTICE);
    });
  },
);
