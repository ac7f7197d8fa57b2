/**
 * The contract between a peer and the simulator, as cases for any test runner. They run the peer in
 * small clusters under faults and check its effects. They do not check that its protocol is
 * correct.
 */
import type { Peer, PeerMessage } from '../../contract/index.ts';
import { SafetyViolation } from '../property/failure.ts';
import { adaptToPeer } from '../../sim/faults/adapt-to-peer.ts';
import { drawSwarm, EVERYTHING } from '../../sim/faults/swarm.ts';
import type { ContractFinding } from '../../sim/check/contract.ts';
import { completePeer } from '../../sim/peer/complete-peer.ts';
import { runSchedule, type RunResult } from '../../sim/run.ts';
import type { SimulationConfig } from '../../sim/schedule/config.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { simulate } from '../../sim/simulate.ts';
import { argumentsOf } from '../../lib/arguments.ts';

export interface ContractCase {
  /** A test name. Conformance `deviations` refer to it, so it must not change. */
  readonly name: string;
  /**
   * Throws {@link SafetyViolation} if the peer breaks the rule, or Error if two identical runs
   * differ or no run got far enough to check it.
   */
  check(): void;
}

/** The violation codes of the contract, and of Raft's invariants about applying entries. */
type Code = ContractFinding['code'] | 'applied-again' | 'left-out' | 'beyond-commit-index';

const RULES: Readonly<Record<string, readonly Code[]>> = {
  'throws nothing, and changes nothing that it was given': ['threw'],
  'asks the world for what there is': [
    'returned-misshapen',
    'returned-unknown-effect',
    'sent-unknown-kind',
    'claimed-nonsense',
    'sent-to-nobody',
  ],
  'sets a few timers, to delays that can be': ['set-impossible-timer', 'set-too-many-timers'],
  'numbers its writes upwards, and waits for none that it has not issued': [
    'numbered-write-out-of-order',
    'waits-for-unissued-write',
  ],
  'writes the log that it shows': ['wrote-outside-log', 'dropped-entries'],
  'answers each request once': ['answered-unasked', 'answered-something-else', 'left-unanswered'],
  'hands each committed entry to its service once, in order': [
    'applied-again',
    'left-out',
    'beyond-commit-index',
  ],
};

/** Only a run that commits an entry shows that a peer avoids these. */
const ABOUT_ENTRIES: readonly Code[] = ['wrote-outside-log', 'applied-again'];

/**
 * Bounds a run, so that a flood of messages cannot hang a case. A run usually takes some thousand events,
 * and each server may also tick every millisecond.
 */
export function withEventLimit(config: SimulationConfig): SimulationConfig {
  const maxEvents = 50_000 + config.peers * Math.ceil(config.durationUs / 1_000);
  return { ...config, limits: { ...config.limits, maxEvents } };
}

export interface ContractOptions {
  /** Number of runs, of 3 servers each. Default: 20, which take about a second for a quick peer. */
  readonly runs?: number;
}

/**
 * Cases that any correct peer passes. The first case to be checked executes the runs; all cases
 * share them. Throws RaftSimError E_SCHEMA if `peer` is not a peer.
 *
 * @example
 * for (const { name, check } of contractCases(mine)) test(name, check);
 */
export function contractCases<S, M extends PeerMessage>(
  peer: Peer<S, M>,
  options: ContractOptions = {},
): readonly ContractCase[] {
  const check = argumentsOf('contractCases').object('peer', peer).known(options, ['runs']);
  const { runs = 20 } = options;
  check.integer('runs', runs, 1);
  completePeer(peer);
  const results: RunResult[] = [];
  const run = (low: number): RunResult =>
    runSchedule(peer, contractSchedule(peer, low), { strict: true });
  const all = (): readonly RunResult[] => {
    while (results.length < runs && !results.some(isEndless)) results.push(run(results.length + 1));
    return results;
  };
  const rules = Object.entries(RULES).map(([name, codes]): ContractCase => {
    const forbids = ({ violation }: RunResult): boolean =>
      violation !== null && (codes as readonly string[]).includes(violation.code);
    return {
      name,
      check: () => {
        const broken = all().find(forbids);
        if (broken !== undefined) throw new SafetyViolation(broken, broken.violation!);
        requireProgress(
          all(),
          codes.some((code) => ABOUT_ENTRIES.includes(code)),
        );
      },
    };
  });
  /** A case that makes each run `again` in some way, and expects its hash. */
  const sameRuns = (
    name: string,
    again: (low: number, events: number) => string,
    problem: string,
  ): ContractCase => ({
    name,
    check: () => {
      const at = all().findIndex(({ hash, events }, i) => again(i + 1, events) !== hash);
      if (at >= 0) throw new Error(`seed ${at + 1} gave another run ${problem}`);
      requireProgress(all(), false);
    },
  });
  const repeated = sameRuns(
    'does the same again when it is given the same',
    (low) => run(low).hash,
    `the second time: ${peer.name} is impure`,
  );
  const restored = sameRuns(
    'comes back to an earlier state, and goes on from there as it did',
    (low, events) => hashAfterRestore(peer, contractSchedule(peer, low), Math.floor(events / 2)),
    'after a checkpoint: `save` or `restore` omits some state',
  );
  return [
    // A peer that declares itself unrepeatable is exempt from this case.
    ...(peer.states === 'unrepeatable' ? [] : [repeated]),
    ...(peer.states === 'mutable' ? [restored] : []),
    ...rules,
  ];
}

function isEndless({ limit }: RunResult): boolean {
  return limit !== null;
}

/** Throws unless every run ended, and some run took a step or, with `needsCommit`, committed an entry. */
function requireProgress(results: readonly RunResult[], needsCommit: boolean): void {
  const endless = results.find(isEndless);
  if (endless?.limit?.code === 'inferred-log')
    throw new Error(`not checked, as ${endless.limit.message}`);
  if (endless !== undefined)
    throw new Error(`not checked, as a run did not end within ${endless.events} events`);
  if (results.some(({ committed, events }) => (needsCommit ? committed : events) > 0)) return;
  const cause = results.find(({ violation }) => violation !== null)?.violation?.message;
  const problem = `not checked, as no run ${needsCommit ? 'committed an entry' : 'took a step'}`;
  throw new Error(cause === undefined ? problem : `${problem}: ${cause}`);
}

function contractSchedule(peer: Pick<Peer, 'inputs'>, low: number): Schedule {
  const seed = { high: 0, low };
  const drawn = adaptToPeer(peer, seed, drawSwarm(seed, 3, EVERYTHING));
  return { scenario: 'contract', seed, ...drawn, config: withEventLimit(drawn.config) };
}

/** Runs to the end, returns to `position`, and runs to the end again. */
function hashAfterRestore(peer: Peer, schedule: Schedule, position: number): string {
  const simulation = simulate({ peer, ...schedule, strict: true });
  simulation.runTo(position);
  const checkpoint = simulation.save();
  simulation.run();
  simulation.restore(checkpoint);
  simulation.run();
  return simulation.hash.digest();
}
