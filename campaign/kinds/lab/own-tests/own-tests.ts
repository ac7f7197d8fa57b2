/**
 * A campaign of a directory's own Go tests. A job is one run, and each run is a process, so the
 * main thread starts them itself and needs no worker threads.
 */
import type { TestFailure, TestRun } from '../../../../lab/native/index.ts';
import { runCampaign, type CampaignHost, type EngineState } from '../../../engine/campaign.ts';
import type { DivergentRun, Plan } from '../../../engine/kind.ts';
import { addRun, NO_RUN_DIGEST } from '../../../engine/run-digest.ts';
import { isRepeated } from '../../../engine/seeds.ts';
import { nondeterminismError } from '../../../failures/nondeterminism.ts';
import { Abandoned, abandonSignal } from '../../../watchdog/watchdog.ts';
import { labRunAt, labRunRange, type LabRunId } from '../runs.ts';
import {
  addStates,
  noRunsOf,
  saveFailure,
  sumOfTests,
  type FailureGroup,
  type OwnTestsOutcome,
  type OwnTestsRequest,
  type OwnTestsState,
  type TestFailureReport,
} from './definition.ts';
import { shortDigest } from '../../../../lib/node/digest.ts';

/** Executes one run. `signal` kills its process. */
export type TestRunner = (id: LabRunId, signal: AbortSignal) => Promise<TestRun>;

export interface OwnTestsCampaign {
  readonly request: OwnTestsRequest;
  readonly run: TestRunner;
  /** The most processes at a time. */
  readonly jobs: number;
  /** The directory for the files of failures. */
  readonly directory: string;
  /** The state to start from. */
  readonly from: OwnTestsState;
  /** Receives each state that the campaign can resume from. */
  readonly onState: (state: OwnTestsState, isUrgent: boolean) => void;
}

interface Result {
  readonly state: OwnTestsState;
  readonly divergences: readonly DivergentRun[];
}

export const NONDETERMINISM_HINT =
  'The run depends on more than its seed, such as on files, the environment, or the order of a map with pointers as keys.';

/** Repeating every test with the first seed would double the time of the commonest command. */
const NO_FIRST_SEED = { firstSeed: -1n };

/** Groups with the same result share one report. A deadlock or a panic is one bug in whichever test. */
export function bugOf({ kind, site, signature }: FailureGroup): string {
  return (kind === 'deadlock' || kind === 'panic') && site !== '' ? `${kind} ${site}` : signature;
}

/** Runs a campaign. Rejects only on internal errors. */
export async function runOwnTests(
  campaign: OwnTestsCampaign,
  host: CampaignHost<TestFailureReport>,
): Promise<OwnTestsOutcome> {
  const { request, directory, from, jobs } = campaign;
  const { maxFailures, timeMs } = request;
  const processes = new Processes(campaign.run, jobs);
  const files = new Map<string, TestFailureReport['file']>();
  const save = (group: FailureGroup): TestFailureReport => {
    const report = saveFailure(request, group, directory);
    files.set(group.signature, report.file);
    return report;
  };
  for (const group of from.found) save(group);
  let state = from;
  const uncounted = new Set<FailureGroup>();
  const range = labRunRange(request);
  const first = range.first + BigInt(sumOfTests(from).all);
  const plan: Plan<LabRunId, Result, FailureGroup, TestFailureReport> = {
    jobAt: (index) =>
      first + BigInt(index) > range.last ? undefined : labRunAt(request, first + BigInt(index)),
    progressOf({ state: { virtualUs, found } }) {
      for (const group of found) uncounted.add(group);
      return { done: 1, simulatedUs: virtualUs, found: found.length };
    },
    add({ state: more, divergences }) {
      state = addStates(request, state, more);
      for (const group of more.found) uncounted.delete(group);
      return { failures: more.found, limits: more.limits, divergences };
    },
    signatureOf: bugOf,
    triage: save,
    confirm: (report) => confirm(processes, report),
  };
  const onState = ({ elapsedMs, signatures }: EngineState, isUrgent: boolean): void => {
    campaign.onState({ ...state, elapsedMs }, isUrgent);
    // The engine would wait for the runs in flight, only to discard them.
    if (signatures.length >= maxFailures) processes.kill();
  };
  const bugs = [...new Set(from.found.map(bugOf))];
  const engineState = {
    signatures: bugs,
    furtherFailures: sumOfTests(from).failed - bugs.length,
    limits: from.limits,
    elapsedMs: from.elapsedMs,
  };
  let endMs: number | undefined;
  const run = (id: LabRunId): Promise<Result> => {
    endMs ??= host.nowMs() + (timeMs ?? Infinity) - from.elapsedMs;
    return perform(processes, id, () => host.nowMs() >= endMs!);
  };
  const outcome = await runCampaign(
    plan,
    { jobs, maxFailures, timeMs, from: engineState, onState },
    { run, destroy: () => Promise.resolve(processes.kill()) },
    host,
  );
  const failures = state.found.map((group) => ({
    ...group,
    file: files.get(group.signature) ?? save(group).file,
  }));
  // What ran beyond the limit on failures depends on the number of jobs.
  if (outcome.endedBy === 'failures') uncounted.clear();
  return { ...outcome, failures, request, state, uncounted: [...uncounted] };
}

