import { expect, test } from '@jest/globals';
import { fileOfBug } from '../../../test/marked-bugs.ts';
import { runProgramAlone } from '../../../test/program.ts';

test('a liveness failure names the function that handles the suspect event', async () => {
  const { out } = await runProgramAlone(['replay', fileOfBug('vector-comparison')], {
    fromSources: true,
  });
  expect(out).toMatch(/raft\/election\/voter\.ts:[0-9]+.*onRequestVote/);
});
