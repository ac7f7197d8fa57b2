import { expect, test } from '@jest/globals';
import { fakeRun } from '../testing/fake-run.ts';
import { rowText } from './text.ts';

test('a reply that acknowledges index 0 shows its own fields, and no inferred answer', () => {
  const says = 'Appended term 1, success true, matchIndex 0';
  const run = fakeRun({
    servers: 2,
    events: [{ node: 2 }, { node: 1 }],
    messages: [{ from: 2, to: 1, kind: 'Appended', says, isReply: true, arrivals: [1] }],
  });
  expect(rowText(run, { ...run.event(1), message: 0, subject: says })).toEqual([says, '']);
});
