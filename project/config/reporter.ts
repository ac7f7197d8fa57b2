/** What a campaign came to, as plain data: what reporters get, and what `--reporter json` prints. See docs/file-formats.md. */
import type { PeerOrigin } from '../../sim/schedule/file/schedule-file.ts';
import type { CheckResult } from '../../sim/check/invariants/catalogue.ts';

export const REPORT_FORMAT = 'raft-sim/report';
export const REPORT_VERSION = 2;

export interface CampaignReport {
  readonly format: typeof REPORT_FORMAT;
  readonly formatVersion: typeof REPORT_VERSION;
  readonly engine: { readonly name: string; readonly version: string; readonly semantics: number };
  readonly peer: PeerOrigin;
  /** What was run: `portfolio`, or `lab`. */
  readonly scenario: string;
  /** In a sentence: `Scenario portfolio, 5 servers, seeds 1..2000: 2,000 runs`. */
  readonly title: string;
  /** Decimal, as JSON cannot hold them; null if no run was finished. */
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
  readonly exitCode: number;
  /** A digest of all runs. */
  readonly hash: string;
  /** How often what happened: `runs`, `violations`, `events`, ... */
  readonly counts: Readonly<Record<string, number>>;
  /** The rules that watched, or the tests of the lab, and how often each had its turn. */
  readonly checks: readonly {
    readonly name: string;
    readonly kind: ReportedFailure['kind'];
    readonly times: number;
  }[];
  /** Rules that did not watch, and why. */
  readonly unwatched: readonly { readonly name: string; readonly why: string }[];
  /** Every check, and whether it was evaluated. Always present from format version 2 on. */
  readonly catalogue?: readonly CheckResult[];
  /** Null if no violation was excused. Always present from format version 2 on. */
  readonly excused?: ExcusedViolations | null;
  /** One of each kind, in the order in which they were found. */
  readonly failures: readonly ReportedFailure[];
  /** Runs that failed beside these. */
  readonly furtherFailures: number;
  /** Runs that were cut short or did not repeat, errors, and parts that are missing; a sentence each. */
  readonly problems: readonly string[];
  /** What should have been tested and was not. `--strict` fails on these; a sentence each. */
  readonly gaps: readonly string[];
  readonly elapsedMs: number;
}

/** Violations that a lease on a clock outside its bounds explains. They do not fail a campaign. */
export interface ExcusedViolations {
  readonly count: number;
  /** The lowest seed that has one, in decimal. */
  readonly seed: string;
  /** The command line that shows it. */
  readonly replay: string;
}

export function describeExcused({ count, seed }: ExcusedViolations): string {
  const violations = count === 1 ? '1 violation' : `${count} violations`;
  return `${violations} under a lease while clocks were outside their bounds, first in seed ${seed}`;
}

export interface ReportedFailure {
  /** `Vote Once`, or the name of a test of the lab. */
  readonly property: string;
  readonly kind: 'end-to-end' | 'local' | 'liveness' | 'contract' | 'lab';
  /** The check whose violation failed this lab test, if one did. */
  readonly brokenCheck?: string;
  /** What it asks for in a sentence, and where that comes from. */
  readonly statement: string;
  readonly source: string;
  /** How it was broken. */
  readonly message: string;
  /** Decimal. */
  readonly seed: string;
  /** The schedule of the corpus that it was; null: the seed drew it. */
  readonly regression: string | null;
  readonly servers: number;
  /** Events up to the violation, and virtual microseconds. */
  readonly events: number;
  readonly timeUs: number;
  readonly hash: string;
  /** The schedule file; null if it could not be written. */
  readonly file: string | null;
  /** Command lines, by what they do: `replay`, `shrink`, `step`, `explore`. */
  readonly commands: Readonly<Record<string, string>>;
  /** The same failure, made small; null if nobody asked for it, or if it was not possible. */
  readonly shrunk: ShrunkFailure | null;
}

export interface ShrunkFailure {
  readonly file: string;
  readonly decisions: number;
  readonly servers: number;
  /** What happens, in lines of text. */
  readonly story: readonly string[];
  /** The same as a Mermaid sequence diagram. */
  readonly diagram: string;
}

/** Tells the world of a campaign: prints, writes files, sends messages. */
export interface Reporter {
  /** Whether failures should be made small before `onEnd`, which takes some seconds each. Default: no. */
  readonly wantsStories?: boolean;
  /**
   * The campaign is over. What it throws is told, and changes no verdict.
   *
   * @example
   * // raft-sim.config.ts
   * const chat = { onEnd: ({ title, verdict }) => void fetch(URL, { method: 'POST', body: `${title}: ${verdict}` }) };
   * export default defineConfig({ reporters: ['console', chat] });
   */
  onEnd(report: CampaignReport): void | Promise<void>;
}
