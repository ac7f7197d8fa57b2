import { expect, test } from '@jest/globals';
import { hostVariant } from '../../test/http/programs.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { hostRaft } from '../host-raft.ts';
import { ASYNC_CLASS, hostEdited, runSeeds, STORE_CLASS } from './testing.ts';

const ofClass =
  (edits, options = {}, files = ASYNC_CLASS) =>
  () =>
    hostEdited(temporaryFolder(), files, edits, { acknowledges: 'committed', ...options });
const ofProgram =
  (...adapter) =>
  () =>
    hostVariant({ adapter });
const loading = (field) => ofClass([['storage.entries()', `storage.entries(), ${field}`]]);
const classShowing = (field) => ofClass([['matchIndex };', `matchIndex, ...{ ${field} } };`]]);
const programShowing = (field) => ofProgram(['matchIndex };', `matchIndex, ...{ ${field} } };`]);
const executing = (field) =>
  ofProgram(
    ['launch })', 'launch, refused })'],
    [
      /propose: .*/,
      `async execute({ f, key, value }) {
        const response = await post('/keys/' + key, { value });
        if (response.status === 421) return refused;
        if (!response.ok) throw new Error('the outcome is unknown');
        return f === 'read' ? (await response.json()).${field} : undefined;
      },`,
    ],
  );
const anyReply = ({ term }, _from, _to, request) =>
  request?.type === 'AppendEntries'
    ? { term, match: request.prevLogIndex + request.entries.length }
    : undefined;
const droppingFalse = ofClass([['() => raft.read()', 'async () => void (await raft.read())']]);

const notesOf = (peer) => peer.adapterTraits.wrongAnswers();

test.each([
  ['a vote that is not loaded', 'loaded from `storage`', loading('votedFor: null')],
  ['a snapshot that is not loaded', 'loaded from `storage`', loading('snapshot: null')],
  [
    'the next index as the match index',
    '`show().matchIndex`',
    classShowing('matchIndex: raft.nextIndex'),
  ],
  ['another leader', '`show().leader`', classShowing('leader: leader && (leader % 3) + 1')],
  [
    'a class among its own peers',
    '`others`',
    ofClass([['{ id, others, storage, call', '{ id, peers: others, storage, call']]),
  ],
  ['a constant term', '`show().term`', classShowing('term: 0')],
  ['a rejection that claims entries', '`claims`', ofClass([], { claims: anyReply })],
  ['claims of the term alone', '`claims`', ofClass([], { claims: ({ term }) => ({ term }) })],
  [
    'a refusal for every error',
    '`execute`',
    ofClass([['if (error instanceof NotLeader) ', '']], {}, STORE_CLASS),
  ],
  [
    'a commit index that is too high',
    '`show().commitIndex`',
    programShowing('commitIndex: commitIndex + 1'),
  ],
  ['a constant vote', '`show().votedFor`', programShowing('votedFor: null')],
  ['a log without its first entry', '`show().log`', programShowing('log: log.slice(1)')],
  [
    'a server among its own peers',
    '`launch`',
    ofProgram(['others, launch', 'peers: others, launch']),
  ],
  [
    'a read that throws',
    'no route',
    ofClass(
      [['return await store.get(operation.key)', "throw new Error('no route')"]],
      {},
      STORE_CLASS,
    ),
  ],
  ['the wrong field of a response', '`execute`', executing('result')],
])('the first note on %s names %s', async (_, member, host) => {
  expect(notesOf(await host())[0]?.text).toContain(member);
});

test('a note has the member, the question and both values, and changes no run', async () => {
  const peer = await droppingFalse();
  const [before] = runSeeds(peer, 1);
  expect(notesOf(peer)).toEqual([
    {
      code: 'wrong-answer',
      text: 'A scripted run got a wrong answer from `read`. Does a follower that is cut off serve a read? Expected false, seen true. The mistake is in the adapter or in the Raft.',
    },
  ]);
  expect(notesOf(peer)).toBe(notesOf(peer));
  expect(runSeeds(peer, 1)[0].hash).toBe(before.hash);
});

test.each([
  ['examples/class/adapter.ts', { showsLog: true, acknowledges: 'committed' }],
  ['examples/class/store-adapter.ts', { showsLog: true, acknowledges: 'committed' }],
  ['examples/class/wal-adapter.ts', { files: 'power' }],
  ['examples/reducer/adapter.ts', { showsLog: true }],
  ['examples/http/adapter.ts', { stubs: { http: './http.ts' } }],
  ['examples/express/adapter.ts', { main: 'server.js', restarts: false }],
  ['test/guests/operated-adapter.ts', {}],
  ['test/guests/session-adapter.ts', {}],
  ['test/guests/sync-adapter.ts', {}],
  ['test/guests/timed-adapter.ts', {}],
])('%s gets no note', async (entry, options) => {
  expect(notesOf(await hostRaft({ entry, ...options }))).toEqual([]);
});

test('a program with a correct `execute` gets no note', async () => {
  expect(notesOf(await executing('value')())).toEqual([]);
});

test('a global that the realm lacks is not blamed on the class', async () => {
  const gap = "...(storage.term > 0 && { locale: new Intl.Locale('en') })";
  expect(notesOf(await loading(gap)())).toMatchObject([{ code: 'omitted-run' }]);
});
