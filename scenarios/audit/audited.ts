/**
 * The audit holds our own Rafts to what their documentation says beyond safety: that they honour their options, and waste no
 * messages, writes or time. A Raft that fails it may well be correct.
 *
 * Its rules read the fields of our messages, which the judge must not know, so they stand between the peer and the world. They see
 * inputs, effects and views, and change none. What they remember is part of the state, so runs go back and shrink as usual.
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
import { Seen, type AuditRule } from './step.ts';
import { timers } from './timers.ts';
import { writeEconomy } from './write-economy.ts';
import type { Audited, AuditedConfig } from '../../sim/peer/traits.ts';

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
  /** What its log begins behind. */
  readonly base: Snapshot | null;
  /** What each rule remembers. */
  readonly notes: readonly unknown[];
}

/**
 * The same peer with the same runs, which end as soon as it breaks a rule of the audit.
 *
 * @example
 * runSchedule(audited(createRaftPeer({ mustSaveHardState: () => true })), schedule).violation?.property; // 'Write Economy'
 */
export function audited(peer: RaftPeer): Peer<AuditedState, RaftMessage> & Audited {
  const hasOptions = peer.options !== undefined;
  return {
    ...(peer as Omit<RaftPeer, 'save' | 'restore'>),
    isAudited: true,
    init(config, durable) {
      const { state, effects } = peer.init(config, durable);
      const view = peer.view(state);
      const seen = new Seen({
        peer,
        config,
        hasOptions,
        base: durable.snapshot,
        input: null,
        before: view,
        after: view,
        effects,
      });
      return judged(
        seen,
        state,
        AUDIT_RULES.map(({ initial }) => initial),
      );
    },
    step(config, { raft, base, notes }, input) {
      const { state, effects } = peer.step(config, raft, input);
      const seen = new Seen({
        peer,
        config,
        hasOptions,
        base,
        input,
        before: peer.view(raft),
        after: peer.view(state),
        effects,
      });
      return judged(seen, state, notes);
    },
    view: ({ raft }) => peer.view(raft),
  };
}

function judged(
  seen: Seen,
  raft: RaftState,
  earlier: readonly unknown[],
): StepResult<AuditedState, RaftMessage> {
  const { disabledChecks = [] } = seen.config as AuditedConfig;
  const notes = AUDIT_RULES.map((rule, i) =>
    disabledChecks.includes(rule.name) ? earlier[i] : rule.judge(seen, earlier[i]),
  );
  const base = seen.did('saveSnapshot')[0]?.snapshot ?? seen.base;
  return { state: { raft, base, notes }, effects: seen.effects };
}
