import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { describeWithGo, GO_ENVIRONMENT } from '../../../lab/go/testing/go.ts';
import { writeCheckout } from '../../../lab/go/testing/solution.ts';
import { runInFolder } from '../../../test/command-in-folder.ts';

describeWithGo('a finished solution', () => {
  test('has summaries without false gaps, and without what concerns only JavaScript', async () => {
    const options = { cwd: writeCheckout(temporaryFolder()), env: GO_ENVIRONMENT };
    for (const line of ['fuzz --seeds 1..12 --jobs 1 --verbose', 'replay 1']) {
      const { code, out } = await runInFolder(line.split(' '), options);
      expect([code, out]).toEqual([0, expect.stringMatching(/^ {2}Peer +go \(this folder\)$/m)]);
      expect(out).not.toMatch(
        /peer is pure|JavaScript|not applicable|\.\.\/raft|Not tested|Snapshot Truth|Stale Messages/,
      );
    }
  });
});
