/** The suite can fail: each planted bug fails a case, and each case fails for some bug. */
import { expect, test } from '@jest/globals';
import type { Peer } from '../../contract/index.ts';
import { leading } from '../../test/tier.ts';
import { conformanceCases } from './cases.ts';
import { MISTAKES } from './testing.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { PLANTED_BUGS } from '../../scenarios/bugs/index.ts';
import { LAB_ONLY_BUGS } from '../../scenarios/bugs/testing/lab-bugs.ts';

/**
 * For each planted bug, the cases that are designed to catch it. Most bugs fail other cases too.
 */
const CAUGHT: Readonly<Record<string, readonly string[]>> = {
  'double-vote': [
    'a server votes once in a term',
    'a candidate follows the leader of its term',
    'a server that hears from the leader keeps its vote',
  ],
  'votes-counted-not-collected': [
    'a vote that arrives twice counts once',
    'a network that loses, repeats and delays messages',
  ],
  'vote-of-any-term': ['a vote of an earlier term counts for nothing'],
  'vote-cleared-by-append': [
    'a restarted server has its log',
    'a request that arrives again does not cut what has been acknowledged since',
  ],
  'vote-kept-in-new-term': [
    'a split vote is followed by another election',
    'a server is free to vote again in a new term',
  ],
  'stale-vote-reply': [
    'a server that hears from no leader stands for election, and leads',
    'a command reaches every server, and each applies it',
  ],
  'length-only-comparison': [
    'a candidate whose log ends in an older term gets no vote, however long it is',
    'one server after the other is cut off',
  ],
  'vector-comparison': [
    'a candidate whose log ends in a newer term gets votes, however short it is',
  ],
  'any-candidate': [
    'a candidate with a shorter log of the same term gets no vote',
    'a new leader holds all that is committed',
    'servers crash one after the other, under load',
  ],
  'half-a-quorum': ['half of an even cluster elects nobody'],
  'half-quorum': ['less than a majority elects nobody'],
  'one-vote-too-many': [
    'a server without others leads, and commits',
    'a majority is enough to elect a leader',
  ],
  'new-term-old-leader': ['a deposed leader takes no command into its log'],
  'deaf-leader': [
    'a leader that was cut off follows its successor',
    'servers that reach the others one way only do not stop the cluster for good',
  ],
  'identical-timeouts': [
    'servers that start in the same moment elect a leader',
    'two of five servers never come back',
  ],
  'truncates-always': ['a message that arrives again changes nothing'],
  'matching-entry-rewritten': [
    'a message that arrives again changes nothing',
    'clocks run at different speeds',
  ],
  'entries-appended-not-placed': [
    'a request from before the snapshot does not touch the log after it',
  ],
  'kept-tail': [
    'a follower removes entries that conflict with those of its leader',
    'a majority goes on while the others are cut off, and they catch up',
  ],
  'previous-term-not-compared': [
    'a leader takes nothing for replicated that a follower has only refused',
    'leaders are cut off again and again, with entries that nobody else has',
  ],
  'unchecked-heartbeat': [
    'a follower applies none of its entries that the leader does not have',
    'two halves that only one server connects come together again',
  ],
  'commit-to-end-of-log': [
    'a follower applies none of its entries that the leader does not have',
    'a follower refuses entries for which it lacks the one before',
  ],
  'old-leader-obeyed': [
    'a leader of an older term is not obeyed',
    'a leader that was cut off follows its successor',
  ],
  'match-from-own-log': [
    'an acknowledgement counts for what it answers, not for what the leader has by then',
    'less than a majority commits nothing',
  ],
  'match-goes-back': ['acknowledgements that overtake each other do not set a leader back'],
  'reply-of-any-term': ['an acknowledgement of an earlier leadership says nothing about this one'],
  'hint-taken-for-match': [
    'a leader takes nothing for replicated that a follower has only refused',
  ],
  'hint-never-goes-back': [
    'a leader takes nothing for replicated that a follower has only refused',
  ],
  'no-retreat': [
    'a follower that was away gets what it missed',
    'a follower that lags behind the log gets the snapshot',
    'entries that arrive late and out of order do no harm',
  ],
  'slow-backtracking': [
    'connections that break',
    'a leader goes on leading and serves its clients, as long as nothing happens',
  ],
  'commit-by-counting': ['an entry of an older term is not committed by counting'],
  'most-frequent-match': ['the leader commits exactly what a majority holds'],
  'upper-median': ['half of an even cluster commits nothing'],
  'commit-one-short': [
    'less than a majority commits nothing',
    'a follower is told what is committed',
  ],
  'scan-stops-at-old-entry': [
    'a leader that restarts leads again only if it is elected',
    'a command that a minority took is lost, or committed everywhere',
  ],
  'same-index': [
    'commands that arrive together get places of their own',
    'disks are slow for a while, one after the other',
  ],
  'index-from-zero': ['the answer to a client says where its command is'],
  'forgotten-vote': [
    'a vote is remembered, also if the term was known before',
    'servers stand still for a while, and go on where they were',
  ],
  'early-vote': ['a vote leaves when it is durable', 'a follower takes no command into its log'],
  'early-ack': [
    'an acknowledgement leaves when the entries are durable',
    'a majority is enough to commit',
  ],
  'term-not-saved': ['a restarted server remembers its term'],
  'own-unwritten-entries-counted': [
    'a leader counts its own entries when they are durable',
    'all servers crash at once, in the middle of their writes',
  ],
  'tail-forgotten': ['a restarted server has its log'],
  'wiped-disk': ['what is committed survives when all servers restart'],
  'log-forgotten': ['a restarted server has its log'],
  'term-forgotten': [
    'a restarted server remembers its vote',
    'a restarted server remembers its term',
    'a server may crash again and again',
  ],
  'tail-misplaced': [
    'a server that restarts from a snapshot has the log after it',
    'a follower that was away for long gets a snapshot',
  ],
  'replays-all': [
    'a restarted server applies only what is committed',
    'an entry of an older term is committed with a later one of this term',
  ],
  'snapshot-past-applied': ['a snapshot covers what has been applied, and no more'],
  'snapshot-drops-suffix': ['a follower keeps the entries after a snapshot that fits its log'],
  'stale-snapshot-installed': ['a snapshot that arrives late changes nothing'],
  'late-snapshot': ['a snapshot that arrives late changes nothing'],
  'entries-in-place-of-snapshot': [
    'a follower that lacks only the last entry of a snapshot gets it',
  ],
  'request-below-snapshot-refused': [
    'a request from before the snapshot does not touch the log after it',
  ],
  'term-from-snapshot': ['a snapshot does not change the term'],
  'snapshot-awaited-for-ever': ['a snapshot that was lost is sent again'],
  'never-compacts': ['a snapshot takes the place of the log'],
  'change-before-own-commit': [
    'a new leader changes nothing before it has committed an entry of its own',
  ],
  'overlapping-changes': ['a change waits for the one before it'],
  'majority-of-all': ['a commit during a change needs a majority of the new voters'],
  'new-voters-commit': ['a commit during a change needs a majority of the old voters'],
  'one-old-voter': ['the only voter does not bring in others by itself'],
  'learners-counted': ['a learner does not count for a commit'],
  'configuration-not-reverted': [
    'a configuration that is removed from the log is in effect no more',
  ],
  'configuration-forgotten': ['a restarted server uses the newest configuration in its log'],
  'configuration-when-applied': [
    'a server that joins gets the log, and counts',
    'a leader that is removed goes when the others can do without it',
    'an election during a change needs a majority of the old voters',
  ],
  'snapshot-without-configuration': ['a snapshot carries the configuration'],
  'joint-for-ever': [
    'a change goes on under the next leader',
    'the cluster changes as a whole while its servers crash',
  ],
  'removed-voter-gives-up': ['a server whose removal is not committed may still lead'],
  'removed-server-heeded': [
    'servers are replaced one by one, under load',
    'a server that was removed while it was away does not disturb the others',
  ],
  'pre-vote-counted': ['support in a pre-vote is no vote'],
  'pre-vote-of-other-term': ['a pre-vote of another term is answered'],
  'dead-leader-remembered': [
    'two servers that seek support at once do not refuse each other for ever',
  ],
  'sent-twice': ['a follower that answers gets each entry once'],
  'snapshot-keeps-conflict': ['a snapshot replaces a log that ends otherwise'],
  'unconfirmed-read': ['a leader that was cut off answers no read from the past'],
  'read-before-own-commit': ['a new leader answers reads with all that is committed'],
  'read-quorum-one-short': ['a leader that was cut off answers no read from the past'],
  'read-at-follower': ['a follower that was cut off answers no read from the past'],
  'lease-from-answer': ['a leader that was cut off answers no read from the past'],
  'lease-during-transfer': ['a leader that hands over answers no read from the past'],
  'promise-forgotten': [
    'a leader answers no read from the past although its followers have restarted',
  ],
  'lease-without-margin': ['a leader that was cut off answers no read from the past'],
  'repeated-request': ['one server after the other is cut off'],
  'answer-not-kept': ['leaders are cut off again and again, with entries that nobody else has'],
  'sessions-not-captured': [
    'clients repeat their commands at servers that have restarted from snapshots',
  ],
  'sessions-expire-locally': [
    'clients repeat their commands at servers that have restarted from snapshots',
  ],
  'filtered-on-arrival': [
    'clients repeat their commands at servers that have restarted from snapshots',
  ],
  'answered-by-index': ['a majority goes on while the others are cut off, and they catch up'],
  'read-before-apply': ['a network that loses, repeats and delays messages'],
  'lease-until-step-down': ['a leader that was cut off answers no read from the past'],
  'pre-vote-spreads-no-term': [
    'the server with the newest log learns of a newer term, although nobody leads',
  ],
  'learner-campaigns': ['a learner neither votes nor leads'],
  'outgoing-voter-abstains': [
    'a voter that a change demotes votes for itself until the change is over',
  ],
  'hasty-heartbeats': [
    'a leader goes on leading and serves its clients, as long as nothing happens',
  ],
  'transfer-without-end': ['a leader whose successor is gone goes on leading'],
};

