/** A violation's sentence states what was observed, and each guess follows it as a note. */
import { expect, test } from '@jest/globals';
import { run } from '../../index.ts';
import { editedSecond, editedTemplate } from '../../test/edited-peers.ts';
import { foundAlarm } from '../../test/first-alarm.ts';
import { foundRun } from '../../test/found-seed.ts';
import { replaySaved } from '../../test/peers/saved.ts';

test('a view that is right is not blamed for entries that the Raft has dropped', () => {
  const peer = editedSecond([
    'agrees ? entriesBetween(state, snapshot.index, lastIndex(state)) : []',
    '[]',
  ]);
  const { notes, message } = replaySaved(peer, 'view loses its tail').violation;
  expect(notes.map(({ code }) => code)).toEqual(['view-differs']);
  expect(message).toMatch(/^n\d /);
});

test('a leader that keeps its role in a new term is not said to be elected', () => {
  const peer = editedTemplate([
    "  state.role = 'follower';\n  state.term = term;",
    `if (state.role === 'leader') { state.term = term; state.votedFor = NONE; return saveTermAndVote(server); }
    state.role = 'follower'; state.term = term;`,
  ]);
  expect(replaySaved(peer, 'leader keeps its role').violation.message).toMatch(
    /^n\d became leader of term \d+, which n1 had already led.$/,
  );
});

const CANCEL = "effects.push({ type: 'cancelTimer', timer: 'election' });";
const IF_LEADER = "  if (state.role === 'leader') {\n    effects.push({ type: 'cancelTimer'";

test.each([
  ['a deposed leader', "'heartbeat' }, electionTimer(config));", "'heartbeat' });"],
  [
    'a new candidate',
    'effects.push(electionTimer(config));\n  const lastLogIndex',
    'const lastLogIndex',
  ],
  ['a voter', 'effects.push(electionTimer(config));\n  }\n  send', `${CANCEL} } send`],
  ['a losing candidate', IF_LEADER, `if (state.role === 'candidate') ${CANCEL} ${IF_LEADER}`],
])('the default checks find that %s has lost its timer', (name, ...edit) => {
  expect(foundAlarm(name, 3_000, editedTemplate(edit)).what).toMatch(/^Liveness After Heal/);
});

test('a witness that never sets a timer passes', () => {
  const peer = editedTemplate(
    [
      'effects: [electionTimer(config)] };',
      'effects: config.id === 5 ? [] : [electionTimer(config)] };',
    ],
    [
      'effects: server.effects };',
      "effects: server.effects.filter((it) => config.id !== 5 || it.type !== 'setTimer') };",
    ],
  );
  // If the others need its vote, a witness with the newest log does block every election.
  const { verdict } = foundRun(
    'a recovery of all servers',
    100,
    (seed) => run(peer, { seed, servers: 5 }),
    ({ schedule: { config } }) =>
      config.healAtUs < config.durationUs && config.lostForGood === undefined,
  );
  expect(verdict).toBe('pass');
});
