/**
 * Tells a property what its pass does not cover. fast-check does not announce the end of a property, but a
 * synchronous one makes all its runs before any promise settles, so the warning waits for a promise. Most
 * asynchronous ones make all their runs within one turn of the event loop, so the rest of it waits for the next turn.
 */
import { setImmediate } from 'node:timers';
import { findCaveats } from '../../campaign/coverage/caveats.ts';
import { checksOfCampaign, findGaps } from '../../campaign/coverage/gaps.ts';
import { RunningTotals } from '../../campaign/kinds/fuzz/totals.ts';
import { warnOfCaveats, withoutAccepted, type GapName } from '../../contract/caveat.ts';
import type { Peer } from '../../contract/peer.ts';
import { findTemplateRaft } from '../../project/source/template.ts';
import type { Scenario } from '../../scenarios/recipes/scenario.ts';
import type { Simulation } from '../../sim/engine/simulation.ts';
import type { RunOutcome } from '../../sim/run.ts';
import type { RuleChoice } from '../../sim/schedule/config.ts';
import { Memory } from './memory.ts';

/** A property that waits for timers or I/O counts as a campaign once it has made fast-check's default number of runs. */
const ASYNCHRONOUS_RUNS = 100;

/** What a property tests. Generated schedules have no scenario. */
interface Property {
  readonly peer: Peer;
  readonly scenario?: Scenario;
  readonly untested: readonly GapName[] | undefined;
}

/** The runs of one peer with one selection of checks, since the last property that is known to have ended. */
export class Account {
  private readonly property: Property;
  private running = new RunningTotals();
  /** The runs since a promise last settled. */
  private pending = 0;
  /** The runs of this turn of the event loop that have not counted as a campaign. */
  private inTurn = 0;
  private hasFailed = false;
  /** The gaps that a warning has named. Their counts may change, which is no reason for another. */
  private readonly told: GapName[] = [];

  constructor(property: Property) {
    this.property = property;
  }

  /** Adds a generated run. */
  add(simulation: Simulation, outcome: RunOutcome): void {
    this.running.add(simulation, outcome);
    this.hasFailed ||= outcome.verdict !== 'pass';
    const { config } = simulation;
    if (this.pending++ === 0) void Promise.resolve().then(() => this.settle(config, this.pending));
    if (this.inTurn++ === 0) setImmediate(() => this.endTurn(config));
  }

  private endTurn(rules: RuleChoice): void {
    if (this.inTurn > 1) this.settle(rules, this.inTurn);
    this.inTurn = 0;
  }

  /** `unbroken` is the number of runs that have followed each other without the pause that has now come. */
  private settle(rules: RuleChoice, unbroken: number): void {
    const { hasFailed, property, told } = this;
    const { peer, scenario, untested = [] } = property;
    const sums = this.running.totals();
    const hasEnded = unbroken > 1 || sums.runs >= ASYNCHRONOUS_RUNS;
    this.pending = 0;
    this.hasFailed = false;
    if (hasEnded || hasFailed) [this.running, this.inTurn] = [new RunningTotals(), 0];
    if (hasFailed) return;
    const caveats = findCaveats({
      peer,
      rules,
      sums,
      checks: checksOfCampaign(peer, rules, sums),
      template: findTemplateRaft(peer),
      campaign:
        hasEnded && scenario ? { scenario, unreached: findGaps(scenario, sums) } : undefined,
    });
    warnOfCaveats(peer.name, withoutAccepted(caveats, told), untested);
    told.push(...caveats.flatMap(({ names }) => names));
  }
}

/** `chain` creates an arbitrary for each run, so accounts belong to the peer or configuration that the test gave. */
const accounts = new Memory<Map<string, Account>>();

/** Returns the account of `given`. `selection` identifies the scenario, the servers and the checks. */
export function accountOf(given: object, selection: string, property: Property): Account {
  const known = accounts.of(given, new Map());
  const key = JSON.stringify([selection, property.untested]);
  return known.getOrInsertComputed(key, () => new Account(property));
}
