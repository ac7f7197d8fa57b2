/**
 * Membership changes (Dissertation, chapter 4). Changing one voter takes one step. Any other change
 * takes two: first a joint configuration, in which the old and the new voters must both agree, and
 * then, once that is committed, the new configuration alone. A configuration takes effect at a
 * server as soon as it is in its log.
 *
 * New voters are not brought up to date automatically. Add them as learners first.
 */
import { NONE, type Configuration, type PeerId, type RequestId } from '../../contract/peer.ts';
import { becomeFollower } from '../core/follow.ts';
import { startFlushTimer } from '../core/timers.ts';
import type { Turn } from '../core/turn.ts';
import { appendOwn } from '../replication/proposals.ts';

/** The membership that an operator requests. */
interface Wanted {
  readonly id: RequestId;
  readonly voters: readonly PeerId[];
  readonly learners: readonly PeerId[];
}

/** Appends the first configuration of a change, unless another change is in progress. */
export function onReconfigure(turn: Turn, wanted: Wanted): void {
  const { state, extensions } = turn;
  const { id, voters, learners } = wanted;
  if (!mayChange(turn) || voters.length === 0) {
    turn.effects.push({ type: 'requestDropped', id, leader: state.leader });
    return;
  }
  const { voters: present } = state.configuration;
  const isJoint = extensions.alwaysJoint || difference(present, voters) > 1;
  const index = append(turn, { voters, outgoing: isJoint ? present : [], learners });
  turn.effects.push({ type: 'proposalAccepted', id, index, term: state.term });
}

function mayChange({ state, rules }: Turn): boolean {
  const { role, successor, configuration, configurationIndex, commitIndex, log, term } = state;
  return (
    role === 'leader' &&
    successor === NONE &&
    configuration.outgoing.length === 0 &&
    rules.isChangeOver(configurationIndex, commitIndex) &&
    rules.mayReconfigure(log.termAt(commitIndex), term)
  );
}

/** Counts the servers that are in exactly one of the lists. */
function difference(a: readonly PeerId[], b: readonly PeerId[]): number {
  return a.filter((id) => !b.includes(id)).length + b.filter((id) => !a.includes(id)).length;
}

/**
 * Called when the commit index has risen. A leader leaves a committed joint configuration, and
 * steps down once its own removal is committed (Dissertation §4.2.2, §4.3).
 */
export function afterCommit(turn: Turn): void {
  const { state, rules, config } = turn;
  const { configuration, configurationIndex, commitIndex } = state;
  if (state.role !== 'leader' || configurationIndex > commitIndex) return;
  const { voters, outgoing, learners } = configuration;
  if (outgoing.length > 0) {
    if (rules.mayLeaveJoint(state.log.termAt(configurationIndex), state.term)) {
      append(turn, { voters, outgoing: [], learners });
    }
  } else if (!voters.includes(config.id)) {
    becomeFollower(turn, state.term, NONE);
  }
}

function append(turn: Turn, configuration: Configuration): number {
  const index = appendOwn(turn, { term: turn.state.term, kind: 'config', configuration });
  startFlushTimer(turn);
  return index;
}
