/**
 * The audit checks the built-in Rafts against their documented behavior beyond safety: they must
 * honor their options and waste no messages, writes or time. A Raft that fails the audit may still
 * be correct.
 *
 * Its rules read the fields of the built-in messages, which the invariant checker must not depend
 * on, so they wrap the peer instead. They observe inputs, effects and views without changing them.
 * Their memory is part of the peer state, so rewinding and shrinking work as usual.
 *
 * These checks were derived from the source of the built-in Rafts, so they can neither test another peer
 * nor detect a misunderstanding of Raft.
 */
import type { Peer, Snapshot, StepResult } from '../../contract/index.ts';
import type { RaftState } from '../../raft/core/state.ts';
import type { RaftMessage } from '../../raft/messages/messages.ts';
import type { RaftPeer } from '../../raft/peer.ts';
import { backtracking, flowControl } from './replication.ts';
import { candidacies, steppingDown, voteCounting, voting } from './elections.ts';
import { faithfulTraces } from './traces.ts';
import { forwardedReads, leaderReads, leaseGuard } from './reads.ts';
import { requests } from './requests.ts';
import { AuditedStep, type AuditRule } from './step.ts';
import { timers } from './timers.ts';
import { writeEconomy } from './write-economy.ts';
import type { Audited, AuditedConfig } from '../../sim/peer/complete-peer.ts';

export const AUDIT_RULES: readonly AuditRule[] = [
  voting,
  candidacies,
  voteCounting,
  steppingDown,
  requests,
  leaderReads,
  leaseGuard,
  forwardedReads,
  flowControl,
  backtracking,
  writeEconomy,
  timers,
  faithfulTraces,
];

export interface AuditedState {
  readonly raft: RaftState;
  /** The snapshot that precedes the log. */
  readonly base: Snapshot | null;
  /** The memory of each rule, in the order of AUDIT_RULES. */
  readonly notes: readonly unknown[];
}

/**
 * Wraps a peer so that its runs are unchanged, but end at the first violation of an audit rule.
 *
 * @example
 * const wasteful = createRaftPeer({ mustSaveHardState: () => true });
 * runSchedule(audited(wasteful), schedule).violation?.property; // 'Write Economy'
 */
export function audited(peer: RaftPeer): Peer<AuditedState, RaftMessage> & Audited {
  return {
    ...(peer as Omit<RaftPeer, 'save' | 'restore'>),
    isAudited: true,
    init(config, durable) {
      const { state, effects } = peer.init(config, durable);
      const view = peer.view(state);
      const step = new AuditedStep({
        peer,
        config,
        base: durable.snapshot,
        input: null,
        before: view,
        after: view,
        effects,
      });
      return checkStep(
        step,
        state,
        AUDIT_RULES.map(({ initial }) => initial),
      );
    },
    step(config, { raft, base, notes }, input) {
      const { state, effects } = peer.step(config, raft, input);
      const step = new AuditedStep({
        peer,
        config,
        base,
        input,
        before: peer.view(raft),
        after: peer.view(state),
        effects,
      });
      return checkStep(step, state, notes);
    },
    view: ({ raft }) => peer.view(raft),
  };
}

function checkStep(
  step: AuditedStep,
  raft: RaftState,
  earlier: readonly unknown[],
): StepResult<AuditedState, RaftMessage> {
  const { disabledChecks = [] } = step.config as AuditedConfig;
  const notes = AUDIT_RULES.map((rule, i) =>
    disabledChecks.includes(rule.name) ? earlier[i] : rule.check(step, earlier[i]),
  );
  const base = step.emitted('saveSnapshot')[0]?.snapshot ?? step.base;
  return { state: { raft, base, notes }, effects: step.effects };
}
