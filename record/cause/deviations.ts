/**
 * Deviations from figure 2 of the Raft paper that no invariant checks, because a variant of Raft
 * may be safe despite them. They never fail a run. But once an invariant is violated, the first
 * deviation in its causal past is the best place to start looking.
 */
import { NONE, type PeerView } from '../../contract/peer.ts';
import { electorateOf, isQuorum } from '../../sim/check/quorum.ts';
import { describeConfiguration } from '../../sim/node/clients.ts';
import { bootstrapOf } from '../../sim/schedule/bootstrap.ts';
import type { RunEvent } from '../recorder/run-event.ts';
import type { Recording } from '../recording.ts';
import { findSendRequest, type Side } from './references.ts';

/** A step that deviates from the Raft specification. */
export interface Misstep extends Side {
  /** The name or source of the requirement: `Vote Once`, `Raft §5.4.1`. */
  readonly rule: string;
}

/** A step of a server that is up before and after it. */
interface StepContext {
  readonly recording: Recording;
  readonly event: RunEvent;
  readonly before: PeerView;
  readonly after: PeerView;
}

/** Each function describes what the server did wrong, without naming it, or returns false. */
const DEVIATIONS: readonly (readonly [
  rule: string,
  audit: (look: StepContext) => string | false,
])[] = [
  ['Raft §5.1', obeysOlderTerm],
  ['Raft §5.2', forgetsVote],
  ['Raft §5.2', leadsWithoutMajority],
  ['Raft §5.3', appendsWithoutLeading],
  ['Raft §5.4.1', votesForOlderLog],
  ['Raft §5.4.2', commitsByCounting],
];

/**
 * Returns how event `number` deviates from Raft, or null if views and messages show no deviation.
 */
export function findDeviation(recording: Recording, number: number): Misstep | null {
  const event = recording.events[number]!;
  const { node } = event;
  if (node === NONE) return null;
  const before = recording.viewAt(node, number);
  const after = recording.viewAt(node, number + 1);
  if (before === null || after === null) return null;
  for (const [rule, audit] of DEVIATIONS) {
    const words = audit({ recording, event, before, after });
    if (words !== false) return { event: number, node, rule, text: `n${node} ${words}` };
  }
  return null;
}

function obeysOlderTerm({
  event: { arrived, effects },
  before,
  after,
}: StepContext): string | false {
  if (arrived === null || arrived.term === 0 || arrived.term >= before.term) return false;
  const writes = after.role !== 'leader' && effects.some(({ type }) => type === 'appendEntries');
  return writes && `changed its log in term ${before.term} for a message of term ${arrived.term}`;
}

function forgetsVote({ event, before: { term, votedFor }, after }: StepContext): string | false {
  // A vote that could not be written was never granted.
  if (event.name === 'refused' || after.term !== term || after.votedFor !== NONE) return false;
  return votedFor !== NONE && `forgot its vote for n${votedFor} within term ${term}`;
}

function leadsWithoutMajority({ recording, event, before, after }: StepContext): string | false {
  if (before.role === 'leader' || after.role !== 'leader') return false;
  const { node, number } = event;
  const claimed = recording.messages.filter(({ vote }) => vote !== NONE);
  // Votes cannot be counted if the peer's messages claim none.
  if (claimed.length === 0) return false;
  const received = claimed.filter(
    ({ vote, term, arrivals }) =>
      vote === node && term === after.term && arrivals.some((at) => at <= number),
  );
  const voters = new Set([node, ...received.map(({ from }) => from)]);
  const configuration = before.configuration ?? bootstrapOf(recording.schedule.config);
  if (isQuorum(configuration, (id) => voters.has(id))) return false;
  const names = [...voters].map((id) => `n${id}`).join(', ');
  const repeated = received.find(
    ({ arrivals }) => arrivals[1] !== undefined && arrivals[1] <= number,
  );
  const remark = repeated === undefined ? '' : `; the vote of n${repeated.from} had arrived twice`;
  return `took the lead in term ${after.term} with the votes of ${names} only, which is no majority of ${describeConfiguration(configuration)}${remark}`;
}

function appendsWithoutLeading({ event, before, after }: StepContext): string | false {
  if (event.name !== 'propose' || before.role === 'leader' || after.role === 'leader') return false;
  return after.log.lastIndex > before.log.lastIndex && `appended a command as a ${before.role}`;
}

function votesForOlderLog({
  recording,
  event: { arrived },
  before,
  after,
}: StepContext): string | false {
  if (arrived === null || after.votedFor !== arrived.from || after.leader === arrived.from)
    return false;
  if (before.votedFor === after.votedFor && before.term === after.term) return false;
  const own = before.log;
  const { log } = recording.touchAt(arrived.from, findSendRequest(recording, arrived) + 1).view;
  if ((log.lastTerm - own.lastTerm || log.lastIndex - own.lastIndex) >= 0) return false;
  return `voted for n${arrived.from}, whose log ends at ${log.lastIndex}/${log.lastTerm}, although its own ends at ${own.lastIndex}/${own.lastTerm}`;
}

function commitsByCounting({ recording, before, after }: StepContext): string | false {
  const { role, term, commitIndex, log, progress } = after;
  if (role !== 'leader' || commitIndex <= before.commitIndex) return false;
  const entryTerm = log.entryAt(commitIndex)?.term ?? term;
  if (entryTerm === term) return false;
  // The paper allows this for an entry that every server holds.
  const voters = electorateOf(after.configuration ?? bootstrapOf(recording.schedule.config));
  if (voters.every((id) => (progress?.[id]?.matchIndex ?? 0) >= commitIndex)) return false;
  return `committed entry ${commitIndex} of term ${entryTerm} as leader of term ${term}, before any entry of its own term`;
}
