/**
 * The result of a campaign as plain data. Reporters receive it, and `--reporter json` prints it.
 * See docs/reference/formats.md.
 */
import type { RefusalCount } from '../../record/format/refusals.ts';
import type { PeerOrigin } from '../../sim/schedule/file/schedule-file.ts';
import type { CheckResult } from '../../sim/check/invariants/catalogue.ts';

export const REPORT_FORMAT = 'raft-sim/report';
export const REPORT_VERSION = 6;

export interface CampaignReport {
  readonly format: typeof REPORT_FORMAT;
  readonly formatVersion: typeof REPORT_VERSION;
  readonly engine: { readonly name: string; readonly version: string; readonly semantics: number };
  readonly peer: PeerOrigin;
  /** The name of the scenario, or `lab`. */
  readonly scenario: string;
  /** For example `Scenario portfolio, 5 servers, seeds 1..2000: 2,000 runs`. */
  readonly title: string;
  /** Decimal strings, because JSON numbers cannot hold 64 bits. Null if no run finished. */
  readonly seeds: { readonly first: string; readonly last: string } | null;
  readonly verdict:
    | 'diverged'
    | 'failed'
    | 'error'
    | 'lost'
    | 'limited'
    | 'nothing'
    | 'passed'
    | 'untested';
  /** 0 if and only if the verdict is `passed`. */
  readonly exitCode: number;
  /** Everything that prevents a pass, worst first. From format version 3 on, like the next three. */
  readonly reasons?: readonly string[];
  /** The verdict as the console prints it: `PASS: no invariant was violated`. */
  readonly summary?: string;
  /** The console's rows on what was tested, for people to read. */
  readonly facts?: readonly (readonly [label: string, text: string])[];
  /** The runs that were cut short. `test` is set in a lab campaign. */
  readonly limits?: readonly {
    readonly seed: string;
    readonly test?: string;
    readonly message: string;
  }[];
  /** A digest of all runs. */
  readonly hash: string;
  /**
   * Totals, such as `runs`, `violations` and `events`. From format version 5 on, a count that is absent
   * is 0, and `timedOutReads` counts the reads that `tracksRequests` rejected for a program.
   */
  readonly counts: Readonly<Record<string, number>>;
  /** The enabled invariants, or the lab tests, and how often each was evaluated. */
  readonly checks: readonly {
    readonly name: string;
    readonly kind: ReportedFailure['kind'];
    readonly times: number;
    /** For a lab test, every seed with which it failed. From format version 3 on. */
    readonly failedSeeds?: readonly string[];
  }[];
  /** The disabled invariants, each with the reason. */
  readonly unwatched: readonly { readonly name: string; readonly why: string }[];
  /** Every check, and whether it was evaluated. Always present from format version 2 on. */
  readonly catalogue?: readonly CheckResult[];
  /** Null if no violation was excused. Always present from format version 2 on. */
  readonly excused?: ExcusedViolations | null;
  /** The failures given with `fuzz --known`. Their runs count as violations, but not as failures. */
  readonly known?: readonly KnownFailureRuns[];
  /**
   * The counts with which this report serves as the baseline of `fuzz --known`. Present from format
   * version 4 on, for a fuzz campaign that compared all its failures and that none has stopped.
   */
  readonly baseline?: {
    readonly servers: { readonly min: number; readonly max: number };
    /** How the identities were derived. From format version 6 on, unless 0.8.0 or earlier ran a shard. */
    readonly identityVersion?: number;
    /** Each kind of failure, known or not, by a digest that only raft-sim interprets. */
    readonly identities: readonly {
      readonly identity: string;
      readonly checks: readonly string[];
      readonly runs: number;
    }[];
  };
  /** The failures that a baseline lacks, but that are few enough to be chance. From version 4 on. */
  readonly tolerated?: readonly ReportedFailure[];
  /**
   * The errors with which the peer ended calls, the most frequent first. Present for `fuzz` from
   * format version 4 on. Shards that ran with 0.5.0 or earlier add nothing to it.
   */
  readonly refusals?: readonly RefusalCount[];
  /** How much of the user's code ran. Present from format version 4 on. */
  readonly code?: CodeCoverage;
  /** One failure of each kind, in the order found. */
  readonly failures: readonly ReportedFailure[];
  /** The number of failing runs that are not in `failures`. */
  readonly furtherFailures: number;
  /** The seeds of failures beyond `--max-failures`, a list for each. From format version 3 on. */
  readonly otherFailingSeeds?: readonly (readonly string[])[];
  /**
   * One sentence for each run that was cut short or was not repeatable, each error and each missing
   * shard.
   */
  readonly problems: readonly string[];
  /**
   * One sentence for each thing that should have been tested and was not. `--strict` fails on
   * these.
   */
  readonly gaps: readonly string[];
  readonly elapsedMs: number;
}

