import { expect, test } from '@jest/globals';
import { Inbox, type CallMessage } from './messages.ts';

/** Each request is `[life, call, stream, position]`. Returns the calls that are served. */
function served(...requests: (readonly number[])[]): number[] {
  const [inbox, calls] = [new Inbox(), [] as number[]];
  for (const [life, call, stream = 0, position = 0] of requests)
    inbox.receive(2, { life, call, stream, position } as CallMessage, (_, m) => calls.push(m.call));
  return calls;
}

test('a request is served once for each incarnation of its sender', () => {
  expect(served([7, 2], [7, 1], [7, 2], [8, 2])).toEqual([2, 1, 2]);
});

test('a stream is served in order, and not beyond a lost request', () => {
  expect(served([7, 11, 1, 1], [7, 13, 1, 3], [7, 10, 1, 0], [7, 11, 1, 1], [7, 20, 2, 0])).toEqual(
    [10, 11, 20],
  );
});
