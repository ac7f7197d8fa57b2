/** Finds the exchange between a leader and a follower that repeats without progress. */
import type { PeerId, PeerView } from '../../contract/peer.ts';
import { isQuorum, membersOf } from '../../sim/check/quorum.ts';
import { describeConfiguration } from '../../sim/node/clients.ts';
import { endAlike } from './own-state.ts';
import {
  endOf,
  holds,
  inputOf,
  isFromLeader,
  lead,
  leadAt,
  takesOffice,
  termAt,
  type Lead,
  type ServerStep,
  type Steps,
} from './steps.ts';
import { findTurningPoints } from './turning-point.ts';

/** An exchange counts as stuck once it has happened this often without progress. */
export const REPEATS = 3;

/** `; this happens 12 times without progress`. */
export function repeated({ length }: readonly unknown[]): string {
  return length < 2 ? '' : `; this happens ${length} times without progress`;
}

/** A leader and one follower, from the follower's last progress to the end of the run. */
interface Link {
  readonly leader: PeerId;
  readonly follower: PeerId;
  /** The step in which the leader took office. */
  readonly elected: ServerStep;
  /** The follower's steps that receive from the leader, and the leader's that receive from it. */
  readonly requests: readonly ServerStep[];
  readonly replies: readonly ServerStep[];
}

/** Returns the leads for whatever `leader`, which leads at the end, fails to finish with the `healthy` servers. */
export function traceReplication(steps: Steps, leader: PeerId, healthy: readonly PeerId[]): Lead[] {
  const elected = steps.of(leader).findLast(takesOffice);
  const view = steps.finalView(leader)!;
  if (elected === undefined) return [];
  const configuration = steps.configurationOf(view);
  const members = healthy.filter(
    (id) => configuration === null || membersOf(configuration).includes(id),
  );
  return [
    ...members.flatMap((id) => (id === leader ? [] : traceFollower(steps, elected, view, id))),
    ...traceCommit(steps, elected, view),
    ...members.flatMap((id) => traceApply(steps, id)),
  ];
}

function traceFollower(
  steps: Steps,
  elected: ServerStep,
  view: PeerView,
  follower: PeerId,
): Lead[] {
  const own = steps.finalView(follower);
  if (own === null) return [];
  const leader = elected.node;
  const lacksEntries = !holds(own.log, view.log, view.log.lastIndex);
  const progressed = steps
    .of(follower)
    .findLast(
      ({ before, after }) =>
        endOf(before.log) !== endOf(after.log) ||
        (!lacksEntries && before.commitIndex !== after.commitIndex),
    );
  const since = Math.max(elected.number, progressed?.number ?? 0);
  const link: Link = {
    leader,
    follower,
    elected,
    requests: steps
      .of(follower, since + 1)
      .filter(
        ({ arrived, meaning }) =>
          arrived?.from === leader &&
          isFromLeader(meaning) &&
          (arrived.term === 0 || arrived.term === view.term),
      ),
    replies: steps.of(leader, since).filter(({ arrived }) => arrived?.from === follower),
  };
  if (lacksEntries && steps.showsLog) return traceEntries(steps, link);
  // The exchange that repeats says more than such views do; see repetition.ts.
  if (!steps.showsLog && !endAlike(own, view)) return [];
  const match = view.progress?.[follower]?.matchIndex ?? Infinity;
  if (match < view.log.lastIndex && link.requests.length >= REPEATS) return traceAcks(steps, link);
  const told = link.requests.filter(
    ({ arrived, after }) => (steps.senderOf(arrived)?.after.commitIndex ?? 0) > after.commitIndex,
  );
  if (own.commitIndex >= view.commitIndex || told.length < REPEATS) return [];
  const first = told[0]!;
  const sender = steps.senderOf(first.arrived)!;
  const known = sender.after.commitIndex;
  return [
    lead(
      first,
      74,
      'kept-commit',
      `kept its commit index at ${first.after.commitIndex} on ${inputOf(first)}, whose sender had committed ${known}${repeated(told)}`,
    ),
    lead(
      sender,
      66,
      'withheld-commit',
      `sent n${follower} ${first.arrived!.says}, which did not tell it that ${known} is committed`,
      follower,
    ),
  ];
}