/** The same for other bugs. */
const CAUGHT_BESIDES: Readonly<Record<string, readonly string[]>> = {
  'term and vote are written in each step': ['nothing is written while nothing happens'],
  'voters are ranked once for each commit': [
    'a majority is counted anew when a server overtakes another',
  ],
  'heartbeats are sent twice': ['a heartbeat is one message to each follower'],
  'no snapshot is installed': ['a snapshot that is on its way is not sent again at once'],
  'the limit of entries is taken for bytes': ['entries that a follower has missed travel together'],
  'one message too many is sent ahead': [
    'no more messages are sent ahead than the configuration allows',
  ],
  'learners get nothing': [
    'a learner gets the log, and applies it',
    'a learner does not take over',
  ],
  'learners elect and lead': ['a learner neither votes nor leads'],
  'anybody is told to take over': ['the only voter does not bring in others by itself'],
  'a leader tells itself to take over': ['the leadership moves again and again, under load'],
  'nobody is told to take over': ['a leader hands over to the server that an operator names'],
  'a successor is told before it has the log': [
    'a successor that lags behind is brought up to date first',
  ],
  'pre-votes are never asked for': ['a server that cannot win does not raise its term'],
  'pre-votes are granted while there is a leader': [
    'a server that hears from a leader refuses a pre-vote',
  ],
  'reads are answered from memory': [
    'a leader that was cut off answers no read from the past',
    'a new leader answers reads with all that is committed',
  ],
  'refused writes are taken for done': ['disks refuse writes for a while, one after the other'],
};

