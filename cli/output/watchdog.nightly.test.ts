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
const step: typeof raft.step = (...of) => {
  for (let i = 0; i < 3e7; i++);
  return raft.step(...of);
};
export default { ...raft, name: 'slow', step };
`,
      );
      const program = `${process.execPath} ${MAIN} replay 1 --peer ${peer}`;
      const run = promisify(execFile);
      const seen = await run(SCRIPT, ['-qec', program, '/dev/null']);
      expect(seen.stdout).toMatch(NOTICE);
      expect(seen.stdout).toContain('PASS');
      const piped = await run('/bin/sh', ['-c', `${program} 2>&1`]);
      expect(piped.stdout).toContain('PASS');
      expect(piped.stdout).not.toMatch(NOTICE);
    });
  },
);
