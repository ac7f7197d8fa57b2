/**
 * Checks invariants on lab-style servers. Their state is hidden, so the checks use only what they
 * apply, what they persist, and the fields of their RPCs that have the paper's names. This covers a
 * subset of the simulator's invariants.
 */
import type { PeerId } from '../../contract/peer.ts';
import type { DisabledCheck } from '../../sim/check/disabled.ts';
import { electionSafety, voteOnce } from '../../sim/check/invariants/election.ts';
import { allInvariants } from '../../sim/check/invariants/index.ts';
import { monotoneTerm } from '../../sim/check/invariants/monotone.ts';
import type { Ledger } from '../../sim/check/ledger.ts';
import { violationOf, type Violation, type Property } from '../../sim/check/violation.ts';
import type { LabEvent } from '../acts/act.ts';
import type { Edition } from '../api/guest.ts';
import { ApplyMonitor } from './applies.ts';
import { LogMonitor } from './logs.ts';
import { OwnTermMonitor } from './own-term.ts';
import { VoteMonitor, type DecodeState } from './votes.ts';
import type { Monitor } from './monitor.ts';
import { applyOrder, stateMachineSafety } from '../../sim/check/invariants/state-machine.ts';
import { logMatching } from '../../sim/check/invariants/log.ts';
import { commitOwnTerm, leaderCompleteness } from '../../sim/check/invariants/commit.ts';
import { restartTruth, effectOrdering } from '../../sim/check/invariants/durability.ts';
import {
  type CheckCounts,
  type CheckResult,
  DISABLED_BY_NAME,
  lacking,
  buildCheckResults,
  skippedFor,
} from '../../sim/check/invariants/catalogue.ts';

/** The invariants that need only the term and role, which `getState` provides. */
export const TERM_AND_ROLE_INVARIANTS = [electionSafety, monotoneTerm];

/** The invariants that the monitors check. */
const MONITORED_INVARIANTS: readonly Property[] = [
  applyOrder,
  stateMachineSafety,
  logMatching,
  leaderCompleteness,
  voteOnce,
  restartTruth,
  effectOrdering,
  commitOwnTerm,
];

export interface BlackBoxOptions {
  readonly ledger: Ledger;
  readonly decode: DecodeState;
  /** Returns the term that a server last reported. */
  readonly termOf: (server: PeerId) => number;
  /** Asks a server for its term now; null if it cannot be asked. */
  readonly currentTerm: (server: PeerId) => number | null;
  /** The names of the disabled checks. */
  readonly without?: readonly string[] | undefined;
  /** The edition of a Go solution. */
  readonly edition?: Edition | undefined;
}

export class BlackBoxChecker {
  private readonly monitors: readonly Monitor[];
  private readonly logs: LogMonitor;
  private readonly without: readonly string[];

  constructor({ ledger, decode, termOf, currentTerm, without = [], edition }: BlackBoxOptions) {
    this.logs = new LogMonitor(ledger);
    this.without = without;
    this.monitors = [
      new ApplyMonitor(ledger, this.logs, termOf, edition?.isLenient === true),
      this.logs,
      new VoteMonitor(ledger, decode, currentTerm, edition !== undefined),
      new OwnTermMonitor(),
    ];
  }

  /** Returns the first violation of an enabled invariant that the event causes, or null. */
  onEvent(event: LabEvent): Violation | null {
    for (const monitor of this.monitors) {
      const violation = monitor.onEvent(event);
      if (violation === null || this.without.includes(violation.property.name)) continue;
      return violationOf(violation.property, violation.server, violation.finding);
    }
    return null;
  }

  /** How often each enabled invariant has been evaluated. */
  counts(): CheckCounts {
    const evaluations = this.monitors
      .flatMap((monitor) => [...monitor.evaluations])
      .filter(([{ name }]) => !this.without.includes(name))
      .map(([{ name }, times]) => [name, times] as const);
    return {
      evaluations: Object.fromEntries(evaluations),
      lacks: this.logs.isShifted ? ['log indexes'] : [],
    };
  }

  /** Returns the invariants that were never evaluated, with reasons. */
  unwatched(): readonly DisabledCheck[] {
    const { evaluations } = this.counts();
    return [...new Set([...MONITORED_INVARIANTS, ...allInvariants])].flatMap(
      ({ name }): DisabledCheck[] => {
        if (this.without.includes(name)) return [{ name, why: 'left-out' }];
        if (Object.hasOwn(evaluations, name) || isAmong(TERM_AND_ROLE_INVARIANTS, name)) return [];
        const isHidden =
          !isAmong(MONITORED_INVARIANTS, name) ||
          (name === leaderCompleteness.name && this.logs.isShifted);
        return [{ name, why: isHidden ? 'state-hidden' : 'nothing-to-judge' }];
      },
    );
  }
}

function isAmong(properties: readonly Property[], name: string): boolean {
  return properties.some((each) => each.name === name);
}

/** Returns the result of every check for runs of lab-style servers. */
export function blackBoxResults(
  counts: CheckCounts,
  without: readonly string[],
): readonly CheckResult[] {
  return buildCheckResults(counts, ({ name, group }) => {
    if (without.includes(name)) return DISABLED_BY_NAME;
    if (name === leaderCompleteness.name && counts.lacks.includes('log indexes'))
      return lacking('log indexes');
    if (group === 'contract' || isAmong(TERM_AND_ROLE_INVARIANTS, name)) return null;
    return skippedFor(isAmong(MONITORED_INVARIANTS, name) ? 'nothing-to-judge' : 'state-hidden');
  });
}
