/**
 * The one list of what a pass does not cover. The commands `fuzz` and `replay`, the function `fuzz` and
 * properties all print it. It also runs in browsers.
 */
import { caveatsWithinRuns, type Caveat, type GapName } from '../../contract/caveat.ts';
import type { Peer } from '../../contract/peer.ts';
import { isLabSolution } from '../../record/format/checks.ts';
import { plural } from '../../record/format/format.ts';
import { adaptive } from '../../scenarios/adaptive.ts';
import type { Scenario } from '../../scenarios/recipes/scenario.ts';
import { isBuiltInPeer } from '../../scenarios/resolve-subject.ts';
import { commitProgress } from '../../sim/check/invariants/bookkeeping.ts';
import {
  LACK_NAMES,
  lacking,
  type CheckResult,
  type SkipCode,
} from '../../sim/check/invariants/catalogue.ts';
import { commitKeepsUp } from '../../sim/check/invariants/commit-keeps-up.ts';
import { isCustom } from '../../sim/check/invariants/index.ts';
import { disabledRules } from '../../sim/check/invariants/rules.ts';
import { voterKeepsTimer } from '../../sim/check/invariants/voter-keeps-timer.ts';
import { longLogCaveats } from '../../sim/check/long-log.ts';
import type { RuleChoice } from '../../sim/schedule/config.ts';
import type { Sums } from '../kinds/fuzz/counters.ts';
import { listGaps, type Gaps } from './gaps.ts';
import { sampleRuns } from '../../scenarios/recipes/sample.ts';

/** What is known about the runs that have passed. */
export interface Pass {
  readonly peer: Peer;
  /** The selection of checks in the runs. */
  readonly rules: RuleChoice;
  readonly checks: readonly CheckResult[];
  readonly sums: Sums;
  /** The user's file that is still a copy of a template's Raft. Finding it needs Node. */
  readonly template?: string | undefined;
  /**
   * What the runs of a scenario have not reached. A single run is not meant to reach everything, so it leaves
   * this out, and gets only the caveats about its peer, its checks and what has happened in it.
   */
  readonly campaign?: { readonly scenario: Scenario; readonly unreached: Gaps } | undefined;
}

type Candidates = readonly (Caveat | false | undefined)[];

/** Lists the caveats of a pass. The major ones come first, beginning with that whose remedy adds most. */
export function findCaveats(pass: Pass): readonly Caveat[] {
  const { peer, template } = pass;
  const shortfall = peer.adapterTraits?.failedTrial?.shortfall;
  const candidates: Candidates = [
    template !== undefined && {
      names: ['your Raft'],
      why: `${template} is still the template's own`,
    },
    // The trial run infers the claims, so any other advice would only treat a symptom.
    shortfall !== undefined && {
      names: ['parts of the class'],
      why: `its trial run failed: ${shortfall}`,
      remedy: 'repair that first, because the checks learn the class from that run',
    },
    ...ofEvents(pass),
    ...ofReach(pass),
    ...(peer.adapterTraits?.caveats ?? []),
    ...(isUsers(peer) ? ofDeclarations(pass) : []),
    ...ofChecks(pass),
  ];
  const all = candidates.flatMap((each) => (each && each.names.length > 0 ? each : []));
  return all.toSorted((a, b) => Number(a.isMinor ?? false) - Number(b.isMinor ?? false));
}

/** Nobody can add a declaration to a built-in Raft, a lab solution or a library's adapter. */
function isUsers(peer: Peer): boolean {
  return !isBuiltInPeer(peer) && !isLabSolution(peer) && !isLibrary(peer);
}

function isLibrary({ adapterTraits }: Peer): boolean {
  return adapterTraits?.recogniser !== undefined;
}

function skipped(checks: readonly CheckResult[], code: SkipCode): readonly string[] {
  return checks.flatMap(({ name, why }) => (why === code ? name : []));
}

const STRICTER = `if leaders commit without delay, add --with '${commitProgress.name}'`;

/** What the checks have let pass, or could not judge, in some run. */
function ofEvents({ peer, checks, sums }: Pass): Candidates {
  const excuses = (
    [
      [sums.excusedStalls, 'a stall under an old configuration'],
      [sums.excusedRestarts, 'a restart after a disk error'],
      [sums.excusedReads, 'an unanswered read without `acknowledges`'],
      [sums.excusedRequests, 'a request that a late membership change overtook'],
    ] as const
  ).flatMap(([runs, what]) => (runs > 0 ? `${what} in ${plural(runs, 'run')}` : []));
  return [
    ...caveatsWithinRuns({
      undecided: sums.undecided,
      partlyCompared: Object.keys(sums.partlyCompared),
      stubGaps: Object.keys(sums.stubGaps),
    }),
    ...longLogCaveats(sums),
    // Commit Progress does not suit the libraries.
    !isLibrary(peer) &&
      skipped(checks, 'not-asked-for').includes(commitProgress.name) &&
      sums.excusedLateCommits > 0 && {
        names: [commitKeepsUp.name],
        why: `a timer excused a late commit in ${plural(sums.excusedLateCommits, 'run')}`,
        remedy: STRICTER,
      },
    sums.untimed > 0 && {
      names: ['times of answers'],
      why: `no trusted clock in ${plural(sums.untimed, 'run')}`,
    },
    sums.excused > 0 && {
      names: ['leases'],
      why: `excused ${plural(sums.excused, 'violation')} while clocks were outside their bounds`,
    },
    excuses.length > 0 && { names: ['recovery'], why: `excused ${excuses.join(', and ')}` },
    sums.timedOutReads > 0 && {
      names: ['reads that hang'],
      why: `the simulator timed out ${plural(sums.timedOutReads, 'read')}`,
      isMinor: true,
    },
  ];
}

