/**
 * Decides whether a run, a search or a campaign has passed. Campaigns and commands such as `replay`
 * collect evidence, call {@link decide} and render the result. `run`, `simulate`, `replayRegression`
 * and the conformance suite judge their own runs. A pass needs evidence: the absence of a violation
 * is not enough. This module is pure, and also runs in browsers.
 */
import { printable, type RaftSimError } from '../lib/errors.ts';
import { ExitCode, exitCodeFor } from '../lib/node/exit-codes.ts';
import type { CampaignReport } from '../project/config/reporter.ts';
import { plural } from '../record/format/format.ts';
import type { CheckResult } from '../sim/check/invariants/catalogue.ts';
import type { RunOutcome } from '../sim/run.ts';

/** What happened. Absent counts are 0, and absent lists are empty. */
export interface Evidence {
  /** All runs, however they ended. `failed`, `known` and `limited` count disjoint parts of them. */
  readonly runs: number;
  /** Runs with a violation that is not a known failure. */
  readonly failed?: number;
  /** A sentence for a failure that only the runs together show. */
  readonly defect?: string;
  /** Runs that ended in a known failure. */
  readonly known?: number;
  /** Those of `known` whose failures a baseline lacks, and that pass as chance. */
  readonly tolerated?: number;
  /** A sentence for each known failure that is significantly more frequent than in its baseline. */
  readonly risen?: readonly string[];
  /** Runs that were cut short. */
  readonly limited?: number;
  /**
   * Explains each violation that was withheld, because it rests on a guess about a class's log. Those runs
   * are no part of `limited`.
   */
  readonly withheld?: readonly string[];
  /** Whether a limited run hung or ran out of memory. */
  readonly isLost?: boolean;
  /** Whether the repeat of a run differed from it. */
  readonly isDiverged?: boolean;
  /** The error that ended the work. */
  readonly error?: Pick<RaftSimError, 'code'> | null;
  /** Whether a result that was asked for could not be written. */
  readonly isUnwritten?: boolean;
  /** Whether a signal ended the work early. */
  readonly isInterrupted?: boolean;
  /** Whether this is a shard to which no run was assigned. Nothing else passes without a run. */
  readonly isEmptyShard?: boolean;
  /** The status of every check. Omit it if the runs have assertions of their own, or no counts. */
  readonly checks?: readonly CheckResult[] | undefined;
  /** Give this only if a correct peer would have committed an entry. */
  readonly progress?: { readonly elected: boolean; readonly committed: boolean } | undefined;
  /** Whether a planted bug ran in place of the user's peer. */
  readonly bypassesPeer?: boolean | undefined;
  /** Whether no leader was elected, in runs too few to require one. A pass then says so. */
  readonly isLeaderless?: boolean;
  /** Whether `progress` and `isLeaderless` leave out runs in which a sole voter was elected. */
  readonly omitsSoleVoters?: boolean;
  /** A sentence for each schedule that no longer reaches the bug that it was saved for. */
  readonly stale?: readonly string[];
  /** A sentence for each part of Raft that the peer lacks, and that the runs have left out. */
  readonly unwritten?: readonly string[];
  /** Names the shards that have no result. */
  readonly missing?: string | null;
  /** A sentence for each other thing that had to be tested and was not, as with `--strict`. */
  readonly gaps?: readonly string[];
}

/** Only `passed` has the exit code 0. */
export type Outcome = CampaignReport['verdict'];

export interface Verdict {
  readonly verdict: Outcome;
  readonly exitCode: ExitCode;
  /** Everything that prevents a pass, worst first. Empty for a pass. */
  readonly reasons: readonly string[];
  /** The verdict and its first reason: `UNKNOWN: no run was finished`. */
  readonly summary: string;
}

/** The terms of one kind of work. They never affect the outcome. */
export interface Wording {
  /** What determines a run. */
  readonly input: string;
  /** The title and the reason of a failure. */
  readonly failed: readonly [title: string, reason: string];
  readonly passed: string;
}

const TITLES: Readonly<Record<Outcome, string>> = {
  failed: 'FAILED',
  diverged: 'NOT DETERMINISTIC',
  error: 'UNKNOWN',
  lost: 'FAILED',
  limited: 'UNKNOWN',
  nothing: 'UNKNOWN',
  untested: 'INCOMPLETE',
  passed: 'PASS',
};

type Objection = readonly [verdict: Outcome, exitCode: ExitCode, reason: string];

