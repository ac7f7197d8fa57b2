import { expect, test } from '@jest/globals';
import { classCaveats } from './caveats.ts';

const OF_ALL_FILES = ['messages during a start', 'early replies to snapshots'];

test.each([
  [undefined, false, {}, []],
  [{}, false, {}, ['the vote after a restart', 'disk errors', 'damaged files', ...OF_ALL_FILES]],
  [{}, true, { errors: true }, ['damaged files', 'short writes', ...OF_ALL_FILES]],
  [{}, true, { damage: true }, ['disk errors', 'damage to the last write', ...OF_ALL_FILES]],
])(
  'with the files %j, a shown vote %p and the faults %j, a pass omits %j',
  (files, showsVote, faults, expected) => {
    const caveats = classCaveats(
      { unread: [], conventions: { files }, showsVote },
      {},
      { errors: false, damage: false, restarts: true, crashes: 'power', ...faults },
    );
    expect(caveats.flatMap(({ names }) => names)).toEqual(expected);
  },
);

test('with files, unread replies come before power loss, and other gaps after it', () => {
  const calibration = { unread: [], conventions: { files: {} }, showsVote: true };
  const hidden = { leader: 'show more', votes: 'pass claims' };
  const faults = { errors: false, damage: false, restarts: true, crashes: 'kill' };
  const remedies = classCaveats(calibration, hidden, faults).map(({ remedy }) => remedy);
  expect(remedies.slice(0, 3)).toEqual([
    'pass claims',
    "pass `files: 'power'` to hostRaft, in place of 'kill'",
    'show more',
  ]);
});

test('the remedy that enables most checks comes first, and reads that a store serves need none', () => {
  const hidden = {
    leader: 'show more',
    progress: 'show more',
    'entry terms': 'show the terms',
    'served reads': 'serve no reads',
  };
  expect(classCaveats({ unread: [], conventions: {} }, hidden, { restarts: true })).toEqual([
    { names: expect.arrayContaining(['Leader Heeded']), remedy: 'show more' },
    { names: ['Commit Own Term'], remedy: 'show the terms' },
    expect.objectContaining({ names: ['early replies to snapshots'], remedy: 'show more' }),
  ]);
});

test.each([
  ['voters', ['initial learners']],
  ['everyone', ['initial learners', 'initial non-members']],
])('if runs start only with %s, a pass omits %j', (initialMembers, names) => {
  const calibration = { unread: [], conventions: {}, initialMembers };
  expect(classCaveats(calibration, {}, { restarts: true })).toMatchObject([{ names }]);
});

test.each([
  [false, ['the log in memory']],
  [true, []],
])('with `showsLog` %p, a pass omits %j', (showsLog, names) => {
  const caveats = classCaveats({ unread: [], conventions: { showsLog } }, {}, { restarts: true });
  expect(caveats.flatMap((each) => each.names)).toEqual(names);
});