/** The follower lacks entries. */
function traceEntries(steps: Steps, link: Link): Lead[] {
  const { follower, requests, replies } = link;
  const snapshots = requests.filter(({ meaning }) => meaning === 'snapshot');
  if (snapshots.length >= REPEATS) return traceSnapshots(steps, link, snapshots);
  const isMatched = ({ after }: ServerStep): boolean => {
    const next = after.progress?.[follower]?.nextIndex;
    return next !== undefined && holds(steps.finalView(follower)!.log, after.log, next - 1);
  };
  const appends = requests.filter(({ meaning }) => meaning === 'append');
  const fitting = appends.filter(({ arrived }) => {
    const sender = steps.senderOf(arrived);
    return sender !== undefined && isMatched(sender);
  });
  // A follower that campaigns sends the leader messages too, but they are not answers.
  const answer = replies.findLast(({ meaning }) => meaning?.endsWith('vote request') !== true);
  const answered = steps.senderOf(answer?.arrived ?? null)?.number ?? -1;
  const unanswered = requests.filter(({ number }) => number > answered);
  if (unanswered.length >= REPEATS) {
    const first = unanswered[0]!;
    return [
      lead(first, 80, 'no-answer', `did not answer ${inputOf(first)}${repeated(unanswered)}`),
      ...findTurningPoints(steps, first, 70),
    ];
  }
  if (fitting.length >= REPEATS) {
    const first = fitting[0]!;
    return [
      lead(
        first,
        80,
        'stored-nothing',
        `stored nothing from ${inputOf(first)}, although its log matches the leader's before its next index${repeated(fitting)}`,
      ),
      ...findTurningPoints(steps, first, 62),
      ...leadAt(
        replies.find(({ arrived }) => steps.senderOf(arrived) === first),
        72,
        'never-resent',
        (step) => `received ${inputOf(step)}, and never sent n${follower} entries that it stores`,
      ),
      ...leadAt(
        steps.senderOf(first.arrived),
        70,
        'sent-unstored',
        () => `sent the ${first.arrived!.says} that n${follower} never stores`,
        follower,
      ),
    ];
  }
  const unheeded = replies.filter((step) => {
    const [old, now] = [step.before.progress?.[follower], step.after.progress?.[follower]];
    const backsOff = old != null && now != null && now.nextIndex < old.nextIndex;
    return (
      step.meaning === 'append reply' && step.arrived!.match === 0 && !backsOff && !isMatched(step)
    );
  });
  const silence = appends.length < REPEATS ? traceSilence(steps, link) : [];
  // A leader that must send a snapshot has no reason to lower the next index.
  const isCompacted =
    steps.finalView(follower)!.log.lastIndex < steps.finalView(link.leader)!.log.snapshotIndex;
  const awaitsSnapshot =
    isCompacted &&
    steps.recording.messages.some(
      (each) =>
        each.from === link.leader &&
        each.to === follower &&
        each.sentIn >= link.elected.number &&
        steps.meaningOf(each) === 'snapshot',
    );
  if (unheeded.length < REPEATS || (awaitsSnapshot && silence.length > 0))
    return silence.length > 0 ? silence : traceLoop(steps, link);
  const first = unheeded[0]!;
  const next = first.after.progress?.[follower]?.nextIndex;
  const refusal = steps.senderOf(first.arrived);
  const stays =
    next === undefined
      ? 'did not repair the log'
      : `kept the next index at ${next}, beyond what matches in the log`;
  return [
    lead(
      first,
      80,
      'kept-next-index',
      `received ${inputOf(first)} and ${stays} of n${follower}${repeated(unheeded)}`,
    ),
    ...leadAt(
      refusal,
      70,
      'unhelpful-answer',
      (step) =>
        `answered ${inputOf(step)} with ${first.arrived!.says}, which never gets it the entries`,
    ),
    ...silence.map((each) => ({ ...each, weight: each.weight - 8 })),
  ];
}

