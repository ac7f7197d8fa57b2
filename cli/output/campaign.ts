/** The parts that all campaign reports share: the verdict, problems, missing shards and checks. */
import type { Ending, Outcome } from '../../campaign/engine/campaign.ts';
import type { RunId } from '../../campaign/engine/kind.ts';
import { describeDivergence } from '../../campaign/failures/nondeterminism.ts';
import type { Merged } from '../../campaign/journal/merge.ts';
import { printable, type RaftSimError } from '../../lib/errors.ts';
import { COLUMNS, wrapBelow, wrapRow } from '../../lib/wrap.ts';
import { exportUnderTest } from '../../project/config/under-test.ts';
import { describeSkipped, summariseChecks } from '../../record/format/checks.ts';
import type { RunDivergence } from '../../record/divergence.ts';
import { CHECK_STATUSES, type CheckResult } from '../../sim/check/invariants/catalogue.ts';
import { ExitCode, exitCodeFor } from './exit-codes.ts';
import { formatDuration, label, perSecond, plural, grouped } from './format.ts';
import type { Style, Terminal } from './terminal.ts';

/** The suffix of the headline, by how the campaign ended. */
export const ENDINGS: Readonly<Record<Ending, string>> = {
  done: '',
  time: '',
  failures: '; stopped at --max-failures',
  divergence: '; ended by a run that could not be repeated',
  error: '; ended by an error',
  interrupt: '; interrupted',
};

/** How many runs there were, how many failed, and how many reached a limit. */
export interface Counts {
  readonly runs: number;
  readonly failed: number;
  readonly limited: number;
}

/** The result of a campaign, worst first. */
export type CampaignVerdict =
  | 'diverged'
  | 'failed'
  | 'error'
  | 'lost'
  | 'limited'
  | 'nothing'
  | 'passed';

type Problems = Pick<Outcome<unknown>, 'divergences' | 'error' | 'limits'>;

export function campaignVerdict(
  { runs, failed, limited }: Counts,
  { divergences, error, limits }: Problems,
): CampaignVerdict {
  if (divergences.length > 0 || isDivergence(error)) return 'diverged';
  if (failed > 0) return 'failed';
  if (error !== null) return 'error';
  if (limits.some(({ isLost }) => isLost)) return 'lost';
  if (limited > 0) return 'limited';
  return runs === 0 ? 'nothing' : 'passed';
}

export function verdictExitCode(
  verdict: CampaignVerdict,
  { error }: Pick<Problems, 'error'>,
): ExitCode {
  if (verdict === 'diverged') return ExitCode.Divergence;
  if (verdict === 'failed') return ExitCode.Violation;
  if (error !== null) return exitCodeFor(error);
  return verdict === 'limited' || verdict === 'lost' ? ExitCode.Limit : ExitCode.Pass;
}

/** Whether the error means that a run did not repeat. */
function isDivergence(error: RaftSimError | null): boolean {
  return error !== null && exitCodeFor(error) === ExitCode.Divergence;
}

/** The wording of one kind of campaign: what must be repeatable, a failure, and a pass. */
export interface VerdictTexts {
  readonly same: string;
  readonly failed: string;
  readonly passed: string;
}

/** Returns the colour and the text of a verdict. */
export function verdictLine(
  verdict: CampaignVerdict,
  { limited }: Pick<Counts, 'limited'>,
  words: VerdictTexts,
): readonly [Style, string] {
  const limits = `${plural(limited, 'run')} reached a limit, so nothing is known about them`;
  const lines = {
    diverged: ['red', `NOT DETERMINISTIC: the same ${words.same} ran in two ways`],
    failed: ['red', words.failed],
    error: ['yellow', 'UNKNOWN: the campaign could not continue'],
    lost: ['red', 'FAILED: the code under test hung or ran out of memory'],
    limited: ['yellow', `UNKNOWN: ${limits}`],
    nothing: ['yellow', 'UNKNOWN: no run was finished'],
    passed: ['green', `PASS: ${words.passed}`],
  } as const;
  return lines[verdict];
}

export function printVerdict(terminal: Terminal, ...of: Parameters<typeof verdictLine>): void {
  const [style, text] = verdictLine(...of);
  terminal.out(`${label('Verdict')}${terminal.style(style, text)}`);
}

/**
 * Prints further failures, divergences, limits and the error, if any. `others` names what
 * `--max-failures` would show more of. `more` adds lines for a run that reached a limit.
 */
export function printProblems(
  terminal: Terminal,
  { furtherFailures, limits, divergences, error, endedBy }: Omit<Outcome<unknown>, 'failures'>,
  others: string,
  more: (run: RunId) => readonly string[] = () => [],
): void {
  const out = (text: string): void => terminal.out(`    ${text}`);
  if (furtherFailures > 0) {
    const hint =
      endedBy === 'failures' ? `; --max-failures N shows other ${others}, if there are any` : '';
    out(`and ${plural(furtherFailures, 'further run')}${hint}`);
  }
  for (const { first, second, parting = null, ...run } of divergences) {
    out(`${describeRunId(run)}: hash ${first}, then ${second}`);
    if (parting !== null) for (const line of divergenceLines(parting)) out(`  ${line}`);
  }
  for (const { message, ...run } of limits) {
    for (const line of wrapBelow(`${describeRunId(run)}: ${printable(message)}`, 2, COLUMNS - 4))
      out(line);
    for (const line of more(run)) out(`  ${line}`);
  }
  if (error !== null) printCampaignError(terminal, error);
}

