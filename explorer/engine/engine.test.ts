import { expect, test } from '@jest/globals';
import { Session } from '../../debugger/session.ts';
import { recordScenario } from '../testing.ts';
import { alignWithParent } from './engine.ts';

test('the first difference is the branch point, even if an adversary acted earlier', () => {
  const parent = recordScenario('chaos', 4, { maxEvents: 300 });
  const { number, message } = parent.events.findLast(
    ({ name, discarded }) => name === 'deliver' && discarded === null,
  )!;
  expect(
    parent.events
      .slice(0, number)
      .some(({ name, crashes }) => name !== 'crash' && crashes.length > 0),
  ).toBe(true);
  const session = new Session(parent.peer, parent.schedule, parent);
  session.seek(number);
  const { rows, first } = alignWithParent(
    parent,
    session.inject({ kind: 'drop', message }).recording,
  );
  expect(rows[first]).toEqual({ a: number, b: -1, same: false });
});
