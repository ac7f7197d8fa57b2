import { expect, test } from '@jest/globals';
import { LogImage } from '../../sim/node/log-image.ts';
import { findIrregularities } from './irregularities.ts';

test.each([
  ['a pure peer', 'immutable', false, true],
  ['a class, whose view may omit a commit', 'mutable', false, false],
  ['that class in an identity', 'mutable', true, true],
])("a commit beyond the leader's view in %s", (_, states, isForIdentity, isFound) => {
  const log = new LogImage();
  log.append(0, [{ term: 1, kind: 'noop' }], 1);
  const view = (role, commitIndex) => ({ role, term: 1, commitIndex, log, progress: null });
  const sender = { number: 0, node: 1, after: view('leader', 0) };
  const steps = {
    isForIdentity,
    showsLog: true,
    recording: { peer: { states, design: [] } },
    senderOf: () => sender,
    sentBy: () => [],
    of: () => [],
  };
  const step = {
    number: 1,
    node: 2,
    event: { name: 'deliver', effects: [], asides: [] },
    meaning: 'append',
    arrived: { from: 1, term: 1 },
    before: view('follower', 0),
    after: view('follower', 1),
  };
  expect(
    findIrregularities(steps, [step]).some(({ kind }) => kind === 'committed-other-entries'),
  ).toBe(isFound);
});
