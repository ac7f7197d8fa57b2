/** Explains why no leader is elected. */
import { NONE, type PeerId } from '../../contract/peer.ts';
import { electorateOf, isQuorum } from '../../sim/check/quorum.ts';
import type { FindingKind } from './kinds.ts';
import { votersFor, type StepRule } from './deviations.ts';
import { repeated, REPEATS } from './stalled-replication.ts';
import {
  actionsOf,
  endOf,
  inputOf,
  isFromLeader,
  isUpToDate,
  lead,
  leadAt,
  namesOf,
  stepsDown,
  type Lead,
  type ServerStep,
  type Steps,
} from './steps.ts';
import { changedFields, findTurningPoints } from './turning-point.ts';

/** Ways to stand in the way of an election. Each counts only if it goes on until the run ends. */
const REFUSALS: readonly (readonly [weight: number, kind: FindingKind, check: StepRule])[] = [
  [83, 'ignored-majority', ignoresMajority],
  [82, 'refused-vote', refusesVote],
  [81, 'ignored-newer-term', ignoresNewerTerm],
  [80, 'ignored-pre-vote', ignoresPreVote],
  [79, 'ignored-older-term', ignoresOlderTerm],
  [78, 'skipped-voter', skipsVoter],
  [77, 'stayed-follower', staysFollower],
  [75, 'discouraging-pre-vote', answersPreVote],
  [68, 'postponed-election', postponesElection],
  [60, 'discarded-pre-vote', discardsPreVote],
];

/** Returns the leads for a cluster that has had no leader since event `since`. */
export function traceElections(steps: Steps, since: number): Lead[] {
  const late = (since + steps.recording.length) >> 1;
  const refusals = REFUSALS.flatMap(([weight, kind, check]) => {
    const found = steps.all.filter((step) => check(step, steps) !== false);
    const lasting = new Set(found.filter(({ number }) => number >= late).map(({ node }) => node));
    const same = found.filter(({ node }) => lasting.has(node));
    if (same.length < 2) return [];
    const first = same[0]!;
    return [
      lead(first, weight, kind, `${check(first, steps)}${repeated(same)}`),
      ...findTurningPoints(steps, first, weight - 8),
      // The message may misstate its sender's log or term.
      ...leadAt(
        first.meaning?.endsWith(' request') ? steps.senderOf(first.arrived) : null,
        weight - 6,
        'sent-unsupported',
        ({ after }) =>
          `sent the ${first.arrived!.says} that n${first.node} does not support, with a log that ends at ${endOf(after.log)}`,
        first.node,
      ),
    ];
  });
  const timers = steps.ids.flatMap((id) => [
    ...traceTimer(steps, id),
    ...traceRetirement(steps, id),
  ]);
  return [...refusals, ...timers, ...lockstep(steps)];
}

/** Whether the leader that a server follows is really in office. */
export function hasLiveLeader({ number, before }: ServerStep, { recording }: Steps): boolean {
  return before.leader !== NONE && recording.viewAt(before.leader, number)?.role === 'leader';
}

/** Whether the sender of a step's message could get the receiver's vote, as far as logs go. */
function isEligible(step: ServerStep, steps: Steps): boolean {
  const candidate = steps.senderOf(step.arrived)?.after;
  if (candidate === undefined || candidate.term < step.before.term) return false;
  return isUpToDate(candidate.log, step.before.log) && !hasLiveLeader(step, steps);
}

function answers({ arrived, event }: ServerStep): boolean {
  return event.effects.some((each) => each.type === 'send' && each.to === arrived?.from);
}

/** Whether a vote request is granted, at once or later: a handler may first await a write. */
export function isGranted(step: ServerStep, steps: Steps): boolean {
  const { node, number, arrived } = step;
  const term = steps.senderOf(arrived)?.after.term;
  for (const { after } of steps.of(node, number)) {
    if (after.term === term && after.votedFor === arrived!.from) return true;
    if (after.term > (term ?? 0)) break;
  }
  return false;
}

function refusesVote(step: ServerStep, steps: Steps): string | false {
  const { arrived, meaning, before, after } = step;
  if (meaning !== 'vote request' || after.votedFor === arrived!.from) return false;
  const hasVoted = before.votedFor !== NONE && steps.senderOf(arrived)?.after.term === before.term;
  if (hasVoted || !isEligible(step, steps) || isGranted(step, steps)) return false;
  return `did not grant ${inputOf(step)}, although it had not voted in that term and its own log ends at ${endOf(before.log)}`;
}

