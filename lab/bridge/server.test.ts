import { expect, test } from '@jest/globals';
import type { Guest, GuestInput, GuestOutput, Solution } from '../api/guest.ts';
import { JSON_SNAPSHOTS } from '../harness/services.ts';
import { BridgedServer } from './server.ts';

const CONFIG = {
  id: 1,
  peers: [1, 2, 3],
  electionTimeoutMaxUs: 300_000,
  chance: { word: () => 1, below: () => 0 },
};
const APPEND = { type: 'AppendEntries', method: 'AppendEntries', ballot: 0 };
const VOTE = {
  type: 'RequestVote',
  method: 'RequestVote',
  ballot: 5,
  logEnd: { lastIndex: 1, lastTerm: 1 },
};

/**
 * Returns what is found if the handlers of `requests` all return with the last of them, and grant
 * what they are asked. The log was last read when it was ahead of the candidate's.
 */
function findingAfter(...requests: readonly object[]): string | undefined {
  const open: number[] = [];
  const guest = {
    nextUs: Infinity,
    status: { term: 4, isLeader: false },
    isBlocked: false,
    reading: [-1, [1, 4, 10]],
    run(input: GuestInput): GuestOutput[] {
      if (input.kind === 'boot') return [{ kind: 'booted' }];
      if (input.kind !== 'request' || open.push(input.id) < requests.length) return [];
      return open.map((id) => ({ kind: 'reply', id, body: { VoteGranted: true } }));
    },
  } as Guest;
  const solution = {
    edition: { tests: [] },
    snapshots: JSON_SNAPSHOTS,
    create: () => guest,
    decode: (body) => body,
  } as Solution;
  const server = new BridgedServer(solution, { vote: '', log: 'log', hidden: {} }, CONFIG, {});
  server.boot();
  for (const [call, request] of requests.entries()) {
    const message = { ...request, call, life: 1, body: {}, claims: null };
    server.step(CONFIG, { type: 'message', from: 2, message });
  }
  return server.view.finding?.check;
}

test('a vote for an older log is found', () => {
  expect(findingAfter(VOTE)).toBe('Election Restriction');
});

test.each([
  ['before', [APPEND, VOTE]],
  ['after', [VOTE, APPEND]],
])('a vote is not checked if a handler that began %s it may have changed the log', (_, both) => {
  expect(findingAfter(...both)).toBeUndefined();
});
