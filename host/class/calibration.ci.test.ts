/** A guess about the messages and entries of a class is used only if the learning run proves it. */
import { expect, test } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import {
  ASYNC_CLASS,
  evaluationsOf,
  hostEdited,
  outcomeOf,
  runSeeds,
  type Edit,
} from './testing.ts';

const folder = temporaryFolder();

/** The transport wraps each reply in an envelope with a flag that is always true. */
const ENVELOPE: readonly Edit[] = [
  ['rpc: call,', 'rpc: async (to, request) => (await call(to, request)).body,'],
  [
    '(from, request) => raft.handle(from, request)',
    'async (from, request) => ({ ok: true, body: await raft.handle(from, request) })',
  ],
];
const GRANTS_ALL: Edit = ['!isUpToDate || (this.votedFor ?? from) !== from', 'false'];
const GRANTS_OLD: Edit = [
  'if (request.term < this.term)',
  "if (request.type !== 'RequestVote' && request.term < this.term)",
];

test('the flag of an envelope is not taken for a vote', async () => {
  const peer = await hostEdited(folder, ASYNC_CLASS, ENVELOPE);
  expect(peer.adapterTraits!.notes![0]).toContain('a vote is `body.success: true`');
  const results = runSeeds(peer, 1, 2);
  expect(outcomeOf(results)).toBeNull();
  expect(evaluationsOf(results, 'Vote Once')).toBeGreaterThan(0);
});

test('the flag of an envelope does not turn a request into a reply', async () => {
  const peer = await hostEdited(folder, ASYNC_CLASS, [
    ['rpc: call,', 'rpc: (to, body) => call(to, { ok: true, body }),'],
    ['raft.handle(from, request)', 'raft.handle(from, request.body)'],
    GRANTS_ALL,
  ]);
  expect(peer.adapterTraits?.notes).not.toContainEqual(expect.stringContaining('not learned'));
  expect(runSeeds(peer, 1, 10).at(-1)!.violation?.property).toBe('Election Restriction');
});

test.each([
  ['of its own term', [GRANTS_ALL], 'Election Restriction'],
  ['at all', [GRANTS_ALL, GRANTS_OLD], 'Stale Messages Ignored'],
] as const)('a class that refuses no vote %s still fails', async (_, edits, check) => {
  const peer = await hostEdited(folder, ASYNC_CLASS, edits);
  expect(runSeeds(peer, 1, 10).at(-1)!.violation?.property).toBe(check);
});

test('a flag that never changes is not used, and the lost checks are named', async () => {
  const peer = await hostEdited(folder, ASYNC_CLASS, [GRANTS_ALL, GRANTS_OLD]);
  expect(peer.adapterTraits?.notes).toContainEqual(
    expect.stringMatching(/^not checked: Vote Once, Election Restriction/),
  );
});

test('an error of `content` is reported, although the class catches it', async () => {
  const catches: Edit = [
    'saveEntries: storage.append',
    'saveEntries: async (...all) => { try { await storage.append(...all); } catch {} }',
  ];
  const peer = await hostEdited(folder, ASYNC_CLASS, [catches], {
    content: ({ command }) => ({ command: command.value }),
  });
  expect(runSeeds(peer, 1)[0]!.violation?.message).toContain(
    'the option `content` threw for {"term":1,"command":null}',
  );
});

test('an option that returns undefined leaves the case to inference', async () => {
  const edits: Edit[] = [
    ['raft.propose(command)', "raft.propose({ op: 'set', value: command })"],
    [
      '{ apply, snapshot, restore }',
      '{ apply: (index, { value }) => apply(index, value), snapshot, restore }',
    ],
  ];
  const undecided = (): undefined => undefined;
  const options = { content: undecided, claims: undecided, kind: undecided, timer: undecided };
  const inferred = await hostEdited(folder, ASYNC_CLASS, edits);
  const peer = await hostEdited(folder, ASYNC_CLASS, edits, options);
  expect(peer.adapterTraits?.notes).toEqual(inferred.adapterTraits?.notes);
  expect(outcomeOf(runSeeds(peer, 1, 5))).toBeNull();
});
