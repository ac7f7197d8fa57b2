/** The recovery asks to add a server that has failed for good, and then for another change. */
import { expect, test } from '@jest/globals';
import { replace } from '../../tools/mutants/edits.ts';
import { DESIGNS } from '../generated-peers/designs.ts';
import { replaySaved, savedRun } from '../peers/saved.ts';
import { second } from './peers.ts';

const RUN = 'failed joiner';

/**
 * A leader that lets a new voter catch up first, and refuses other changes meanwhile. After `checks` checks of
 * its quorum it refuses the addition, or else makes it.
 */
function waiting(checks, atDeadline = 'refuses') {
  const isLate = `state.joining.checks >= ${checks}`;
  return second(
    DESIGNS['catches-up-first'],
    replace(
      'isSilent: !progressOf(state, state.joining.voter).active',
      'checks: (state.joining.checks ?? 0) + 1',
    ),
    atDeadline === 'refuses'
      ? replace('const givesUp = isSilent', `const givesUp = ${isLate}`)
      : replace('if (!givesUp &&', `if (!givesUp && !(${isLate}) &&`),
  );
}

test('a leader that waits for it for ever is told which request it has not answered', () => {
  const { property, code, facts, notes, message } = replaySaved(waiting(Infinity), RUN).violation;
  const [joiner] = savedRun(RUN).config.lostForGood;
  expect([property, code, facts.joiner, notes]).toEqual([
    'Liveness After Heal',
    'not-reconfigured',
    joiner,
    undefined,
  ]);
  expect(message).toContain(`not answered the earlier request to add n${joiner}, which has failed`);
});

test.each([
  ['refuses', 1],
  ['refuses', 100],
  ['adds', 1],
  ['adds', 10],
])('a leader that %s it after %i checks of its quorum passes', (atDeadline, checks) => {
  expect(replaySaved(waiting(checks, atDeadline), RUN)).toMatchObject({
    verdict: 'pass',
    recovery: 'recovered',
  });
});