/** Planted bugs that a Raft may have. */
const ALLOWED: Readonly<Record<string, string>> = {
  'entry-by-entry': 'a peer may ignore `maxEntriesPerMessage`; the tests of the lab find it',
  'snapshot-erased': "it erases the bytes of the lab's snapshots, which are data here",
};

const CATALOGUE = [...PLANTED_BUGS, ...LAB_ONLY_BUGS];
const planted = Object.fromEntries(CATALOGUE.map(({ name, peer }) => [name, peer]));
/** Uses a network that loses individual messages, on which most cases can run. */
const peers = Object.fromEntries(
  Object.entries({ ...planted, ...MISTAKES }).map(([name, peer]) => [name, onDatagrams(peer)]),
);

function onDatagrams(peer: Peer): Peer {
  const { inputs = [] } = peer;
  return { ...peer, inputs: inputs.filter((input) => input !== 'sendFailed') };
}

const pairs = Object.entries({ ...CAUGHT, ...CAUGHT_BESIDES }).flatMap(([bug, titles]) =>
  titles.map((title) => ({ bug, title })),
);

test('each planted bug is caught, or there is a reason', () => {
  const known = [...Object.keys(CAUGHT), ...Object.keys(ALLOWED)];
  expect(known.toSorted()).toEqual(CATALOGUE.map(({ name }) => name).toSorted());
  expect(Object.keys(CAUGHT_BESIDES).toSorted()).toEqual(Object.keys(MISTAKES).toSorted());
});

test('each fact and each scenario catches a bug', () => {
  // api/cluster/cluster.test.ts shows that the peer contract checks can fail.
  const claims = conformanceCases(planted['double-vote']!).filter(
    ({ tier }) => tier !== 'contract',
  );
  const idle = claims.filter((claim) => !pairs.some(({ title }) => title === claim.title));
  expect(idle.map(({ title }) => title)).toEqual([]);
});

const facts = new Set(
  conformanceCases(planted['double-vote']!).flatMap(({ tier, title }) =>
    tier === 'facts' ? [title] : [],
  ),
);

/** CI runs a sixth of the facts, which take a few steps each, and every sixtieth scenario. */
const sample = pairs.filter(({ title }, i) => i % (facts.has(title) ? 6 : 60) === 0);
const others = pairs.filter((pair) => !sample.includes(pair));

ciTest.each(leading([...sample, ...others], 4, sample.length))(
  '$bug: "$title"',
  ({ bug, title }) => {
    const { expected, check } = conformanceCases(peers[bug]!).find((each) => each.title === title)!;
    expect(expected).toBe('passes');
    expect(check).toThrow(
      expect.objectContaining({
        name: expect.stringMatching(/^(?:Nonconformity|SafetyViolation|LivenessViolation)$/),
      }),
    );
  },
);

ciTest.each(leading(Object.keys(ALLOWED).toReversed(), 0, 1))('%s fails no case', (bug) => {
  for (const { check } of conformanceCases(peers[bug]!)) expect(check).not.toThrow();
});