/** Limits the number of runs at a time. The engine asks for more, so that no worker idles. */
class Processes {
  private readonly runner: TestRunner;
  private readonly killed = new AbortController();
  private readonly waiting: (() => void)[] = [];
  private free: number;

  constructor(runner: TestRunner, count: number) {
    this.runner = runner;
    this.free = count;
  }

  /**
   * Rejects with {@link Abandoned} if the run was killed, because its result then means nothing, or if
   * it has had to wait for its turn until `isLate`.
   */
  async run(id: LabRunId, isLate = (): boolean => false): Promise<TestRun> {
    const waits = this.free === 0;
    if (!waits) this.free--;
    else await new Promise<void>((resume) => void this.waiting.push(resume));
    try {
      const signal = AbortSignal.any([this.killed.signal, abandonSignal()]);
      const run = signal.aborted || (waits && isLate()) ? null : await this.runner(id, signal);
      if (run === null || signal.aborted) throw new Abandoned(`${id.test}, seed ${id.seed}`);
      return run;
    } finally {
      const next = this.waiting.shift();
      if (next === undefined) this.free++;
      else next();
    }
  }

  kill(): void {
    this.killed.abort();
  }
}

async function perform(processes: Processes, id: LabRunId, isLate: () => boolean): Promise<Result> {
  const run = await processes.run(id, isLate);
  const isDue = run.outcome === 'passed' && isRepeated(NO_FIRST_SEED, id.seed) && !isLate();
  const again = isDue ? await processes.run(id) : run;
  // Nothing that the second run finds may be dropped, but one that was cut short proves nothing.
  const state = stateOf(id, again.outcome === 'failed' ? again : run);
  if (again === run || again.outcome === 'unfinished') return { state, divergences: [] };
  const divergences =
    again.hash === run.hash ? [] : [{ ...id, first: run.hash, second: again.hash }];
  return { state: { ...state, repeats: 1 }, divergences };
}

/** Runs a failure again. Throws RaftSimError E_NONDETERMINISM if that gives another run. */
async function confirm(processes: Processes, { test, seed, hash }: FailureGroup): Promise<void> {
  const again = await processes.run({ test, seed }).catch((error: unknown) => {
    if (error instanceof Abandoned) return null;
    throw error;
  });
  if (again === null || again.outcome === 'unfinished' || again.hash === hash) return;
  throw nondeterminismError({
    source: `${test}, seed ${seed}`,
    first: `hash ${hash}`,
    second: `hash ${again.hash}`,
    parting: null,
    hint: NONDETERMINISM_HINT,
  });
}

/** A journal holds texts of limited length. `replay` shows all of them. */
const MAX_TEXT = 1_000;
const MAX_DETAILS = 40;

function clip(text: string): string {
  return text.length > MAX_TEXT ? `${text.slice(0, MAX_TEXT)}...` : text;
}

/** The state of a campaign of one run. */
function stateOf({ test, seed }: LabRunId, run: TestRun): OwnTestsState {
  const { hash, switches, virtualUs } = run;
  const isFinished = run.outcome !== 'unfinished';
  const isSkipped = run.outcome === 'skipped' || run.outcome === 'not-runnable';
  const skipReason = isSkipped ? clip(run.reason) : '';
  const counts =
    run.outcome === 'not-runnable' ? { skipped: 1, notRunnable: 1 } : { [run.outcome]: 1 };
  const found =
    run.outcome === 'failed'
      ? [{ test, seed, seeds: [seed], ...summarise(test, run.failure), hash, switches, virtualUs }]
      : [];
  return {
    tests: [{ ...noRunsOf(test), ...counts, skipReason }],
    found,
    limits: isFinished ? [] : [{ test, seed, message: clip(run.reason) }],
    repeats: 0,
    switches,
    virtualUs,
    // How far an unfinished run got may depend on the machine.
    digest: addRun(NO_RUN_DIGEST, `${test} ${seed}`, isFinished ? hash : ''),
    elapsedMs: 0,
  };
}

function summarise(
  test: string,
  { kind, site, message, details }: TestFailure,
): Pick<FailureGroup, 'signature' | keyof TestFailure> {
  const place = site === '' ? message.replaceAll(/"[^"]*"|[0-9]+/g, '#') : site;
  const rest = details.length - MAX_DETAILS;
  return {
    signature: shortDigest(`${test} ${kind} ${place}`),
    kind,
    site: clip(site),
    message: clip(message),
    details: [
      ...details.slice(0, MAX_DETAILS).map(clip),
      ...(rest > 0 ? [`and ${rest} more, which replay shows`] : []),
    ],
  };
}