/** Appends are answered, and the leader reacts, but the follower's log never changes. */
function traceLoop(steps: Steps, { requests, replies, follower }: Link): Lead[] {
  const appends = requests.filter(({ meaning }) => meaning === 'append');
  if (appends.length < REPEATS) return [];
  const first = appends[0]!;
  const reply = replies.find(({ arrived }) => steps.senderOf(arrived) === first);
  return [
    lead(first, 76, 'stored-nothing', `stored nothing from ${inputOf(first)}${repeated(appends)}`),
    ...leadAt(
      reply,
      72,
      'never-resent',
      (step) => `received ${inputOf(step)}, and never sent n${follower} entries that it stores`,
    ),
  ];
}

function traceSnapshots(steps: Steps, link: Link, snapshots: readonly ServerStep[]): Lead[] {
  const offered = ({ arrived }: ServerStep): PeerView['log'] | undefined =>
    steps.senderOf(arrived)?.after.log;
  const needed = snapshots.filter((step) => {
    const log = offered(step);
    const isCurrent = step.after.term <= (steps.senderOf(step.arrived)?.after.term ?? 0);
    return log !== undefined && isCurrent && !holds(step.after.log, log, log.snapshotIndex);
  });
  if (needed.length >= REPEATS) {
    const first = needed[0]!;
    const words = `did not install ${inputOf(first)}, although its log ends at ${endOf(first.after.log)} and the leader has compacted up to ${offered(first)!.snapshotIndex}${repeated(needed)}`;
    // The refusal may be right if the leader sends another snapshot than its newest.
    const isNewest = first
      .arrived!.says.split(/[^0-9/]+/)
      .some((word) => Number.parseInt(word) === offered(first)!.snapshotIndex);
    // A server that sets a timer instead of replying may install the snapshot in a later step.
    const { effects } = first.event;
    const defers =
      effects.every(({ type }) => type !== 'send') &&
      effects.some(
        (each) => each.type === 'setTimer' && steps.recording.peer.timer(each.timer) === null,
      );
    if (defers) {
      const repetition = leadAt(
        needed[1],
        78,
        'snapshot-again',
        (step) => `received ${inputOf(step)} again, and never installs it`,
      );
      return [lead(first, 80, 'refused-snapshot', words), ...repetition];
    }
    if (isNewest)
      return [{ ...lead(first, 95, 'refused-snapshot', words), rule: 'Raft figure 13' }];
    return [
      lead(first, 80, 'refused-snapshot', words),
      ...leadAt(
        steps.senderOf(first.arrived),
        78,
        'sent-refused-snapshot',
        () => `sent ${first.arrived!.says}, which n${first.node} never installs`,
        link.follower,
      ),
    ];
  }
  const first = snapshots[0]!;
  const reply = link.replies.find(
    ({ meaning }) => meaning === 'snapshot reply' || meaning === 'append reply',
  );
  const answer = link.replies.find(({ meaning }) => meaning === 'snapshot reply') ?? reply;
  const isAcknowledged = (answer?.arrived?.match ?? 0) >= (offered(first)?.snapshotIndex ?? 0);
  const refusal = steps.senderOf(answer?.arrived ?? null);
  return [
    ...leadAt(
      answer,
      isAcknowledged ? 82 : 70,
      'resent-snapshot',
      (step) => `received ${inputOf(step)}, and went on sending the snapshot${repeated(snapshots)}`,
    ),
    ...leadAt(
      refusal,
      isAcknowledged ? 60 : 80,
      'unhelpful-answer',
      (step) => `answered ${inputOf(step)} with ${answer!.arrived!.says}`,
    ),
    lead(
      first,
      74,
      'needless-snapshot',
      `received ${inputOf(first)}, whose entries it already held${repeated(snapshots)}`,
    ),
  ];
}