/** How much of the user's JavaScript or TypeScript ran. Paths are relative to the working directory. */
export interface CodeCoverage {
  /** Why nothing was measured, in which case the other fields are zero or empty. Otherwise null. */
  readonly notMeasured: string | null;
  /** The runs that were measured. */
  readonly runs: number;
  /** The lines on which a statement in a function begins, and those of them that ran. */
  readonly lines: number;
  readonly linesRun: number;
  readonly files: readonly {
    readonly file: string;
    readonly lines: number;
    readonly linesRun: number;
  }[];
  /** The files and the imported packages that were left out. */
  readonly adapters: readonly string[];
  readonly packages: readonly string[];
  /** The largest first. Code inside an unreached function or branch is not listed again. */
  readonly unreached: readonly UnreachedCode[];
}

export interface UnreachedCode {
  /** `unreferenced` is a function or a class that no other code mentions. */
  readonly kind: 'function' | 'branch' | 'unreferenced';
  /** Its name or, if it has none, the text of its first line. */
  readonly name: string;
  readonly file: string;
  readonly line: number;
  /** The lines in it that never ran. It is 0 if it shares its only line with code that did. */
  readonly lines: number;
}

/** Violations that a lease on a clock outside its bounds explains. They do not fail a campaign. */
export interface ExcusedViolations {
  readonly count: number;
  /** The lowest seed that has one, in decimal. */
  readonly seed: string;
  /** The command line that shows it. */
  readonly replay: string;
}

export interface ReportedFailure {
  /** The name of the invariant, such as `Vote Once`, or of the lab test. */
  readonly property: string;
  readonly kind: 'end-to-end' | 'local' | 'liveness' | 'contract' | 'lab';
  /** The check whose violation failed this lab test, if one did. */
  readonly brokenCheck?: string;
  /** What the invariant requires, in one sentence. `source` cites its origin. */
  readonly statement: string;
  readonly source: string;
  /** How it was violated. */
  readonly message: string;
  /** Decimal. */
  readonly seed: string;
  /** The other seeds of a fuzz campaign that failed in this way. From format version 3 on. */
  readonly furtherSeeds?: readonly string[];
  /** The regression schedule that failed, or null if the run was generated from the seed. */
  readonly regression: string | null;
  readonly servers: number;
  /** The number of events up to the violation. `timeUs` is its time in virtual microseconds. */
  readonly events: number;
  readonly timeUs: number;
  readonly hash: string;
  /** The schedule file; null if it could not be written. */
  readonly file: string | null;
  /** Command lines, keyed by `replay`, `shrink`, `step` and `explore`. */
  readonly commands: Readonly<Record<string, string>>;
  /**
   * The first line to look at, if it is known and a reporter sets `wantsStories`. `file` is absolute,
   * or relative to the working directory. From format version 5 on.
   */
  readonly suspect?: { readonly file: string; readonly line: number };
  /** The shrunk failure, or null if shrinking was not requested or not possible. */
  readonly shrunk: ShrunkFailure | null;
}

export interface ShrunkFailure {
  readonly file: string;
  readonly decisions: number;
  readonly servers: number;
  /** The counterexample, as lines of text. */
  readonly story: readonly string[];
  /** The same as a Mermaid sequence diagram. */
  readonly diagram: string;
}

/** Publishes the result of a campaign, for example by printing it or writing a file. */
export interface Reporter {
  /** Whether to shrink failures before `onEnd`, which takes a few seconds each. Default: false. */
  readonly wantsStories?: boolean;
  /**
   * Called when the campaign ends. An error that it throws is printed and does not change the
   * verdict.
   *
   * @example
   * // raft-sim.config.ts
   * const chat = {
   *   onEnd: ({ verdict }) => void fetch(URL, { method: 'POST', body: verdict }),
   * };
   * export default defineConfig({ reporters: ['console', chat] });
   */
  onEnd(report: CampaignReport): void | Promise<void>;
}

/** How many runs of a campaign ended in a known failure. */
export interface KnownFailureRuns {
  /** The name of its schedule file or its baseline, without the directory. */
  readonly file: string;
  /** The check that it violates. */
  readonly property: string;
  readonly runs: number;
  /** The seeds of those runs. From format version 3 on. */
  readonly seeds?: readonly string[];
}
