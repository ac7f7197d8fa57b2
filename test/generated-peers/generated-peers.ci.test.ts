/** A default check must pass every generated pure peer, and each edit must really change a peer. */
import { isDeepStrictEqual } from 'node:util';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { run } from '../../index.ts';
import { runSchedule } from '../../sim/run.ts';
import { toDecisions } from '../../sim/to-decisions.ts';
import { OF_PURE_TEMPLATE } from '../../tools/mutants/designs.ts';
import { redefine, replace } from '../../tools/mutants/edits.ts';
import { VARIANTS } from '../../tools/mutants/second/variants.ts';
import { firstAlarm } from '../first-alarm.ts';
import { second } from '../recovery/peers.ts';
import { sized } from '../tier.ts';
import { anyPeer, peerOf, ROWS } from './choices.ts';
import { DESIGNS } from './designs.ts';
import { replaySaved } from '../peers/saved.ts';
import { foundSchedule, foundSeed } from '../found-seed.ts';

const PEERS = sized(24);
const SEEDS = sized(2);

function alarmIn(peer, name) {
  const { violation } = replaySaved(peer, name);
  return violation && `${violation.property}: ${violation.code}`;
}

test.each([
  ['a removed server is known only from the views', 'blobs'],
  ['a voter that the views require is lost for good', 'blobs'],
  ['a leader without a quorum steps down late', 'rare-quorum-checks pre-candidates'],
  [
    'a slow heartbeat repeats a lost append',
    'timers-50x commit-at-heartbeats save-at-each-append pre-candidates stored-commit',
  ],
  [
    'the server to remove becomes the leader',
    'one-chunk-per-heartbeat requested-snapshots never-removes-itself',
  ],
  ['no server has counted its ticks to the end yet', 'slow-ticks elections-10x pre-candidates'],
  [
    'a queued change brings back a removed server',
    'one-entry-per-message step-back-to-start broadcast-each-commit one-write-per-entry trailing-entries vote-for-winner catches-up-first stops-when-removed leader-resumes sole-voter-starts stores-first',
  ],
  [
    'a leader with one-way links steps down late',
    'noop-on-demand silent-vote-refusals rare-quorum-checks unlimited-batches only-at-heartbeats step-back-to-start one-write-per-entry one-chunk-per-heartbeat reads-at-heartbeats maps-and-sets compacts-rarely pre-candidates forwarded-proposals never-removes-itself fixed-membership leader-resumes',
  ],
  ['a hidden log may be the newer one', 'hidden'],
  [
    "a later snapshot covers a resuming leader's lost entries",
    'broadcast-each-commit reads-at-heartbeats trailing-entries leader-resumes',
  ],
  [
    'a leader holds a change for over 200 steps',
    'ticks timers-5x step-back-to-start pipelining commit-at-heartbeats limits-open-calls pre-candidates catches-up-first never-removes-itself sole-voter-starts',
  ],
])('a run passes in which %s', (name, edits) => {
  const peer = peerOf({ raft: 'second', edits: edits.split(' ') });
  expect(replaySaved(peer, name).verdict).toBe('pass');
});

test("a group of writes may replace a vote by the term's winner before that vote is sent", () => {
  const edits =
    'noop-on-demand only-at-heartbeats hint-without-term pipelining save-at-each-append never-compacts trailing-entries pre-candidates vote-for-winner forwarded-proposals catches-up-first';
  const peer = peerOf({ raft: 'second', edits: edits.split(' ') });
  const replacesPendingVote = (schedule) => {
    const pending = new Map();
    let hasReplaced = false;
    const step = (config, state, input) => {
      if (input.type === 'persisted' && input.token >= pending.get(config.id)?.token)
        pending.delete(config.id);
      const result = peer.step(config, state, input);
      for (const saved of result.effects.filter(({ type }) => type === 'saveHardState')) {
        const { term, votedFor = 0 } = pending.get(config.id) ?? {};
        hasReplaced ||= saved.term === term && ![0, config.id, saved.votedFor].includes(votedFor);
        pending.set(config.id, saved);
      }
      return result;
    };
    const init = (config, ...rest) => (pending.delete(config.id), peer.init(config, ...rest));
    runSchedule({ ...peer, init, step }, schedule);
    return hasReplaced && schedule.config.freedoms.includes('grouped-writes');
  };
  // Fewer than one run in several thousand has this situation.
  const draw = (seed) => toDecisions(peer, run(peer, { seed }).schedule).schedule;
  const schedule = foundSchedule('a replaced vote', 100_000, draw, replacesPendingVote);
  expect(runSchedule(peer, schedule).verdict).toBe('pass');
});