/** The leader has stopped sending the follower entries and snapshots. */
function traceSilence(steps: Steps, { leader, follower, elected, replies }: Link): Lead[] {
  const own = steps.of(leader, elected.number);
  const carries = ({ number }: ServerStep): boolean =>
    steps
      .sentBy(number)
      .some(
        (each) =>
          each.to === follower && ['append', 'snapshot'].includes(steps.meaningOf(each) ?? ''),
      );
  const last = own.findLast(carries);
  const later = own.filter(({ number }) => number > (last ?? elected).number);
  const log = steps.finalView(follower)!.log;
  const isOwed = ({ after }: ServerStep): boolean => !holds(log, after.log, after.log.lastIndex);
  const beats = later.filter(
    (step) => step.event.name === 'timer' && steps.timerOf(step) !== 'flush' && isOwed(step),
  );
  if (beats.length < REPEATS && steps.recording.violation?.code !== 'not-applied') return [];
  const unused = replies.filter((step) => step.number > (last ?? elected).number && isOwed(step));
  const lacking = `although the log of n${follower} ends at ${endOf(log)}`;
  const failed = later.find(
    ({ event }) => event.name === 'sendFailed' && event.what.endsWith(` n${follower}`),
  );
  const joined = own.findLast(
    ({ before, after }) =>
      before.progress?.[follower] == null && after.progress?.[follower] != null,
  );
  const isSilent = !later.some(({ number }) =>
    steps.sentBy(number).some(({ to }) => to === follower),
  );
  const reconfigured = own.findLast(
    ({ before, after }) => before.configuration !== after.configuration,
  );
  const heartbeats = beats.filter((step) => steps.timerOf(step) === 'heartbeat');
  const beat = heartbeats[0] ?? beats[0];
  return [
    ...leadAt(
      unused[0],
      75,
      'sent-no-entries',
      (step) => `received ${inputOf(step)} and sent it no entries, ${lacking}${repeated(unused)}`,
    ),
    ...leadAt(
      failed,
      74,
      'gave-up-after-failure',
      (step) => `handled ${inputOf(step)}, and never sent n${follower} entries again`,
    ),
    ...leadAt(
      beat,
      73,
      'empty-heartbeat',
      (step) =>
        `sent n${follower} ${isSilent ? 'nothing' : 'no entries'} on ${inputOf(step)}, ${lacking}${repeated(beats)}`,
    ),
    ...leadAt(
      last,
      65,
      'last-entries',
      () => `sent n${follower} entries or a snapshot for the last time`,
      follower,
    ),
    ...leadAt(
      last === undefined ? (joined ?? elected) : null,
      67,
      'never-sent-entries',
      () => `became responsible for n${follower}, and never sent it entries`,
    ),
    ...leadAt(
      isSilent ? reconfigured : null,
      72,
      'forgot-member',
      () => `changed its configuration, and sends n${follower} nothing`,
    ),
  ];
}

/** The follower holds the leader's log, but the leader does not know. */
function traceAcks(steps: Steps, { follower, requests, replies }: Link): Lead[] {
  const ignored = replies.filter(
    ({ arrived, after }) =>
      arrived!.term === after.term &&
      arrived!.match > (after.progress?.[follower]?.matchIndex ?? 0),
  );
  const first = ignored[0];
  if (first !== undefined) {
    return [
      lead(
        first,
        82,
        'kept-match',
        `received ${inputOf(first)} and did not raise its match index${repeated(ignored)}`,
      ),
      ...findTurningPoints(steps, first, 66),
    ];
  }
  const request = requests[0]!;
  const stored = steps
    .of(follower)
    .findLast(({ before, after }) => endOf(before.log) !== endOf(after.log));
  return [
    lead(
      request,
      72,
      'no-acknowledgement',
      `did not acknowledge its log up to ${request.after.log.lastIndex} on ${inputOf(request)}${repeated(requests)}`,
    ),
    ...leadAt(
      stored,
      70,
      'unreported-entries',
      ({ after }) => `stored its log up to ${endOf(after.log)}, which the leader never learns`,
    ),
    ...leadAt(
      replies.find(({ number }) => number > request.number),
      62,
      'learned-nothing',
      (step) => `received ${inputOf(step)} without learning what n${follower} holds`,
    ),
  ];
}