/** Returns the divergences, limits and error as sentences, for reporters. */
export function describeProblems({ limits, divergences, error }: Problems): readonly string[] {
  return [
    ...divergences.map(
      ({ first, second, ...run }) => `${describeRunId(run)}: hash ${first}, then ${second}`,
    ),
    ...limits.map(({ message, ...run }) => `${describeRunId(run)}: ${printable(message)}`),
    ...(error === null ? [] : [`${error.code}: ${error.message}`]),
  ];
}

function divergenceLines(parting: RunDivergence): readonly string[] {
  const [first, second] = [parting.first, parting.second].map((text) =>
    printable(text ?? 'nothing', 100),
  );
  const words = `first different at ${printable(describeDivergence(parting))}: ${first}, then ${second}`;
  return [
    ...wrapBelow(words, 2, COLUMNS - 6),
    'The run depends on more than its seed: a clock, randomness or state.',
  ];
}

/** Prints an error that ended the campaign as part of its report. */
export function printCampaignError(
  terminal: Terminal,
  { code, message, hint }: RaftSimError,
): void {
  terminal.out(`    ${code}: ${message}`);
  if (hint !== '') terminal.out(`    ${hint}`);
}

/** Warns that a file could not be written. That does not change the verdict. */
export function printUnwritten(
  terminal: Terminal,
  what: string,
  { code, message, hint }: RaftSimError,
): void {
  terminal.err(`raft-sim: the ${what} was not written (${code}): ${message}`);
  if (hint !== '') terminal.err(`  ${hint}`);
}

function describeRunId({ test, seed }: RunId): string {
  return test === undefined ? `seed ${seed}` : `${test}, seed ${seed}`;
}

/** `12 runs run twice, with the same hash`. */
export function describeRepeats(
  repeats: number,
  { divergences }: Pick<Problems, 'divergences'>,
): string {
  const same =
    divergences.length === 0 ? 'with the same hash' : 'some with a different hash (see below)';
  return `${plural(repeats, 'run')} run twice, ${same}`;
}

/**
 * Describes the campaign's hash. Only the built-in peers are tested for giving the same hash on
 * other machines, so the claim about a user's peer is conditional.
 */
export function describeHash(hash: string, { divergences }: Pick<Problems, 'divergences'>): string {
  if (divergences.length > 0) return `${hash}: meaningless, because runs do not repeat`;
  return exportUnderTest() === null
    ? `${hash}: the same seeds give the same hash on any machine`
    : `${hash}: the same on any machine, if the peer is pure`;
}

/** `1.5 s with 2 workers: 10 runs/s, ..., 300 times real time`. */
export function describeSpeed(
  { elapsedMs }: Pick<Outcome<unknown>, 'elapsedMs'>,
  work: string,
  counts: Readonly<Record<string, number>>,
  simulatedUs: number,
): string {
  const rates = Object.entries(counts).map(
    ([name, count]) => `${perSecond(count, elapsedMs)} ${name}/s`,
  );
  const factor = perSecond(simulatedUs / 1_000_000, elapsedMs);
  // Random walks have no clock, so their factor would be 0.
  if (factor !== '0') rates.push(`${factor} times real time`);
  return `${formatDuration(elapsedMs)} with ${work}: ${rates.join(', ')}`;
}

const NO_RESULT = 'no finished result';

/** How many missing shards are named. The others are only counted. */
const MAX_SHARDS_NAMED = 10;

/** Names the shards without a result: `shards 3, 7 of 16`. Null if none is missing. */
export function describeMissingShards({
  missing,
  shards,
}: Pick<Merged<unknown, unknown>, 'missing' | 'shards'>): string | null {
  if (missing.length === 0) return null;
  const names = missing.slice(0, MAX_SHARDS_NAMED).join(', ');
  const rest = missing.length - MAX_SHARDS_NAMED;
  const more = rest > 0 ? ` and ${rest} more` : '';
  return `${missing.length === 1 ? 'shard' : 'shards'} ${names}${more} of ${shards}`;
}

/** Prints nothing if none are missing. */
export function printMissing(terminal: Terminal, missing: string | null): void {
  if (missing === null) return;
  terminal.out(`${label('Missing')}${terminal.style('yellow', missing)}: ${NO_RESULT}`);
}

/** Returns the missing shards as a sentence, for reporters. */
export function missingProblems(missing: string | null): readonly string[] {
  return missing === null ? [] : [`${missing}: ${NO_RESULT}`];
}

export function printCheckSummary(terminal: Terminal, checks: readonly CheckResult[]): void {
  terminal.out(`${label('Checks')}${printable(summariseChecks(checks))}`);
}

/** Prints the evaluated checks with their counts, then the others, grouped by reason. */
export function printCheckTable(terminal: Terminal, checks: readonly CheckResult[]): void {
  const sorted = CHECK_STATUSES.flatMap((status) =>
    checks.filter((each) => each.status === status),
  );
  terminal.out('');
  terminal.out(`  ${'Checks'.padEnd(30)}${'evaluated'.padStart(14)}`);
  for (const { name, times } of sorted.filter((check) => check.times > 0)) {
    terminal.out(`    ${printable(name).padEnd(28)}${grouped(times).padStart(14)}`);
  }
  const skipped = sorted.filter((check) => check.times === 0);
  for (const why of new Set(skipped.map(describeSkipped))) {
    const names = skipped.filter((check) => describeSkipped(check) === why).map(({ name }) => name);
    for (const line of wrapRow('  ', why)) terminal.out(line);
    for (const line of wrapRow('    ', printable(names.join(', ')))) terminal.out(line);
  }
}