test('a peer without claims may start in the term of its last entry', () => {
  const edits =
    'timers-halved silent-vote-refusals rare-quorum-checks apply-one-by-one one-write-per-entry refuses-early-reads no-claims requested-snapshots pre-candidates vote-for-winner catches-up-first fixed-membership entries-before-term stored-commit stores-first';
  const peer = peerOf({ raft: 'second', edits: edits.split(' ') });
  const startsBehindLog = (seed) => {
    let isBehind = false;
    const init = (config, disk, ...rest) => {
      isBehind ||= disk.entries.at(-1)?.term > disk.term;
      return peer.init(config, disk, ...rest);
    };
    run({ ...peer, init }, { seed });
    return isBehind;
  };
  expect(
    firstAlarm(peer, 1, foundSeed('a log ahead of its term', 10_000, startsBehindLog)),
  ).toBeNull();
});

test('a leader may resume its term when a message of that term arrives', () => {
  const peer = second(
    DESIGNS['leader-resumes'],
    (source) =>
      source.replace(
        /(won\?\.term === state.term .*\{)[^]*?\}\];/,
        '$1 state.resumes = state.term;',
      ),
    redefine(
      'handle(server, input)',
      `const { state } = server;
      if (state.resumes !== state.term || state.role !== 'follower' || input.message?.term !== state.term)
        return original(server, input);
      state.resumes = -1;
      becomeLeader(server);
      state.unsynced = [{ token: state.token, index: lastIndex(state) }];`,
    ),
  );
  for (const claims of [peer.claims, undefined])
    for (const name of ['leader resumes late 1', 'leader resumes late 2'])
      expect(replaySaved({ ...peer, claims, storage: 'log' }, name).verdict).toBe('pass');
});

test('a peer with blobs that forgets its members is not excused by them', () => {
  const forgets = replace(
    'refreshConfiguration(state);\n  resetElectionTimer',
    'if (durable.term > 0) state.configuration = { voters: [], outgoing: [], learners: [] }; resetElectionTimer',
  );
  const peer = { ...second(DESIGNS['fixed-membership'], forgets, DESIGNS.blobs), storage: 'blobs' };
  expect(alarmIn(peer, 'members forgotten')).toMatch(/^Liveness After Heal/);
});

test('a request that has failed is judged again with the shown members', () => {
  const peer = second(
    VARIANTS['no-acknowledgements'],
    redefine(
      'onReconfigure(server, id, wanted)',
      `const { voters, learners } = server.state.configuration;
      const members = [...wanted.voters, ...wanted.learners];
      const grows = voters.every((it) => wanted.voters.includes(it)) && learners.every((it) => members.includes(it));
      if (grows) original(server, id, wanted); else refuse(server, id);`,
    ),
    redefine(
      'appendOwn(server, entry)',
      "original(server, entry); if (entry.kind === 'config') server.state.changeTerm = entry.term;",
    ),
    redefine(
      'releaseReads(server)',
      'if (server.state.changeTerm !== server.state.term) original(server);',
    ),
    DESIGNS.blobs,
  );
  expect(alarmIn({ ...peer, storage: 'blobs' }, 'read after a refused change')).toBe(
    'Liveness After Heal: not-answered',
  );
});

test('long election timeouts do not excuse reads that wait for a faulty follower', () => {
  const waits = redefine(
    'isConfirmed({ config, state }, round)',
    'return state.configuration.voters.every((id) => id === config.id || progressOf(state, id).round >= round);',
  );
  const peer = second(VARIANTS['elections-10x'], DESIGNS['pre-candidates'], waits);
  expect(alarmIn(peer, 'read waits for a faulty follower')).toBe(
    'Availability During Faults: not-served',
  );
});