/** The leader does not commit what a majority holds, or does not leave a joint configuration. */
function traceCommit(steps: Steps, elected: ServerStep, view: PeerView): Lead[] {
  const own = steps.of(elected.node, elected.number);
  const configuration = steps.configurationOf(view);
  const { commitIndex, log, term } = view;
  if (configuration === null) return [];
  if (commitIndex >= log.lastIndex) {
    if (configuration.outgoing.length === 0) return [];
    let joint = log.lastIndex;
    while (joint > log.snapshotIndex && log.entryAt(joint)?.kind !== 'config') joint--;
    const name = describeConfiguration(configuration);
    const committed = own.find(({ after }) => after.commitIndex >= joint);
    const ownCommit = own.find(
      ({ after }) => after.commitIndex >= joint && termAt(after.log, after.commitIndex) === term,
    );
    return [
      ...leadAt(
        committed,
        82,
        'stays-joint',
        () => `led with ${name} committed, and never appended the final configuration`,
      ),
      ...leadAt(
        ownCommit,
        81,
        'stays-joint-after-commit',
        () =>
          `committed an entry of its own term under ${name}, and never appended the final configuration`,
      ),
      lead(
        elected,
        60,
        'never-completes-change',
        `took office, and never completed the change to ${name}`,
      ),
    ];
  }
  let index = commitIndex + 1;
  while (index <= log.lastIndex && termAt(log, index) !== term) index++;
  if (index > log.lastIndex) {
    return [
      lead(
        elected,
        55,
        'no-own-entry',
        `took office and appended no entry of its term, so ${index - 1} is never committed`,
      ),
    ];
  }
  const hasQuorum = ({ after: { progress } }: ServerStep, self: boolean): boolean =>
    isQuorum(
      configuration,
      (id) => (self && id === elected.node) || (progress?.[id]?.matchIndex ?? 0) >= index,
      steps.recording.peer.commitQuorum,
    );
  const ready = own.find((step) => hasQuorum(step, false));
  if (ready !== undefined) {
    if (own.filter(({ number }) => number > ready.number).length < REPEATS) return [];
    return [
      lead(
        ready,
        83,
        'never-commits',
        `knew that a majority holds entry ${index} of term ${term}, and never committed it`,
      ),
      ...findTurningPoints(steps, ready, 55),
    ];
  }
  const appended = own.find(({ after }) => after.log.lastIndex >= index);
  if (
    appended === undefined ||
    !own.some((step) => step.number >= appended.number && hasQuorum(step, true))
  )
    return [];
  const written = own.find(
    ({ number, event }) => number > appended.number && event.name === 'persisted',
  );
  return [
    ...leadAt(
      written,
      71,
      'ignores-own-write',
      (step) =>
        `never counted its own copy of entry ${index} of term ${term} after ${inputOf(step)}`,
    ),
    lead(
      appended,
      69,
      'ignores-own-copy',
      `appended entry ${index} of term ${term}, and never counted its own copy`,
    ),
  ];
}

/** A server does not pass its committed entries to its service. */
function traceApply(steps: Steps, node: PeerId): Lead[] {
  const view = steps.finalView(node);
  if (view === null || view.lastApplied >= view.commitIndex) return [];
  const restart = steps.restartOf(node);
  const own = steps.of(node, restart?.number ?? 0);
  const passed = own.findLast(({ event }) =>
    event.effects.some(({ type }) => type === 'apply' || type === 'applySnapshot'),
  );
  const later = own.filter(({ number }) => number > (passed?.number ?? -1));
  if (later.length < 2 * REPEATS) return [];
  const first =
    later.find(({ before, after }) => after.commitIndex > before.commitIndex) ??
    later.find(({ event }) => event.name === 'applied');
  const stuck = `its service stays at index ${view.lastApplied}`;
  return [
    ...leadAt(
      first,
      81,
      'never-applies',
      ({ after }) => `had committed index ${after.commitIndex} and passed nothing on; ${stuck}`,
    ),
    ...(first === undefined ? [] : findTurningPoints(steps, first, 70)),
    ...leadAt(
      passed,
      63,
      'last-applied',
      () => `passed its service something for the last time; ${stuck}`,
    ),
    ...leadAt(
      passed === undefined ? restart : null,
      63,
      'restarted-without-applying',
      () => `restarted; ${stuck}`,
    ),
  ];
}
