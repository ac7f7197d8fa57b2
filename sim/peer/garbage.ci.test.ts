/**
 * Fills every field that a peer returns with every kind of garbage. Either the run violates the
 * contract or the value was legal: nothing that a peer returns may cause an uncaught exception.
 */
import { describe, expect, test } from '@jest/globals';
import { toSeed } from '../../campaign/engine/seeds.ts';
import type { Effect, Peer } from '../../contract/index.ts';
import { raft, type RaftMessage, type RaftState } from '../../raft/index.ts';
import { runSchedule } from '../run.ts';
import { effects, revoked, scheduleOf, shows, showsLog, type Raft } from './testing.ts';

const GARBAGE: Readonly<Record<string, () => unknown>> = {
  undefined: () => undefined,
  null: () => null,
  true: () => true,
  'minus one': () => -1,
  half: () => 0.5,
  NaN: () => Number.NaN,
  Infinity: () => Infinity,
  '2^53': () => 2 ** 53,
  'a bigint': () => 7n,
  'a text': () => 'garbage',
  'an empty text': () => '',
  'a symbol': () => Symbol('garbage'),
  'a function': () => () => 7,
  'an empty list': () => [],
  'a list of null': () => [null],
  'an empty object': () => ({}),
  'an object without a prototype': () => Object.create(null) as unknown,
  'a revoked proxy': revoked,
};

const EFFECTS = {
  saveHardState: ['token', 'term', 'votedFor'],
  appendEntries: ['token', 'after', 'entries'],
  saveSnapshot: ['token', 'snapshot'],
  send: ['to', 'requires', 'message'],
  setTimer: ['timer', 'minUs', 'maxUs'],
  cancelTimer: ['timer'],
  apply: ['first', 'entries'],
  applySnapshot: ['snapshot'],
  proposalAccepted: ['id', 'index', 'term'],
  requestDropped: ['id', 'leader'],
};
const VIEW = [
  'role',
  'term',
  'votedFor',
  'leader',
  'commitIndex',
  'lastApplied',
  'log',
  'progress',
];
const LOG = ['snapshotIndex', 'snapshotTerm', 'lastIndex', 'lastTerm', 'entryAt'];

const CONTRACT = ['Peer Contract', 'Effect Consistency'];

/**
 * Garbage that is still well-formed: timer names, empty entries (which other invariants check), and
 * a leader without progress.
 */
const LEGAL = new Set([
  'setTimer.timer: a text',
  'setTimer.timer: an empty text',
  'cancelTimer.timer: a text',
  'cancelTimer.timer: an empty text',
  'appendEntries.entries: an empty list',
  'apply.entries: an empty list',
  'view.progress: null',
  'view.progress: an empty list',
  'view.progress: a list of null',
]);

const FIELDS: readonly (readonly [string, (garbage: () => unknown) => Partial<Raft>])[] = [
  ...Object.entries(EFFECTS).flatMap(([type, fields]) =>
    fields.map(
      (field) =>
        [
          `${type}.${field}`,
          (value: () => unknown) => effects(type as Effect['type'], () => ({ [field]: value() })),
        ] as const,
    ),
  ),
  ...VIEW.map(
    (field) =>
      [`view.${field}`, (value: () => unknown) => shows(() => ({ [field]: value() }))] as const,
  ),
  ...LOG.map(
    (field) =>
      [`view.log.${field}`, (value: () => unknown) => showsLog({ [field]: value() })] as const,
  ),
];

describe('garbage violates the contract in', () => {
  test.each(FIELDS)('%s', (field, fill) => {
    const outcomes = Object.entries(GARBAGE).map(([name, garbage]) => {
      const peer = { ...raft, ...fill(garbage) } as Peer<RaftState, RaftMessage>;
      const { violation } = runSchedule(peer, scheduleOf(toSeed(1n)));
      return [`${field}: ${name}`, violation?.property ?? 'passed'];
    });
    const passed = outcomes.filter(
      ([name, property]) => !CONTRACT.includes(property!) && !LEGAL.has(name!),
    );
    expect(passed).toEqual([]);
  });
});
