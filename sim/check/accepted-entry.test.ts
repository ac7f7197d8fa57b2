import { expect, test } from '@jest/globals';
import { run } from '../../index.ts';
import { editedTemplate } from '../../test/edited-peers.ts';

test.each([
  [0, -1],
  [-1, 0],
  [1, 0],
])('an answer that is off by %d in its index and %d in its term is a violation', (index, term) => {
  const peer = editedTemplate([
    'id, index: state.log.length, term: state.term',
    `id, index: state.log.length + ${index}, term: state.term + ${term}`,
  ]);
  const { code, facts } = run(peer, { seed: 'calm:1' }).violation;
  expect(code).toBe('accepted-elsewhere');
  expect(facts.accepted).toEqual({
    index: facts.written.index + index,
    term: facts.written.term + term,
  });
});
