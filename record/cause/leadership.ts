/** Explains why a healthy leader loses office, or why one without a quorum keeps it. */
import type { PeerId } from '../../contract/peer.ts';
import { isQuorum } from '../../sim/check/quorum.ts';
import { hasLiveLeader } from './stalled-elections.ts';
import { repeated } from './stalled-replication.ts';
import {
  inputOf,
  isFromLeader,
  lead,
  leadAt,
  namesOf,
  takesOffice,
  type Lead,
  type ServerStep,
  type Steps,
} from './steps.ts';
import { findTurningPoints } from './turning-point.ts';

/**
 * Returns the leads for the step `deposed`, in which `leader` stepped down from `term` or another
 * server entered a later term.
 */
export function traceDeposition(
  steps: Steps,
  deposed: ServerStep,
  leader: PeerId,
  term: number,
): Lead[] {
  const { node, number, after } = deposed;
  const down = `${node === leader ? `stepped down as leader of term ${term}` : `entered term ${after.term}`} on ${inputOf(deposed)}`;
  if (after.term === term) {
    const heard = steps
      .of(leader, 0, number - 1)
      .findLast(({ meaning }) => meaning?.endsWith(' reply'));
    return [
      lead(deposed, 80, 'stepped-down', down),
      ...findTurningPoints(steps, deposed, 60),
      ...leadAt(
        heard,
        62,
        'last-reply',
        (step) => `received ${inputOf(step)}, its last reply before it stepped down`,
      ),
    ];
  }
  const raises = ({ before: old, after: now }: ServerStep): boolean =>
    old.term <= term && now.term > term;
  // Follow the newer term back through the messages that carried it.
  const path = [deposed];
  for (let step = deposed; step.arrived !== null && step.after.votedFor !== step.node;) {
    const source = steps.of(step.arrived.from, 0, step.number).findLast(raises);
    if (source === undefined || path.includes(source)) break;
    path.push((step = source));
  }
  const origin = path.at(-1)!;
  const yielding = path.findLast(
    (step) => step.meaning?.endsWith('vote request') === true && hasLiveLeader(step, steps),
  );
  const supporter =
    origin.meaning === 'pre-vote reply' ? steps.senderOf(origin.arrived) : undefined;
  const heard = steps
    .of(origin.node, 0, origin.number)
    .findLast(({ arrived, meaning }) => arrived?.from === leader && isFromLeader(meaning));
  const poll = supporter && steps.senderOf(supporter.arrived);
  const resets = steps.all.some((step) => steps.setsTimer(step, 'election'));
  const beat = steps
    .of(leader, 0, number)
    .findLast((step) => steps.timerOf(step) === 'heartbeat' || step.before.role !== 'leader');
  const isMute = beat !== undefined && !steps.setsTimer(beat, 'heartbeat') && resets;
  const own = steps.of(leader, 0, origin.number);
  const elected = own.findLast(takesOffice);
  const last = own.findLast(({ number: at }) =>
    steps.sentBy(at).some(({ to }) => to === origin.node),
  );
  const quietSince = (last?.number ?? -1) > (elected?.number ?? Infinity) ? last : elected;
  const quietUs = origin.event.timeUs - (quietSince?.event.timeUs ?? Infinity);
  const isQuiet =
    origin.node !== leader && quietUs >= steps.recording.schedule.config.raft.electionTimeoutMinUs;
  return [
    ...leadAt(
      isQuiet ? quietSince : null,
      77,
      'silent-leader',
      (step) => {
        const did =
          step === elected ? `took office in term ${term}` : `sent n${origin.node} a message`;
        return `${did}, and then sent n${origin.node} nothing for ${Math.round(quietUs / 1_000)} ms`;
      },
      origin.node,
    ),
    ...leadAt(
      yielding,
      80,
      'yielded-to-candidate',
      (step) =>
        `adopted term ${step.after.term} from ${inputOf(step)}, although n${step.before.leader} was still leading`,
    ),
    ...leadAt(
      supporter && hasLiveLeader(supporter, steps) ? supporter : null,
      79,
      'supported-pre-vote',
      (step) =>
        `answered ${inputOf(step)} with ${origin.arrived!.says}, although n${leader} was still leading`,
    ),
    ...leadAt(
      heard && resets && !steps.setsTimer(heard, 'election') ? heard : null,
      78,
      'kept-election-timer',
      (step) => `did not restart its election timer on ${inputOf(step)}`,
    ),
    ...leadAt(
      isMute ? beat : null,
      78,
      'no-next-heartbeat',
      () => 'did not schedule its next heartbeat',
    ),
    lead(
      origin,
      72,
      'raised-term',
      `raised its term to ${origin.after.term} on ${inputOf(origin)}, which deposes n${leader}`,
    ),
    lead(deposed, 70, 'stepped-down', down),
    ...leadAt(
      poll,
      58,
      'started-pre-vote',
      (step) => `started the pre-vote that succeeded, on ${inputOf(step)}`,
    ),
    ...(supporter === undefined ? [] : findTurningPoints(steps, supporter, 74)),
    ...findTurningPoints(steps, origin, 62),
  ];
}

/** Returns the leads for a leader that has not heard from a quorum for long; otherwise none. */
export function traceIsolatedLeader(steps: Steps, leader: PeerId): Lead[] {
  const elected = steps.of(leader).findLast(takesOffice);
  const view = steps.finalView(leader);
  const configuration = view && steps.configurationOf(view);
  if (elected === undefined || configuration === null) return [];
  const own = steps.of(leader, elected.number);
  const heard = new Set([leader]);
  const contact = own.findLast(({ arrived, meaning }) => {
    if (meaning?.endsWith(' reply') === true) heard.add(arrived!.from);
    return isQuorum(configuration, (id) => heard.has(id));
  });
  const isCheck = (step: ServerStep): boolean =>
    step.event.name === 'timer' && [null, 'election', 'tick'].includes(steps.timerOf(step));
  const since = own.filter(({ number }) => number > (contact ?? elected).number);
  // The first check still sees the replies from before the contact was lost.
  const [first, ...checks] = since.filter(isCheck);
  const missed =
    contact?.meaning === 'vote reply' && first !== undefined ? [first, ...checks] : checks;
  const isBlamed = steps.recording.violation?.code === 'not-stepped-down';
  // Several quiet ticks pass between any two heartbeats.
  const isQuietTick = (step: ServerStep): boolean =>
    steps.timerOf(step) === 'tick' && step.event.sent.length === 0;
  if (missed.filter((step) => !isQuietTick(step)).length < 2 && !isBlamed) return [];
  const callers = new Set(since.flatMap(({ arrived }) => arrived?.from ?? []));
  const from = callers.size === 0 ? 'no server' : `only ${namesOf(callers)}`;
  return [
    ...leadAt(
      missed[0],
      80,
      'stayed-leader',
      (step) =>
        `stayed leader on ${inputOf(step)}, although it hears from ${from}${repeated(missed)}`,
    ),
    ...leadAt(
      missed[0] === first ? undefined : (first ?? own.findLast(isCheck)),
      70,
      'last-quorum-check',
      (step) => `handled ${inputOf(step)}, its last check that could count a quorum`,
    ),
    ...leadAt(
      since.find(({ arrived }) => arrived !== null),
      66,
      'doubtful-contact',
      (step) => `received ${inputOf(step)}, which it may count as contact`,
    ),
    lead(elected, 50, 'never-steps-down', 'took office, and never steps down'),
  ];
}
