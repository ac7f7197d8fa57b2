import { expect, test } from '@jest/globals';
import { Adversaries } from './adversaries.ts';

const view = (role: string) => ({ role, commitIndex: 0 });
const appending = (kind: string) => ({ effects: [{ type: 'appendEntries', entries: [{ kind }] }] });

test.each([
  ['a snapshot is installed', 1, { installed: true }],
  ['a leader starts a transfer', 1, { input: { type: 'transfer' }, after: view('leader') }],
  ['a configuration is appended', 1, appending('config')],
  ['a follower is asked for a transfer', 0, { input: { type: 'transfer' } }],
  ['a no-op is appended', 0, appending('noop')],
])('when %s, crash-mid-change strikes %i times', (_, count, change) => {
  const always = { name: 'crash-mid-change', chancePpm: 1_000_000, forUs: 1 } as const;
  const adversaries = new Adversaries([always], 3, { high: 0, low: 1 });
  const idle = {
    node: { id: 2, durable: {} },
    before: view('follower'),
    after: view('follower'),
    effects: [],
  };
  expect(adversaries.after({ ...idle, ...change } as never, 0)).toHaveLength(count);
});