function ignoresPreVote(step: ServerStep, steps: Steps): string | false {
  if (step.meaning !== 'pre-vote request' || answers(step) || !isEligible(step, steps))
    return false;
  return `did not answer ${inputOf(step)}, although there was no leader and its own log ends at ${endOf(step.before.log)}`;
}

/** Claims do not say whether a pre-vote is granted, but a granted one changes the candidate. */
function isDiscarded(step: ServerStep, steps: Steps): boolean {
  const { before, after } = step;
  if (step.meaning !== 'pre-vote reply' || after.term > before.term) return false;
  const request = steps.senderOf(step.arrived);
  if (request?.meaning !== 'pre-vote request' || !isEligible(request, steps)) return false;
  return actionsOf(step).length === 0 && changedFields(steps, step).length === 0;
}

function answersPreVote(step: ServerStep, steps: Steps): string | false {
  if (step.meaning !== 'pre-vote request') return false;
  const reply = steps.sentBy(step.number).find(({ to }) => to === step.arrived!.from);
  const receiver = reply && steps.receiverOf(reply);
  if (receiver === undefined || !isDiscarded(receiver, steps)) return false;
  return `answered ${inputOf(step)} with ${reply!.says}, which did not count, although there was no leader and its own log ends at ${endOf(step.before.log)}`;
}

function discardsPreVote(step: ServerStep, steps: Steps): string | false {
  return isDiscarded(step, steps) && `did nothing on ${inputOf(step)}`;
}

function ignoresNewerTerm(step: ServerStep, steps: Steps): string | false {
  const { arrived, after } = step;
  if (arrived === null || arrived.term <= after.term || hasLiveLeader(step, steps)) return false;
  // It may enter the term in memory only once it has written it.
  if (step.event.effects.some((each) => each.type === 'saveHardState' && each.term >= arrived.term))
    return false;
  return `stayed in term ${after.term} after ${inputOf(step)}`;
}

function ignoresOlderTerm(step: ServerStep, steps: Steps): string | false {
  const { arrived, meaning, before } = step;
  if (meaning === null || meaning.endsWith(' reply') || answers(step)) return false;
  const term = steps.senderOf(arrived)?.after.term ?? Infinity;
  if (term >= before.term || (steps.finalView(arrived!.from)?.term ?? Infinity) > term)
    return false;
  return `did not answer ${inputOf(step)}, so that server never learns of term ${before.term}`;
}

function stands({ before, after }: ServerStep): boolean {
  return after.role === 'candidate' && after.term > before.term;
}

function ignoresMajority(step: ServerStep, steps: Steps): string | false {
  const { node, number, arrived, after } = step;
  // A sole voter has its majority as soon as it stands.
  const isVote = (arrived?.vote === node && arrived.term === after.term) || stands(step);
  if (!isVote || after.role !== 'candidate') return false;
  const configuration = steps.configurationOf(after);
  const voters = votersFor(step, steps);
  if (configuration === null || !isQuorum(configuration, (id) => voters.has(id))) return false;
  const next = steps
    .of(node, number)
    .find((each) => each.after.role !== 'candidate' || each.after.term !== after.term);
  if (next?.after.role === 'leader') return false;
  return `had the votes of ${namesOf(voters)} in term ${after.term}, a majority, and did not take office`;
}

function requestedFrom({ number }: ServerStep, steps: Steps): PeerId[] {
  return steps
    .sentBy(number)
    .filter((each) => steps.meaningOf(each)?.endsWith('vote request') === true)
    .map(({ to }) => to);
}

function skipsVoter(step: ServerStep, steps: Steps): string | false {
  // The tasks of a hosted program may send their requests in later steps.
  if (!steps.showsLog) return false;
  const asked = requestedFrom(step, steps);
  const configuration = asked.length === 0 ? null : steps.configurationOf(step.after);
  if (configuration === null) return false;
  const skipped = electorateOf(configuration).filter(
    (id) => id !== step.node && !asked.includes(id),
  );
  return skipped.length > 0 && `campaigned without asking the voters ${namesOf(skipped)}`;
}

