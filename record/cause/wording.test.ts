/** @isolated */
import { expect, jest, test } from '@jest/globals';
import { leading } from '../../test/tier.ts';

const mockWording = { isChanged: false };
const mockReword = (text) => (mockWording.isChanged ? 'in other words, as n9 says' : text);

jest.resetModules();
jest.doMock('./sentence.ts', () => ({
  sentenceOf: (node, words) => mockReword(`n${node} ${words}`),
}));

jest.doMock('../../sim/check/violation.ts', () => {
  const actual = jest.requireActual('../../sim/check/violation.ts');
  return {
    ...actual,
    violationOf(...args) {
      const violation = actual.violationOf(...args);
      const { offence } = violation;
      const reworded = offence?.words && {
        offence: { ...offence, words: mockReword(offence.words) },
      };
      const sentence = mockReword(actual.sentenceOf(violation));
      return actual.withSentence({ ...violation, ...reworded }, sentence);
    },
  };
});

const { MARKS, recordingOfBug } = jest.requireActual('../../test/marked-bugs.ts');
const { conflictOf } = jest.requireActual('./conflict.ts');
const { suspectRequests } = jest.requireActual('./sources.ts');
const { identify } = jest.requireActual('./identity.ts');

function diagnose(bug, isChanged) {
  mockWording.isChanged = isChanged;
  const recording = recordingOfBug(bug);
  const { peer, schedule, violation, length: events } = recording;
  const { identity } = identify(peer, schedule, { violation, events });
  const { suspects, misstep } = conflictOf(recording);
  const outcome = { identity, rule: misstep?.rule, lines: suspectRequests(recording) };
  return { outcome, texts: [violation.message, ...suspects.map(({ text }) => text)] };
}

const BUGS = ['early-vote', 'read-at-follower', 'unchecked-heartbeat', 'hint-never-goes-back'];

test.each(leading([...new Set([...BUGS, ...Object.keys(MARKS)])], 3, 8))(
  'rewording the diagnosis of %s changes neither its identity nor its lines',
  (bug) => {
    const [before, after] = [diagnose(bug, false), diagnose(bug, true)];
    expect(after.texts.filter((text) => before.texts.includes(text))).toEqual([]);
    expect(after.outcome).toEqual(before.outcome);
    expect(before.outcome.identity).toMatch(/; [a-z]/i);
    if (!before.outcome.identity.startsWith('Liveness'))
      expect(before.outcome.lines[0].focus).toBeDefined();
  },
);
