/** Traces a stale read back to the step that allowed it, and to the lease behind that step. */
import type { PeerId, RequestId } from '../../contract/peer.ts';
import { readQuorum } from '../../sim/check/invariants/reads.ts';
import { electorateOf, isQuorum } from '../../sim/check/quorum.ts';
import { describeConfiguration } from '../../sim/node/clients.ts';
import type { FindingKind } from './kinds.ts';
import {
  inputOf,
  lead,
  leadAt,
  namesOf,
  requestIn,
  takesOffice,
  termAt,
  type Lead,
  type ServerStep,
  type Steps,
} from './steps.ts';
import { findTurningPoints } from './turning-point.ts';
import { isFromLeader } from '../../sim/check/unheeded.ts';

/** Whether a step receives the read `id` from its client. */
export function asksToRead({ event }: ServerStep, id: RequestId): boolean {
  return event.asides.some(
    (each) => each.kind === 'ask' && each.request.type === 'read' && each.request.id === id,
  );
}

/** The servers that were in the leader's term between event `asked` and `step`, and told it so. */
export function confirmersOf(steps: Steps, asked: number, step: ServerStep): Set<PeerId> {
  const { causality } = steps;
  const witnesses = steps.all.filter(
    ({ number, after }) =>
      number >= asked &&
      number <= step.number &&
      after.term === step.before.term &&
      causality.isBefore(number, step.number),
  );
  return new Set([step.node, ...witnesses.map(({ node }) => node)]);
}

/** Returns the leads for the read that was answered in event `detection`; none if there is none. */
export function traceRead(steps: Steps, detection: number): Lead[] {
  const { events, violation } = steps.recording;
  // One event may answer several reads.
  const reads = events[detection]?.asides.filter((each) => each.kind === 'read') ?? [];
  const request = violation?.facts['request'] as RequestId;
  // Read Quorum fails when the read is allowed, which may be before it is answered.
  const read =
    violation?.property === readQuorum.name
      ? { node: violation.peer, id: request }
      : (reads.find((each) => each.id === request) ?? reads.at(-1));
  if (read === undefined) return [];
  const { node, id } = read;
  const own = steps.of(node, 0, detection);
  const indexIn = ({ event }: ServerStep): number | undefined =>
    event.effects.flatMap((each) =>
      each.type === 'readReady' && each.id === id ? each.index : [],
    )[0];
  const ready = own.findLast((step) => indexIn(step) !== undefined);
  const attempts = steps.all.filter((step) => asksToRead(step, id));
  const [asked] = attempts;
  if (ready === undefined || asked === undefined) return [];
  const index = indexIn(ready)!;
  const sender = ready.before.role === 'leader' ? undefined : steps.senderOf(ready.arrived);
  // A follower serves a read at the index that the leader gave it.
  const grant = sender !== undefined && sender.number > asked.number ? sender : ready;
  const standing = soleVoterOf(steps, grant);
  const allowed = `allowed read ${id} at index ${index}${describeStanding(grant, standing)}`;
  const relayed = leadAt(
    grant === ready ? null : ready,
    60,
    'relayed-read',
    (step) => `${allowed} on ${inputOf(step)}`,
  );
  const leads = [
    ...checkGrant(steps, attempts, grant, index, allowed, grant === ready),
    ...relayed,
  ];
  return standing === null
    ? leads
    : leads.map((each) =>
        each.event === grant.number
          ? { ...each, detail: standing === grant.node ? 'sole voter' : 'other sole voter' }
          : each,
      );
}

/** Leaders tend to serve reads by other code if there is only one voter. */
function soleVoterOf(steps: Steps, { before }: ServerStep): PeerId | null {
  const configuration = before.role === 'leader' ? steps.configurationOf(before) : null;
  const voters = configuration === null ? [] : electorateOf(configuration);
  return voters.length === 1 ? voters[0]! : null;
}

function describeStanding({ node }: ServerStep, soleVoter: PeerId | null): string {
  if (soleVoter === null) return '';
  return soleVoter === node ? ' as the only voter' : ` while n${soleVoter} was the only voter`;
}

