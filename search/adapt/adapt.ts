/**
 * Adapts a recorded failure to changed code. It takes the decisions in order, each with the message or timer
 * that is most like the recorded one. Where that does not leave the servers as they were recorded, it searches
 * for a few further steps that do. Every schedule is valid, so an adaptation cannot blame a correct peer.
 */
import type { Peer } from '../../contract/peer.ts';
import type { Violation } from '../../sim/check/violation.ts';
import type { RunFacts } from '../../sim/schedule/decision-facts.ts';
import type { Decision } from '../../sim/schedule/decision.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { withDecisions } from '../../sim/to-decisions.ts';
import type { Script } from '../scripted-scheduler.ts';
import { isRecordedCheck } from '../../sim/check/external-checks.ts';
import { Follower } from './follower.ts';
import { byCost, Goal, type Attempt, type Manner, type Move, type Outcome } from './goal.ts';

/** The most runs in the search for one decision. */
const MAX_TRIALS = 40;
/** A repair makes all later decisions impossible, so the searches end when this many in a row have not helped. */
const MAX_FRUITLESS = 3;
/** The most decisions that all searches together execute. Each of their runs begins at the start. */
const MAX_EXECUTED = 50_000;

export interface Recorded {
  readonly schedule: Schedule;
  readonly facts?: RunFacts | undefined;
  /** The check that the run has violated. */
  readonly property: string;
  /** Whether that is a contract. Every exception violates the same one, so further steps may find unrelated ones. */
  readonly isContract: boolean;
}

export interface Adaptation {
  /** Its decisions all apply. It keeps the heal phase of the recorded schedule, which has not been run. */
  readonly schedule: Schedule;
  /** What has become of each recorded decision. The list ends early at a violation. */
  readonly outcomes: readonly Outcome[];
  readonly violation: Violation | null;
}

/** Yields up to three adaptations, the likeliest first. `beforeRun` is called before each run, for a watchdog. */
export function* adaptations(
  peer: Peer,
  recorded: Recorded,
  beforeRun: () => void,
): Generator<Adaptation> {
  const adapter = (manner: Manner): Adapter => new Adapter(peer, recorded, manner, beforeRun);
  const eager = adapter({ flushes: true, insists: false });
  const first = eager.adapt();
  yield first;
  // The recorded run may have left work waiting on purpose.
  if (eager.hasFlushed) yield adapter({ flushes: false, insists: false }).adapt();
  // Without facts, nothing shows that a timeout has done less than it did.
  if (recorded.facts === undefined && first.outcomes.some(({ isAsRecorded }) => !isAsRecorded))
    yield adapter({ flushes: true, insists: true }).adapt();
}

class Adapter {
  private readonly peer: Peer;
  private readonly recorded: Recorded;
  private readonly beforeRun: () => void;
  private readonly goals: readonly Goal[];
  private readonly outcomes: Outcome[] = [];
  private decisions: Attempt['decisions'] = () => [];
  private violation: Violation | null = null;
  private fruitless = 0;
  private executed = 0;

  constructor(peer: Peer, recorded: Recorded, manner: Manner, beforeRun: () => void) {
    this.peer = peer;
    this.recorded = recorded;
    this.beforeRun = beforeRun;
    this.goals = Goal.listOf(recorded.schedule.decisions!, recorded.facts, manner);
  }

  get hasFlushed(): boolean {
    return this.goals[0]?.course.hasFlushed === true;
  }

  adapt(): Adaptation {
    const { goals, outcomes } = this;
    while (outcomes.length < goals.length && this.violation === null) {
      const [start, plain] = this.runAhead() ?? [];
      if (start === undefined) break;
      const best = this.search(start, plain!);
      if (this.violation === null) this.adopt(best);
      this.fruitless = best === plain && !outcomes.at(-1)?.isAsRecorded ? this.fruitless + 1 : 0;
    }
    const { schedule } = this.recorded;
    const heals = schedule.config.healAtUs < schedule.config.durationUs;
    const { decisions, violation } = this;
    return { schedule: withDecisions(schedule, decisions(), heals), outcomes, violation };
  }

  private get goal(): Goal {
    return this.goals[this.outcomes.length]!;
  }

  private adopt(attempt: Attempt): void {
    this.outcomes.push(this.goal.conclude(attempt));
    this.decisions = attempt.decisions;
  }

  private run(prefix: readonly Decision[], script: (run: Follower) => Script): Follower {
    this.beforeRun();
    const run = Follower.run(this.peer, this.recorded.schedule, prefix, script);
    this.executed += run.list.length;
    return run;
  }

  /** Takes decisions without a search. At one that needs a search, it returns the attempts before and after it. */
  private runAhead(): readonly [start: Attempt, plain: Attempt] | undefined {
    let stuck: readonly [Attempt, Attempt] | undefined;
    const run = this.run(
      this.decisions(),
      function* (this: Adapter, it: Follower): Script {
        while (this.outcomes.length < this.goals.length) {
          const { goal } = this;
          const start = goal.begin(it);
          const plain = yield* goal.attempt(it, start, start.moves[0]!);
          // The last decision has violated a check, and the peer may now put that off by a step.
          const isLast = goal === this.goals.at(-1);
          const maySearch = this.fruitless < MAX_FRUITLESS && this.executed < MAX_EXECUTED;
          const isOpen = isLast
            ? !this.recorded.isContract || !plain.taken
            : plain.cost.some(Boolean);
          if (maySearch && isOpen) return void (stuck = [start, plain]);
          this.adopt(plain);
        }
      }.bind(this),
    );
    if (run.violation !== null) [this.decisions, this.violation] = [() => run.list, run.violation];
    return stuck;
  }

  /** Extends the cheapest attempt by each of its moves, until one is as recorded or violates the recorded check. */
  private search(start: Attempt, plain: Attempt): Attempt {
    const { goal } = this;
    const isLast = goal === this.goals.at(-1);
    // A file that has applied as written up to its end shows no other change than a repair. Most regressions do.
    const isPlain = plain.taken !== null && plain.taken.guess === undefined;
    const isIntact = isLast && isPlain && plain.decisions().length === this.goals.length;
    const open = [start, plain]
      .flatMap((from) => from.moves.map((move): [Attempt, Move] => [from, move]))
      .slice(1)
      .filter(([from, move]) => !isIntact || from === plain || typeof move !== 'function');
    const seen = new Set([start, plain].map(({ key }) => key));
    let best = plain;
    for (
      let left = MAX_TRIALS;
      left > 0 && open.length > 0 && this.executed < MAX_EXECUTED;
      left--
    ) {
      const [from, move] = open.shift()!;
      let next = undefined as Attempt | undefined;
      const { violation, list } = this.run(from.decisions(), function* (run) {
        next = yield* goal.attempt(run, from, move);
      });
      if (violation !== null && isRecordedCheck(violation.property, this.recorded.property)) {
        [this.decisions, this.violation] = [() => list, violation];
        break;
      }
      if (next === undefined || seen.has(next.key)) continue;
      seen.add(next.key);
      if (byCost(next, best) < 0) best = next;
      if (!isLast && !best.cost.some(Boolean)) break;
      const further = next.moves.map((each): [Attempt, Move] => [next!, each]);
      // A move that has brought progress is followed up before the others.
      if (next === best || next.isPromising) open.unshift(...further);
      else if (!isIntact) open.push(...further);
    }
    return best;
  }
}
