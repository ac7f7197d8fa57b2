/** A leader's view omits a commit while the leader is blocked by a write. */
import { expect, test } from '@jest/globals';
import { oneChangeAtATime } from '../check/invariants/membership.ts';
import { LogImage } from '../node/log-image.ts';
import { block } from './blocking-writes.ts';

const change = (voters, outgoing = []) => ({
  term: 1,
  kind: 'config',
  configuration: { voters, outgoing, learners: [] },
});

test.each([
  [1, null],
  [0, 'change-pending'],
])(
  'a leader with commit index %i that leaves the joint configuration of entry 1 gives %s',
  (commitIndex, code) => {
    const memory = new LogImage();
    memory.append(0, [change([1, 2], [1, 2, 3])], 1);
    const node = {
      id: 1,
      view: { role: 'leader', term: 1, commitIndex },
      disk: { hasFiles: true, log: memory },
      deferred: [],
      design: {},
      memory,
      configurationAt: (index) => memory.configurationAt(index) ?? change([1, 2, 3]).configuration,
    };
    block(node, { commitIndex: 0 }, [{ type: 'saveBlob', token: 1, key: 'log', data: '' }]);
    expect(node.view.commitIndex).toBe(0);
    expect(oneChangeAtATime.onAppend({ config: {} }, node, 1, [change([1, 2])])?.code ?? null).toBe(
      code,
    );
  },
);

test('a snapshot of a hidden commit waits for the write, and so does all that follows it', () => {
  const node = {
    id: 1,
    view: { role: 'leader', term: 1, commitIndex: 1 },
    disk: { log: new LogImage() },
    deferred: [],
  };
  const append = { type: 'appendEntries', token: 1, after: 0, entries: [{ term: 1, command: 7 }] };
  const later = [
    { type: 'saveSnapshot', token: 2, snapshot: { index: 1, term: 1, data: null } },
    { type: 'saveHardState', token: 3, term: 1, votedFor: 1 },
  ];
  expect(block(node, { commitIndex: 0 }, [append, ...later])).toEqual([append]);
  expect(node).toMatchObject({ blockedOn: 1, deferred: later });
});