/** `attempts` are the steps that received the read from its client, which retries it. */
function checkGrant(
  steps: Steps,
  attempts: readonly ServerStep[],
  grant: ServerStep,
  index: number,
  allowed: string,
  isOwnIndex: boolean,
): Lead[] {
  const { node, before, after } = grant;
  const asked = attempts[0]!;
  const proof = (kind: FindingKind, words: string): Lead[] => [
    { ...lead(grant, 100, kind, `${allowed} ${words}`), rule: 'dissertation §6.4' },
  ];
  if (before.role !== 'leader' && after.role !== 'leader') {
    if (attempts.includes(grant))
      return proof('read-without-leader', `as a ${before.role}, without asking the leader`);
    return [
      lead(grant, 90, 'read-as-follower', `${allowed} as a ${before.role}, on ${inputOf(grant)}`),
    ];
  }
  // Attempts that came before the server led this term were rejected or forwarded.
  const leading = steps
    .of(node, asked.number, grant.number)
    .filter(
      (step) =>
        step === grant || (step.before.role === 'leader' && step.before.term === before.term),
    );
  const received =
    leading.find((step) =>
      attempts.some((each) => each === step || each === steps.senderOf(step.arrived)),
    ) ?? leading[0]!;
  const { commitIndex, log, term } = received.before;
  // The index is chosen when the read arrives, or when it is released.
  const choices = (kind: FindingKind, words: string): Lead[] =>
    // A follower may not have used the index that it was given.
    received === grant && isOwnIndex
      ? proof(kind, words)
      : [
          lead(grant, 90, kind, `${allowed} ${words}`),
          lead(
            received,
            89,
            'received-stale-read',
            `received the read, and later ${allowed} ${words}`,
          ),
        ];
  if (index < commitIndex)
    return choices('read-below-commit', `although its commit index was already ${commitIndex}`);
  const hasClock = steps.recording.peer.needs.includes('clock');
  if (!hasClock && (termAt(after.log, index) ?? termAt(log, index) ?? term) < term) {
    return choices(
      'read-before-own-commit',
      `before it had committed an entry of its term ${term}`,
    );
  }
  const configuration = steps.configurationOf(before);
  const confirmers = confirmersOf(steps, asked.number, grant);
  if (
    configuration === null ||
    isQuorum(configuration, (id) => confirmers.has(id), steps.recording.peer.commitQuorum)
  ) {
    return [
      lead(grant, 68, 'allowed-read', allowed),
      lead(received, 50, 'received-read', `received ${inputOf(received)}`),
    ];
  }
  const unconfirmed = `when only ${namesOf(confirmers)} had confirmed its leadership since the read began: no majority of ${describeConfiguration(configuration)}`;
  const leased = steps.of(node, 0, grant.number).findLast((step) => steps.setsTimer(step, 'lease'));
  // A lease may also be counted in ticks, so only a wait for replies proves that there is none.
  if (grant.meaning?.endsWith(' reply') === true && leased === undefined && !hasClock) {
    return proof('unconfirmed-read', unconfirmed);
  }
  return [
    leased === undefined
      ? lead(grant, 90, 'unconfirmed-read', `${allowed} ${unconfirmed}`)
      : lead(grant, 75, 'read-on-lease', `${allowed} on a lease, ${unconfirmed}`),
    ...leadAt(
      leased,
      72,
      'started-lease',
      () => 'started the lease timer that was last set before the read',
    ),
    ...findTurningPoints(steps, grant, 70),
    ...traceSuccessor(steps, grant),
  ];
}

/** Explains how another leader came to act while the server of `grant` relied on a lease. */
function traceSuccessor(steps: Steps, grant: ServerStep): Lead[] {
  const { node, number, before } = grant;
  const past = steps.all.filter((step) => step.number < number);
  const elected = past.find((step) => takesOffice(step) && step.after.term > before.term);
  if (elected === undefined) return [];
  const { term } = elected.after;
  const campaign = steps.of(elected.node).find(({ after }) => after.term === term);
  const trigger = campaign?.meaning === null ? steps.senderOf(campaign.arrived) : undefined;
  if (trigger?.node === node) {
    const { says, kind, to } = campaign!.arrived!;
    const first = steps
      .of(node)
      .find(
        (step) =>
          step.after.term === trigger.after.term &&
          steps.sentBy(step.number).some((each) => each.kind === kind && each.to === to),
      )!;
    const asked = steps
      .of(node, 0, first.number)
      .findLast((step) => requestIn(step)?.type === 'transfer');
    return [
      ...leadAt(asked, 74, 'kept-lease', (step) => `received ${inputOf(step)}, and kept its lease`),
      lead(
        first,
        85,
        'elected-successor',
        `sent ${says}, which elected n${elected.node}, and still served reads`,
        to,
      ),
    ];
  }
  const commit = steps
    .of(elected.node, elected.number, number)
    .find((step) => step.after.commitIndex > step.before.commitIndex);
  const votes = past.filter(
    (step) =>
      step.after.term === term &&
      step.after.votedFor === elected.node &&
      (step.before.term < term || step.before.votedFor !== elected.node),
  );
  return [
    ...votes.flatMap((vote) => brokenPromise(steps, vote, node)),
    ...leadAt(
      commit,
      steps.recording.peer.needs.includes('clock') ? 73 : 40,
      'committed-during-lease',
      ({ after }) =>
        `committed index ${after.commitIndex} in term ${term} while n${node} still served reads`,
    ),
  ];
}

/** The leads for a vote that was cast without an election timeout since `leader` was last heard. */
function brokenPromise(steps: Steps, vote: ServerStep, leader: PeerId): Lead[] {
  const own = steps.of(vote.node, 0, vote.number);
  const heard = own.findLast(
    ({ arrived, meaning }) => arrived?.from === leader && isFromLeader(meaning),
  );
  if (heard === undefined) return [];
  const since = own.filter(({ number }) => number > heard.number);
  if (since.some((step) => step.event.name === 'timer' && steps.timerOf(step) !== 'flush'))
    return [];
  const restart = steps.restartOf(vote.node, vote.number);
  const voted = `voted for n${vote.after.votedFor} without a timeout since it had last answered n${leader}`;
  const forgot = restart !== undefined && restart.number > heard.number ? restart : null;
  const moved = since.find(
    ({ before, after }) => before.leader === leader && after.leader !== leader,
  );
  return [
    ...leadAt(forgot, 84, 'forgot-promise', () => `restarted, and then ${voted}`),
    lead(vote, 80, 'broke-promise', voted),
    ...leadAt(
      moved,
      78,
      'left-leader',
      (step) => `stopped following n${leader} on ${inputOf(step)}`,
    ),
  ];
}