/** Returns the verdict that the evidence supports. */
export function decide(evidence: Evidence, wording: Partial<Wording> = {}): Verdict {
  const { runs, failed = 0, known = 0, tolerated = 0 } = evidence;
  const words: Wording = {
    input: 'schedule',
    failed: ['VIOLATED', `${plural(failed, 'run')} violated an invariant`],
    passed: 'no invariant was violated',
    ...wording,
  };
  const all = [...objections(evidence, words)];
  const passed =
    tolerated > 0
      ? `${plural(known, 'run')} failed, no more than the baseline predicts; ${tolerated} of them in an unseen way`
      : known > 0
        ? `no new failure, but ${plural(known, 'run')} ended in a known one`
        : runs === 0
          ? 'this shard has no runs'
          : words.passed +
            (evidence.isLeaderless === true ? `, but no leader was elected${where(evidence)}` : '');
  const [verdict, exitCode, reason] = all[0] ?? (['passed', ExitCode.Pass, passed] as const);
  const title = verdict === 'failed' && failed > 0 ? words.failed[0] : TITLES[verdict];
  return { verdict, exitCode, reasons: all.map((each) => each[2]), summary: `${title}: ${reason}` };
}

/** Makes a verdict on stored results name the earlier `release` that ran them, if one did. */
export function withRelease(verdict: Verdict, release: string | undefined): Verdict {
  if (release === undefined) return verdict;
  const origin = `raft-sim ${printable(release)} ran this campaign, with its own checks`;
  return { ...verdict, summary: `${verdict.summary}; ${origin}` };
}

function where({ omitsSoleVoters }: Evidence): string {
  return omitsSoleVoters === true ? ' in a cluster of several voters' : '';
}

/** Yields everything that prevents a pass, worst first. */
function* objections(evidence: Evidence, words: Wording): Generator<Objection> {
  const { runs, failed = 0, limited = 0, error = null, missing = null } = evidence;
  const errorCode = error === null ? null : exitCodeFor(error);
  if (evidence.isDiverged === true || errorCode === ExitCode.Divergence) {
    yield ['diverged', ExitCode.Divergence, `the same ${words.input} ran in two ways`];
  }
  if (failed > 0) yield ['failed', ExitCode.Violation, words.failed[1]];
  if (evidence.defect !== undefined) yield ['failed', ExitCode.Violation, evidence.defect];
  if (errorCode !== null && errorCode !== ExitCode.Divergence) {
    yield ['error', errorCode, 'the campaign could not continue'];
  }
  if (evidence.isUnwritten === true) yield ['error', ExitCode.Usage, 'a result was not written'];
  if (evidence.isLost === true) {
    yield ['lost', ExitCode.Limit, 'the code under test hung or ran out of memory'];
  } else if (limited > 0) {
    const reason = `${plural(limited, 'run')} reached a limit, so nothing is known about them`;
    yield ['limited', ExitCode.Limit, reason];
  }
  const isExplained = evidence.isEmptyShard === true || error !== null || missing !== null;
  if (runs === 0 && failed === 0 && !isExplained)
    yield ['nothing', ExitCode.Limit, 'no run was finished'];
  if (evidence.isInterrupted === true) {
    yield ['untested', ExitCode.Interrupted, 'a signal stopped the work before its end'];
  }
  for (const reason of untested(evidence)) yield ['untested', ExitCode.Untested, reason];
}

function* untested(evidence: Evidence): Generator<string> {
  const { runs, failed = 0, known = 0, limited = 0, checks, progress, missing = null } = evidence;
  const { withheld = [] } = evidence;
  yield* withheld;
  if (missing !== null) yield `${missing}: no finished result`;
  yield* evidence.unwritten ?? [];
  // A violation or a limit already explains why runs did not get far.
  if (runs > 0 && failed === 0 && limited === 0 && withheld.length === 0) {
    if (known === runs) yield 'every run ended in a known failure, so none was completed';
    // The contract is checked in every step, even of a peer that does nothing.
    if (checks?.every(({ group, times }) => group === 'contract' || times === 0) === true) {
      yield 'no invariant was evaluated';
    }
    if (progress?.committed === false && !evidence.unwritten?.length) {
      yield `${progress.elected ? '' : 'no leader was elected and '}no entry was committed${where(evidence)}`;
    }
  }
  if (evidence.bypassesPeer === true) yield 'the peer of the configuration was not tested';
  yield* evidence.risen ?? [];
  yield* evidence.stale ?? [];
  yield* evidence.gaps ?? [];
}

/** The evidence of a single run. Add `checks`, `progress` or `stale` where they are required. */
export function evidenceOfRun(run: Ending): Evidence {
  const withheld = withheldIn(run);
  const limited = Number(run.verdict === 'limit') - withheld.length;
  return { runs: 1, failed: Number(run.verdict === 'violation'), limited, withheld };
}

type Ending = Pick<RunOutcome, 'verdict' | 'limit'>;

/** Returns the explanation if a violation of the run was withheld, and nothing otherwise. */
export function withheldIn({ limit }: Pick<RunOutcome, 'limit'>): readonly string[] {
  return limit?.code === 'inferred-log' ? [limit.message] : [];
}
