/**
 * Checks that servers apply commands in log order, and the same command at each index. The first
 * index after a restart is unconstrained, because it depends on the persisted snapshot.
 */
import type { LogEntry, PeerId } from '../../contract/peer.ts';
import { applyOrder } from '../../sim/check/invariants/end-to-end/apply-order.ts';
import { stateMachineSafety } from '../../sim/check/invariants/end-to-end/state-machine-safety.ts';
import type { Ledger } from '../../sim/check/ledger.ts';
import { sameCommand } from '../../sim/node/commands.ts';
import type { Act } from '../acts/act.ts';
import { factOf, type Logs } from './logs.ts';
import { Evaluations, type Broken, type Watch } from './monitor.ts';

export class ApplyWatch implements Watch {
  readonly evaluations = new Evaluations();
  private readonly ledger: Ledger;
  private readonly logs: Logs;
  private readonly termOf: (server: PeerId) => number;
  /** The last index that each server has applied. Absent if unknown. */
  private readonly handed = new Map<PeerId, number>();

  constructor(ledger: Ledger, logs: Logs, termOf: (server: PeerId) => number) {
    this.ledger = ledger;
    this.logs = logs;
    this.termOf = termOf;
  }

  hear(act: Act): Broken | null {
    const { server } = act;
    if (act.kind === 'start') this.handed.delete(server);
    if (act.kind === 'install') this.handed.set(server, act.index);
    if (act.kind !== 'apply') return null;
    if (act.isOwn && act.message.snapshotValid) this.handed.delete(server);
    if (!act.message.commandValid) return null;
    const { commandIndex: index, command } = act.message;
    if (index === undefined || !Number.isInteger(index)) return null;
    return this.order(server, index) ?? this.agreement(server, index, command);
  }

  private order(server: PeerId, index: number): Broken | null {
    const handedIndex = this.handed.get(server);
    this.handed.set(server, index);
    if (handedIndex === undefined) return null;
    this.evaluations.add(applyOrder);
    if (index === handedIndex + 1) return null;
    const code = index <= handedIndex ? 'applied-again' : 'left-out';
    return {
      property: applyOrder,
      server,
      finding: { code, facts: { server, index, handedIndex } },
    };
  }

  private agreement(server: PeerId, index: number, command: unknown): Broken | null {
    const { ledger } = this;
    const entry: LogEntry = { term: this.logs.termOf(index, command), command };
    const agreed = ledger.committedAt(index) ?? null;
    this.evaluations.add(stateMachineSafety);
    if (agreed === null) {
      // Commits are not observable, so the first apply stands in for the commit.
      ledger.recordCommit(index, entry, this.termOf(server), server);
      this.logs.applied(index, command);
      return null;
    }
    if (agreed.kind === undefined && sameCommand(agreed.command, command)) return null;
    const facts = {
      server,
      entry: factOf(index, entry),
      agreed: factOf(index, agreed),
      by: ledger.committedByAt(index),
      term: ledger.commitTermAt(index),
    };
    return { property: stateMachineSafety, server, finding: { code: 'applied-another', facts } };
  }
}