/** Ordinary runs cross a snapshot threshold of this many entries. */
const ADVISED_THRESHOLD = 20;

/** What no run of a campaign has reached. */
function ofReach({ peer, checks, sums, campaign }: Pass): Candidates {
  if (campaign === undefined) return [];
  const { scenario, unreached } = campaign;
  const { hidden, unwritten = {} } = peer.adapterTraits ?? {};
  const ordinaryLength = Math.max(ADVISED_THRESHOLD, sums.committed / sums.runs);
  return [
    {
      names: checks.flatMap(({ name, status }) => (status === 'never triggered' ? name : [])),
      why: 'never triggered',
      isMinor: true,
    },
    ...listGaps(unreached, scenario.name).map(({ caveat }) => caveat),
    // No check sees these snapshots, so only their count tells. An unwritten part is named by itself.
    hidden?.snapshots !== undefined &&
      sums.ownSnapshots === 0 &&
      Object.keys(unwritten).length === 0 && { names: ['snapshots'], why: 'no run has taken one' },
    // The view of a lab solution shows none of its snapshots, and the simulator chooses when it takes one.
    !isLabSolution(peer) &&
      sums.lowestSnapshot > 2 * ordinaryLength && {
        names: ['snapshots'],
        why: `only in long runs, from entry ${sums.lowestSnapshot}`,
        remedy: `lower the snapshot threshold to about ${ADVISED_THRESHOLD} entries, so that most runs reach it`,
      },
    peer.rejoinsEmpty === true &&
      !sampleRuns(scenario).some(({ config }) => config.recovery === 'thorough') && {
        names: ['emptied followers'],
        why: 'no thorough recovery',
        remedy: `add --scenario ${adaptive.name}`,
      },
  ];
}

/** What a Raft may well have, although its peer does not declare or show it. */
function ofDeclarations({ peer, checks }: Pass): Candidates {
  const traits = peer.adapterTraits;
  const unclaimed = skipped(checks, 'nothing-claimed');
  const lacks = (code: SkipCode, name: GapName): GapName[] =>
    skipped(checks, code).length > 0 ? [name] : [];
  const keepsUp = checks.find(({ name }) => name === commitKeepsUp.name)?.status;
  return [
    unclaimed.length > 0 && {
      names: ['claims'],
      why: `needed by ${unclaimed.join(', ')}`,
      remedy: 'give the peer `claims`: the term, vote and match index that each message asserts',
    },
    // A Raft may lack these by design, so a remedy for them would always hide the next one.
    {
      names: [...lacks('no read', 'reads'), ...lacks('no reconfigure', 'membership changes')],
      why: `not in ${traits?.hasAdapter === true ? 'the adapter' : '`inputs`'}`,
    },
    ...LACK_NAMES.filter((lack) => lack !== 'reads without a lease').map((lack) => ({
      names: skipped(checks, `no ${lack}`),
      why: `no \`${lack}\``,
      remedy: lacking(lack)[1],
      isMinor: true,
    })),
    // The answers of a replica are checked without the declaration.
    peer.service?.replica === undefined &&
      peer.acknowledges === undefined && {
        names: ['replies to clients'],
        why: traits?.ownStore && 'whether every call returns',
        remedy:
          // The hosts of classes and of goroutines emit the effect themselves.
          traits?.hasAdapter === true || traits?.isBlocking === true
            ? "if clients get replies once their entries commit, declare `acknowledges: 'committed'`"
            : "end each call with the effect `callReturned`, and declare `acknowledges: 'committed'`",
        isMinor: true,
      },
    (keepsUp === 'evaluated' || keepsUp === 'never triggered') && {
      names: skipped(checks, 'not-asked-for').filter((name) => name === commitProgress.name),
      why: 'optional',
      remedy: STRICTER,
      isMinor: true,
    },
  ];
}

/** The checks that are off, and those that the user has asked for but that cannot run. */
function ofChecks({ rules, checks }: Pass): Candidates {
  return [
    {
      names: skipped(checks, 'no reads without a lease'),
      why: 'reads seem to use a lease',
      remedy: 'if reads use the clock for another reason than a lease, declare `clockLease: false`',
    },
    ...checks.map(
      ({ name, status, reason }) =>
        status === 'not applicable' &&
        (isCustom(name) || rules.with?.includes(name)) && { names: [name], remedy: reason },
    ),
    { names: [...skipped(checks, 'left-out'), ...disabledRules(rules)], why: 'disabled' },
    { names: skipped(checks, 'no-promise'), why: 'not end-to-end' },
    {
      names: skipped(checks, 'not-asked-for').filter((name) => name === voterKeepsTimer.name),
      why: 'not in `rules`',
    },
  ];
}
