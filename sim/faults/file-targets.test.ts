import { expect, test } from '@jest/globals';
import { FileTargets } from './file-targets.ts';

const ledger = { committedIndex: 5, committedAt: () => ({ term: 2 }) };
const SEND = { type: 'send' };
const call = (destroys) => ({ type: 'saveBlob', file: { rarity: 3, destroys } });

/** Weighs a step of a follower whose last entry has `term`. */
function weigh(targets, effect, given = {}) {
  const { term = 2, incarnation = 1, pendingWrites = 0, isAtRisk = true, ...rest } = given;
  const durable = { pendingWrites, losesPower: true, files: { isAtRisk: () => isAtRisk } };
  const memory = { lastIndex: 7, entryAt: () => ({ term }) };
  const node = { id: 1, incarnation, durable, memory };
  const parts = Number(effect !== SEND);
  const step = { node, after: { role: 'follower' }, write: null, effects: [effect], parts };
  return targets.weigh({ ...step, ...rest }, ledger);
}

test('the first message after a restart is a target if files are unsynced, but not twice in a row', () => {
  const targets = new FileTargets();
  const weights = [
    { incarnation: 1 },
    { incarnation: 2, pendingWrites: 1 },
    { incarnation: 2 },
    { incarnation: 3 },
    { incarnation: 4, isAtRisk: false },
    { incarnation: 4 },
    { incarnation: 5 },
  ].map((given) => weigh(targets, SEND, given) > 0);
  expect(weights).toEqual([false, false, true, false, false, false, true]);
});

test.each([
  ['a conflict', { term: 1 }],
  ['a truncation', { write: { after: 5, lastIndex: 7 } }],
  ['a snapshot', { installed: true }],
])('after %s, calls that destroy are targets until the disk is idle', (_, repair) => {
  const targets = new FileTargets();
  expect(weigh(targets, call(false), { ...repair, pendingWrites: 1 })).toBe(3);
  expect(weigh(targets.clone(), call(true))).toBeGreaterThan(100);
  weigh(targets, SEND);
  expect(weigh(targets, call(true))).toBe(3);
});
