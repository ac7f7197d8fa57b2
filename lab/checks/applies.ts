/**
 * Checks that servers apply commands in log order, and the same command at each index. The first
 * index after a restart is unconstrained, because it depends on the persisted snapshot.
 */
import type { LogEntry, PeerId } from '../../contract/peer.ts';
import { applyOrder, stateMachineSafety } from '../../sim/check/invariants/state-machine.ts';
import type { Ledger } from '../../sim/check/ledger.ts';
import { sameCommand } from '../../sim/node/commands.ts';
import type { LabEvent } from '../acts/act.ts';
import { toEntryFact, type LogMonitor } from './logs.ts';
import { Evaluations, type MonitorViolation, type Monitor } from './monitor.ts';

export class ApplyMonitor implements Monitor {
  readonly evaluations = new Evaluations();
  private readonly ledger: Ledger;
  private readonly logs: LogMonitor;
  private readonly termOf: (server: PeerId) => number;
  /** The last index that each server has applied. Absent if unknown. */
  private readonly lastApplied = new Map<PeerId, number>();

  private readonly allowsRepeats: boolean;

  /** The testers of 2020 and 2021 allow repeats: they ignore an index that was applied before. */
  constructor(
    ledger: Ledger,
    logs: LogMonitor,
    termOf: (server: PeerId) => number,
    allowsRepeats = false,
  ) {
    this.allowsRepeats = allowsRepeats;
    this.ledger = ledger;
    this.logs = logs;
    this.termOf = termOf;
  }

  onEvent(event: LabEvent): MonitorViolation | null {
    const { server } = event;
    if (event.kind === 'start') this.lastApplied.delete(server);
    if (event.kind === 'install') this.lastApplied.set(server, event.index);
    if (event.kind !== 'apply') return null;
    if (event.isOwn && event.message.snapshotValid) this.lastApplied.delete(server);
    if (!event.message.commandValid) return null;
    const { commandIndex: index, command } = event.message;
    if (index === undefined || !Number.isInteger(index)) return null;
    if (this.allowsRepeats && index < 1) return null;
    return this.checkOrder(server, index) ?? this.checkAgreement(server, index, command);
  }

  private checkOrder(server: PeerId, index: number): MonitorViolation | null {
    const handedIndex = this.lastApplied.get(server);
    if (this.allowsRepeats && handedIndex !== undefined && index <= handedIndex) return null;
    this.lastApplied.set(server, index);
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

  private checkAgreement(server: PeerId, index: number, command: unknown): MonitorViolation | null {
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
      entry: toEntryFact(index, entry),
      agreed: toEntryFact(index, agreed),
      by: ledger.committedByAt(index),
      term: ledger.commitTermAt(index),
    };
    return { property: stateMachineSafety, server, finding: { code: 'applied-another', facts } };
  }
}
