/**
 * Membership changes (Dissertation, chapter 4). A change of one voter takes one step. Any other takes two: a joint
 * configuration, in which old and new voters decide together, and the new one alone as soon as the joint one is committed. A
 * configuration is in effect at a server once it is in its log.
 *
 * Not modelled: bringing new servers up to date before they vote. Let them learn first.
 */
import { NONE, type Configuration, type PeerId, type RequestId } from '../../contract/peer.ts';
import { becomeFollower } from '../core/follow.ts';
import { startFlushTimer } from '../core/timers.ts';
import type { Turn } from '../core/turn.ts';
import { appendOwn } from '../replication/proposals.ts';

/** The cluster that an operator wants. */
interface Wanted {
  readonly id: RequestId;
  readonly voters: readonly PeerId[];
  readonly learners: readonly PeerId[];
}

/** Appends the first configuration on the way to the wanted one, unless another change is under way. */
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

/** How many servers are in one list only. */
function difference(a: readonly PeerId[], b: readonly PeerId[]): number {
  return a.filter((id) => !b.includes(id)).length + b.filter((id) => !a.includes(id)).length;
}

/** More is committed than before this step: a leader ends a joint change, and steps down if it was removed (§4.2.2, §4.3). */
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
