/** What the trial run says about a class that is wired wrongly, or that encodes its messages. */
import { describe, expect, test } from '@jest/globals';
import { hideWarnings } from '../../test/expected-warnings.ts';
import { leading } from '../../test/tier.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { runSchedule } from '../../sim/run.ts';
import { Vocabulary } from './messages.ts';
import { ASYNC_CLASS, drawSeed, hostEdited } from './testing.ts';

hideWarnings('RAFT_SIM_STORES_NOTHING');

const host = (...edits) => hostEdited(temporaryFolder(), ASYNC_CLASS, edits);
const trialOf = async (...edits) => (await host(...edits)).adapterTraits.failedTrial;
const showing = (field) => ['matchIndex };', `matchIndex, ...{ ${field} } };`];
const applying = (apply) => ['machine: { apply,', `machine: { apply: ${apply},`];

test('a working class has no shortfall', async () => {
  expect(await trialOf()).toBeUndefined();
});

test.each(
  leading(
    [
      ['never passed a proposed command', applying('() => {}')],
      ['sent no message', ['await raft.start();', '']],
      ['not at that index', applying('(index, command) => apply(index - 1, command)')],
      ['had commit index 0', showing('commitIndex: 0')],
    ],
    2,
  ),
)('the shortfall says: %s', async (text, edit) => {
  expect((await trialOf(edit)).shortfall).toContain(text);
});

test('a flood ends the trial run', async () => {
  const flood =
    'rpc: function again(to, m) { return call(to, m).finally(() => void (m.entries && again(to, m))); },';
  expect((await trialOf(['rpc: call,', flood])).shortfall).toContain('without any pause');
});

test.each(
  leading(
    [
      'async () => { try { id(); } catch {} return null; }',
      '() => Promise.resolve().then(() => id()).catch(() => null)',
    ],
    1,
  ),
)('the error is found that %s swallows', async (rpc) => {
  const { caught } = await trialOf(['rpc: call,', `rpc: ${rpc},`]);
  expect(caught()).toEqual([
    { code: 'swallowed-error', text: 'TypeError: id is not a function (adapter.ts:10)' },
  ]);
});

describe('numbers in strings', () => {
  const encoding = (prefix) =>
    host(
      [
        '  const raft =',
        `const map = (m, f) => m && Object.fromEntries(Object.entries(m).map(([k, v]) => [k, /term|index/i.test(k) ? f(v) : v]));
      const encode = (m) => map(m, (v) => '${prefix}' + v), decode = (m) => map(m, (v) => Number(v.slice(${prefix.length})));
      const raft =`,
      ],
      ['rpc: call,', 'rpc: (to, m, ...rest) => call(to, encode(m), ...rest).then(decode),'],
      ['raft.handle(from, request)', 'raft.handle(from, decode(request)).then(encode)'],
    );

  test('are read like numbers', async () => {
    const [plain, encoded] = [await host(), await encoding('')];
    expect(encoded.adapterTraits.notes).toEqual(plain.adapterTraits.notes);
    expect(encoded.adapterTraits.caveats).toEqual(plain.adapterTraits.caveats);
    const { peer, schedule } = drawSeed(encoded, 1);
    const sent = [];
    const claims = (message) => (sent.push(message), message.claims);
    runSchedule({ ...peer, claims }, schedule);
    expect(sent[0]).toMatchObject({ type: 'RequestVote', claims: { term: 1 } });
  });

  test('that cannot be read rename no message, and are not tested', async () => {
    const { kinds, adapterTraits } = await encoding('#');
    expect(kinds).toMatchObject({ RequestVote: 'vote request', PreVote: null });
    expect(adapterTraits.caveats).toContainEqual(
      expect.objectContaining({
        names: ['claims'],
        why: expect.stringContaining(
          'RequestVote, RequestVoteReply, AppendEntries, AppendEntriesReply',
        ),
      }),
    );
  });
});

test('an unseen message with a list is not taken for AppendEntries', () => {
  const vocabulary = new Vocabulary({});
  const sent = { to: 2, body: { type: 'Forward', commands: [] }, call: 0, request: null };
  expect(vocabulary.read(sent, 1, { term: 1, vote: 0 }).type).toBe('Other');
});