function staysFollower(step: ServerStep, steps: Steps): string | false {
  const { node, number, before } = step;
  if (steps.timerOf(step) !== 'election' || requestedFrom(step, steps).length > 0) return false;
  const campaigns = (each: ServerStep): boolean =>
    each.after.role === 'leader' || stands(each) || requestedFrom(each, steps).length > 0;
  if (steps.of(node, number).some(campaigns) || !steps.mayVote(step, before.commitIndex))
    return false;
  return 'did not campaign on its election timeout, although it is a voter';
}

function postponesElection(step: ServerStep, steps: Steps): string | false {
  const { arrived, meaning, before, after } = step;
  if (arrived === null || after.votedFor === arrived.from || before.role === 'leader') return false;
  if (meaning === 'vote request' && isGranted(step, steps)) return false;
  if ((isFromLeader(meaning) && arrived.term >= before.term) || after.role === 'candidate')
    return false;
  return (
    steps.setsTimer(step, 'election') &&
    `restarted its election timer on ${inputOf(step)}, without granting a vote`
  );
}

/** A voter that ends the run without a timer can never campaign. */
function traceTimer(steps: Steps, node: PeerId): Lead[] {
  const { recording } = steps;
  const view = steps.finalView(node);
  if (view === null || view.role === 'leader' || !recording.canResume) return [];
  const { timers } = recording.worldAt(recording.length).nodes[node]!;
  if (timers.names.some((_, slot) => timers.isRunning(slot))) return [];
  const restart = steps.restartOf(node);
  const own = steps.of(node, restart?.number ?? 0);
  const endsElectionTimer = (step: ServerStep): boolean =>
    step.before.role === 'leader' ||
    steps.timerOf(step) === 'election' ||
    step.event.effects.some(
      (each) => each.type === 'cancelTimer' && recording.peer.timer(each.timer) === 'election',
    );
  // Other timers, such as those of calls, count only if the election timer is not known.
  const stopped =
    own.findLast(endsElectionTimer) ??
    own.findLast(
      (step) =>
        step.event.name === 'timer' ||
        step.event.effects.some(({ type }) => type === 'cancelTimer') ||
        step.before.role === 'leader',
    );
  if (stopped === undefined)
    return leadAt(
      restart,
      76,
      'restarted-without-timer',
      () => 'restarted without an election timer',
    );
  if (!steps.mayVote(own.at(-1)!, view.commitIndex)) return [];
  if (steps.mayVote(stopped, stopped.before.commitIndex)) {
    return [
      lead(
        stopped,
        84,
        'left-without-timer',
        `was left without a timer after ${inputOf(stopped)}, so it never campaigns, although it is a voter`,
      ),
    ];
  }
  const promoted = own.findLast(
    ({ before, after }) => before.configuration !== after.configuration,
  );
  return leadAt(
    promoted,
    84,
    'voter-without-timer',
    () => 'became a voter and started no election timer',
  );
}

/** A leader that steps down must start its election timer, whatever other timers still run. */
function traceRetirement(steps: Steps, node: PeerId): Lead[] {
  const step = steps.of(node, steps.restartOf(node)?.number ?? 0).findLast(stepsDown);
  if (step === undefined || steps.finalView(node) === null) return [];
  const later = steps.of(node, step.number + 1);
  const wakes = (each: ServerStep): boolean =>
    stands(each) || steps.timerOf(each) === 'election' || requestedFrom(each, steps).length > 0;
  const last = later.at(-1) ?? step;
  if (later.some(wakes) || !steps.mayVote(last, last.after.commitIndex)) return [];
  return [
    lead(step, 65, 'retired', `stepped down on ${inputOf(step)}, and never campaigned again`),
  ];
}

/** Fixed election timeouts split the vote again and again (Raft §5.2). */
function lockstep(steps: Steps): Lead[] {
  const { peer } = steps.recording;
  const campaigns = steps.all.filter(
    (step) => steps.timerOf(step) === 'election' && steps.setsTimer(step, 'election'),
  );
  const isFixed = ({ event }: ServerStep): boolean =>
    event.effects.every(
      (each) =>
        each.type !== 'setTimer' ||
        peer.timer(each.timer) !== 'election' ||
        each.minUs === each.maxUs,
    );
  // A peer may draw its own delay.
  if (campaigns.length < REPEATS || peer.needs.includes('chance') || !campaigns.every(isFixed))
    return [];
  return [
    lead(
      campaigns[0]!,
      80,
      'fixed-timeout',
      `set its election timer to a fixed delay${repeated(campaigns)}`,
    ),
  ];
}
