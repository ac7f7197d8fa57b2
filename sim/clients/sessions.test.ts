import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import type { Service } from '../../contract/index.ts';
import { withExpiringSessions, withSessions } from './sessions.ts';

/** Adds up the commands and replies with the sum. */
const sum: Service<number, number, number> = {
  name: 'sum',
  initial: 0,
  apply: (total, input) => [total + input, total + input],
  request: ({ sequence }) => sequence,
};

const request = fc.record({
  client: fc.integer({ min: 1, max: 3 }),
  sequence: fc.integer({ min: 1, max: 40 }),
});

test('a request has an effect at most once, and a prompt retry gets the same answer', async () => {
  await fc.assert(
    fc.property(fc.array(request, { maxLength: 60 }), (requests) => {
      const replica = withSessions(sum);
      const answers = new Map<string, unknown>();
      let state = replica.initial;
      let expected = 0;
      for (const { client, sequence } of requests) {
        const input = 1000 * client + sequence;
        const name = `${client}.${sequence}`;
        const [next, answer] = replica.apply(state, { client, sequence, input });
        const isNew = next !== state;
        if (isNew) expected += input;
        expect(next.object).toBe(expected);
        expect([name, isNew && answers.has(name)]).toEqual([name, false]);
        // The response has been forgotten, so the client learns nothing.
        if (answer !== undefined && !isNew) expect(answer).toBe(answers.get(name));
        if (isNew) answers.set(name, answer);
        state = next;
      }
    }),
  );
});

test('a client with sequential requests can retry the last one indefinitely', () => {
  const replica = withSessions(sum);
  let state = replica.initial;
  for (let sequence = 1; sequence <= 100; sequence++) {
    const [next, answer] = replica.apply(state, { client: 2, sequence, input: 1 });
    expect(answer).toBe(sequence);
    expect(replica.apply(next, { client: 2, sequence, input: 1 })).toEqual([next, sequence]);
    state = next;
  }
  expect(replica.read(state, 0)).toBe(100);
  expect(JSON.stringify(state).length).toBeLessThan(300);
});

test("other clients' requests expire a session, and its commands are not applied again", () => {
  const replica = withExpiringSessions(sum, { idleRequests: 2 });
  let state = replica.initial;
  const ask = (client: number, sequence: number): unknown => {
    const [next, answer] = replica.apply(state, { client, sequence, input: 1 });
    state = next;
    return answer;
  };
  expect([ask(1, 1), ask(2, 1), ask(1, 1), ask(2, 2), ask(2, 3)]).toEqual([1, 2, 1, 3, 4]);
  expect(state.sessions[1]).toBeNull();
  expect([ask(1, 1), ask(1, 2), ask(1, 1)]).toEqual([undefined, 5, undefined]);
});
