/** The runs of a campaign as a fast-check arbitrary. */
import fc from 'fast-check';
import type { OptionValues, Peer, PeerMessage } from '../../contract/peer.ts';
import type { Serving } from '../../contract/service.ts';
import { argumentsOf } from '../../lib/arguments.ts';
import { printable, RaftSimError } from '../../lib/errors.ts';
import { UNKNOWN_MODULE } from '../../project/files/recorded-peer.ts';
import { seedTarget } from '../../project/files/run-arguments.ts';
import { BUILT_IN } from '../../scenarios/built-in.ts';
import type { Subject } from '../../scenarios/resolve-subject.ts';
import { smallerRuns, type Trail } from '../../search/shrink/candidates.ts';
import { isCustom } from '../../sim/check/invariants/index.ts';
import { ownInvariantsOf } from '../../sim/check/invariants/own.ts';
import type { Violation } from '../../sim/check/violation.ts';
import { unobserved } from '../../sim/peer/printing.ts';
import { seedOf } from '../../sim/random/choose.ts';
import { tokenOf } from '../../sim/random/seed-token.ts';
import { withRules } from '../../sim/schedule/config.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { checkOptions, generateSchedule, subjectOf, type ScenarioOptions } from '../run.ts';
import {
  ANY_SCENARIO,
  checkFailureOptions,
  commandLines,
  saveFailure,
  type FailureOptions,
} from './failure-file.ts';
import {
  describeAsserted,
  describeFailure,
  isThrown,
  runForTest,
  throwIfFailed,
  type Reporting,
  type SimulatedRun,
} from './failure.ts';
import { guardsOf, type Guards } from './guards.ts';
import type { Tested } from './recorded.ts';
import { withOptionValues } from './simulate.ts';

/** The options are those of `fuzz`, but the default scenario is `adaptive-3`. */
export interface RunsOptions extends ScenarioOptions, FailureOptions {
  /**
   * Values for the options that the peer declares, such as those that fast-check has generated. They
   * replace those that a seed chooses, so a failure can be repeated only from its file.
   */
  readonly options?: OptionValues | undefined;
}

const SCENARIO = 'adaptive-3';

/** Nine digits are short enough to type. */
const MAX_SEED = 999_999_999;

/**
 * Generates finished runs of `peer`, each from one seed of `raft-sim fuzz`. No configuration file is read.
 *
 * A violation is shrunk once, when it is reported. A run that fails another assertion is shrunk by
 * fast-check. A run that did not pass has no outcome to assert on: reading its `views`, its `history` or
 * any of its counts of results throws as `expectSafe` does. Its `verdict` and `violation` can be read.
 *
 * Throws RaftSimError as `fuzz` does. Generating a run throws E_NONDETERMINISM if its repeat has another
 * hash, and `NothingProven` once the runs so far show that the peer makes no progress.
 *
 * @example
 * fc.assert(fc.property(runs(raft, { peerModule: 'raft.ts#raft' }), expectSafe), { numRuns: 500 });
 */
export function runs<S, M extends PeerMessage, I = unknown, O = unknown>(
  peer: Peer<S, M> & Serving<I, O>,
  options: RunsOptions = {},
): fc.Arbitrary<SimulatedRun<I, O>> {
  checkOptions('runs', options, ['options', 'failures', 'peerModule']);
  checkFailureOptions('runs', options);
  if (options.options !== undefined) argumentsOf('runs').object('options', options.options);
  const subject = subjectOf('runs', peer, { ...options, scenario: options.scenario ?? SCENARIO });
  const arbitrary: fc.Arbitrary<SimulatedRun> = new Runs(
    subject,
    options,
    guardsOf(peer, subject.name, options),
  );
  return arbitrary as fc.Arbitrary<SimulatedRun<I, O>>;
}

/** What fast-check keeps with a run. */
interface Context {
  /** How the run was derived from the generated one. */
  readonly trail: Trail;
  /** A generated run shares this object with all the runs that are derived from it. */
  readonly family: { readonly generated: SimulatedRun; hasFile: boolean };
}

class Runs extends fc.Arbitrary<SimulatedRun> {
  private readonly subject: Subject;
  private readonly options: RunsOptions;
  private readonly guards: Guards;
  private readonly tested: Tested;
  /** Whether the command line knows the scenario without a configuration. */
  private readonly isKnown: boolean;

  constructor(subject: Subject, options: RunsOptions, guards: Guards) {
    super();
    const { peer, planted } = subject;
    const { peerModule: file = planted ? undefined : UNKNOWN_MODULE } = options;
    this.subject = subject;
    this.options = options;
    this.guards = guards;
    this.tested = { peer, origin: { name: peer.name, ...(file && { file }) }, planted: undefined };
    this.isKnown = BUILT_IN.some(({ name }) => name === subject.name.split('@')[0]);
  }