test("a leader's rare quorum check does not excuse followers that campaign too late", () => {
  const hesitates = redefine(
    'onElectionTimeout(server)',
    `const { state, config } = server;
    const follows = state.leader !== 0 && state.leader !== config.id;
    if (follows && (state.waits = (state.waits ?? 0) + 1) % 60) resetElectionTimer(server); else original(server);`,
  );
  const peer = second(VARIANTS['rare-quorum-checks'], DESIGNS['pre-candidates'], hesitates);
  for (const name of ['late campaign 1', 'late campaign 2'])
    expect(alarmIn(peer, name)).toBe('Availability During Faults: no-leader');
});

test('a correct pure peer passes', async () => {
  const firstSeed = fc.noShrink(fc.integer({ min: 1, max: 1_000_000 }));
  await fc.assert(
    fc.property(anyPeer, firstSeed, (choices, first) => {
      expect(firstAlarm(peerOf(choices), SEEDS, first)).toBeNull();
    }),
    { seed: 1, numRuns: PEERS },
  );
});

test('every variant and design is drawn, except those that only combine others', async () => {
  const drawn = (await fc.sample(anyPeer, { seed: 1, numRuns: 500 })).flatMap(({ edits }) => edits);
  const known = Object.keys({ ...VARIANTS, ...OF_PURE_TEMPLATE, ...DESIGNS });
  expect(known.filter((name) => !drawn.includes(name))).toEqual([
    'unchanged',
    'one-entry-per-heartbeat',
    'step-back-per-heartbeat',
    'slow-and-undeclared',
  ]);
});

/** These starts are rare, so each has a saved run that reaches it. */
const SAVED = ['takes its term from its log', 'leads and commits at once'];

/** Runs the peer that `watch` returns until it calls `found`, which ends its run by throwing. */
function occurs(name, watch) {
  let isFound = false;
  const peer = watch(() => {
    isFound = true;
    throw new Error('found');
  });
  if (SAVED.includes(name)) replaySaved(peer, `a start ${name}`);
  else firstAlarm(peer, 20);
  return isFound;
}

const DECLARATIONS = {
  'no-claims': 'claims',
  'no-kinds': 'kinds',
  'unique-ids': 'design',
  'fixed-membership': 'inputs',
};

test.each(Object.entries(DECLARATIONS))('%s changes the member `%s`', (name, member) => {
  const textOf = (...edits) => String(peerOf({ raft: 'second', edits })[member]);
  expect(textOf(name)).not.toBe(textOf());
});

const BEHAVIOURS = Object.entries(ROWS)
  .flatMap(([raft, rows]) => rows.flat().map((name) => [name, raft]))
  .filter(([name]) => !(name in DECLARATIONS));

const outcomeOf = (peer, { state, effects }) => [
  effects,
  state.leader,
  state.votes,
  peer.view(state).progress,
];

test.each(BEHAVIOURS)('%s reacts to some input otherwise than the plain Raft', (name, raft) => {
  const pair = [peerOf({ raft, edits: [name] }), peerOf({ raft, edits: [] })];
  function inLockstep(found) {
    function both(call) {
      const results = pair.map(call);
      if (!isDeepStrictEqual(...pair.map((peer, i) => outcomeOf(peer, results[i])))) found();
      return { state: results.map(({ state }) => state), effects: results[0].effects };
    }
    return {
      ...pair[0],
      init: (config, durable) => both((peer) => peer.init(config, durable)),
      step: (config, states, input) => both((peer, i) => peer.step(config, states[i], input)),
      view: ([state]) => pair[0].view(state),
    };
  }
  expect(occurs(name, inLockstep)).toBe(true);
});

test.each([
  [
    'resumes its term',
    ['leader-resumes'],
    (state, disk) => state.role === 'leader' && state.term === disk.term,
  ],
  ['takes its term from its log', ['entries-before-term'], (state, disk) => state.term > disk.term],
  [
    'leads and commits at once',
    ['stored-commit', 'sole-voter-starts', 'blocking-writes'],
    (state, disk) => state.role === 'leader' && state.commitIndex > disk.commitIndex,
  ],
])('some restarted server %s', (name, edits, holds) => {
  const peer = peerOf({ raft: 'second', edits });
  const watch = (found) => ({
    ...peer,
    init(config, durable) {
      const result = peer.init(config, durable);
      return holds(result.state, durable) ? found() : result;
    },
  });
  expect(occurs(name, watch)).toBe(true);
});