  generate(random: fc.Random): fc.Value<SimulatedRun> {
    const { subject, options } = this;
    const seed = random.nextInt(1, MAX_SEED);
    const drawn = generateSchedule(subject, seedOf(seed), options);
    const schedule = withOptionValues(drawn, options.options);
    const run = this.execute(schedule);
    const name = printable(
      this.hasSeed
        ? tokenOf(schedule)
        : `a run with the options ${JSON.stringify(options.options)}`,
    );
    printAs(run, () => {
      if (run.verdict === 'pass') return name;
      // A predicate that only returns false leaves no error to hold the report.
      if (!isThrown(run)) return `${name}\n${describeFailure(run)}\n`;
      return run.violation === null
        ? name
        : `${name}, which violates ${printable(run.violation.property)}`;
    });
    if (run.verdict !== 'pass') hideOutcome(run);
    return new fc.Value(run, { trail: [], family: { generated: run, hasFile: false } });
  }

  canShrinkWithoutContext(_value: unknown): _value is SimulatedRun {
    return false;
  }

  /** The result depends only on the arguments, because fast-check replays a path without the predicate. */
  shrink(_run: SimulatedRun, context: unknown): fc.Stream<fc.Value<SimulatedRun>> {
    const { trail, family } = context as Context;
    const { verdict, schedule } = family.generated;
    if (verdict !== 'pass') return fc.Stream.nil();
    const { peer } = this.subject;
    const sizes = this.options.servers === undefined ? peer.clusterSizes : [];
    return new fc.Stream(smallerRuns(peer, schedule, trail, sizes)).map(([smaller, next]) => {
      const reporting = this.reportingOf(smaller);
      const run = runForTest(peer, smaller, {}, reporting);
      printAs(run, () => {
        // In verbose mode fast-check prints every candidate, after the one that it reports.
        const saves = !family.hasFile;
        family.hasFile = true;
        return `${describeAsserted(run, family.generated, saves)}\n`;
      });
      return new fc.Value(run, { trail: next, family });
    });
  }

  private execute(schedule: Schedule): SimulatedRun {
    const reporting = this.reportingOf(schedule);
    try {
      return this.guards.run(this.subject.peer, schedule, reporting);
    } catch (error) {
      // fast-check reports no seed for an error of an arbitrary.
      if (error instanceof RaftSimError && error.code === 'E_INVARIANT')
        error.message = [error.message, ...reporting.commands(null, null, true)].join('\n');
      throw error;
    }
  }

  private get hasSeed(): boolean {
    return Object.keys(this.options.options ?? {}).length === 0;
  }

  private reportingOf(schedule: Schedule): Reporting {
    const { tested, options, isKnown } = this;
    const isGenerated = schedule.decisions === undefined;
    return {
      isShrunkByFastCheck: true,
      save: (failed, hash) => {
        const named = isKnown ? failed.schedule : { ...failed.schedule, scenario: ANY_SCENARIO };
        const name = isGenerated ? this.guards.fileNameOf(schedule, hash) : hash;
        return saveFailure(tested, options, { ...failed, schedule: named }, name);
      },
      commands: (file, violation, isRepeatable, run) => {
        const seed = isGenerated && isRepeatable && this.hasSeed;
        return commandLines(tested.origin, violation, {
          file,
          seed: seed ? this.seedOf(schedule, violation) : null,
          run,
          needsConfig: !isKnown,
        });
      },
    };
  }

  private seedOf({ seed, scenario, config }: Schedule, violation: Violation | null): string {
    const { peer } = this.subject;
    const name = violation?.property;
    const isUsers =
      name !== undefined &&
      (isCustom(name) || ownInvariantsOf(peer).some((it) => it.name === name));
    // Asking for the invariant makes the command fail if it lacks the invariant, instead of pass.
    return seedTarget(seed, scenario, isUsers ? withRules(config, { with: [name] }) : config);
  }
}

/** Sets what fast-check prints for `run`. The text is computed once, and only if it is needed. */
function printAs(run: SimulatedRun, describe: () => string): void {
  let text: string | undefined;
  Object.defineProperty(run, fc.toStringMethod, { value: () => (text ??= unobserved(describe)) });
}

/** The members that say which run failed, and how. */
const OF_FAILURE: readonly string[] = [
  'verdict',
  'violation',
  'limit',
  'schedule',
  'hash',
  'events',
  'simulatedUs',
  'unwatched',
  'thrown',
  'story',
] satisfies (keyof SimulatedRun)[];

/** Makes the other members throw, so that a property fails even without `expectSafe`, or before it. */
function hideOutcome(run: SimulatedRun): void {
  const fail = (): void => throwIfFailed(run, fail);
  for (const name of Object.getOwnPropertyNames(run)) {
    if (!OF_FAILURE.includes(name))
      Object.defineProperty(run, name, { get: fail, enumerable: false });
  }
}
