/** Crash points of a run: what is in the files of their parts, and how these add up. */
import { z } from 'zod';
import { jsonText, RaftSimError } from '../../../lib/errors.ts';
import type { Scenario } from '../../../scenarios/recipes/scenario.ts';
import { watchedBy } from '../../../scenarios/recipes/watched.ts';
import { CrashTrials } from '../../../search/crash-points/trials.ts';
import type { RuleChoice } from '../../../sim/schedule/config.ts';
import { int, MAX_PEERS, text } from '../../../sim/schedule/file/fields.ts';
import { parseScheduleFile } from '../../../sim/schedule/file/schedule-file.ts';
import { ruleChoice } from '../../../sim/schedule/file/schema.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import { signatureDigest } from '../../engine/failure-log.ts';
import { toSeed } from '../../engine/seeds.ts';
import type { Shard } from '../../engine/shard.ts';
import {
  crashFailureOf,
  type CrashFailure,
  type CrashPlaces,
  type CrashSearch,
} from './crash-points.ts';
import { changed, knownScenario, MOST_FAILURES } from '../fuzz/definition.ts';
import { amount, count, hex, seed, shard } from '../../journal/fields.ts';
import { firstOfEach, type Found, type PartKind } from '../../journal/campaign-kind.ts';

export interface CrashPartRequest {
  /** What the run is called: `seed 1`, or the name of a file. */
  readonly source: string;
  readonly scenario: string;
  /** How the run is drawn; null: it is that of the file. */
  readonly drawn: {
    readonly seed: bigint;
    readonly peers: number;
    readonly rules: RuleChoice;
  } | null;
  /** What the schedule file holds; null: there is none. */
  readonly file: unknown;
  readonly maxDecisions: number | null;
  readonly limit: number;
  readonly maxFailures: number;
  readonly shard?: Shard | undefined;
}

/** A failure by the number of its crash point, from 0 on. */
interface CrashNote extends Found {
  readonly point: number;
}

export interface CrashPartState {
  readonly tried: number;
  readonly runs: number;
  readonly events: number;
  readonly limited: number;
  /** Runs that have failed. */
  readonly failed: number;
  readonly found: readonly CrashNote[];
  readonly elapsedMs: number;
}

const most = int(1, 10_000_000);

export const crashPart: PartKind<CrashPartRequest, CrashPartState> = {
  name: 'crash-points',
  request: z.strictObject({
    source: text(10_000),
    scenario: text(100),
    drawn: z.strictObject({ seed, peers: int(1, MAX_PEERS), rules: ruleChoice }).nullable(),
    file: z.unknown(),
    maxDecisions: most.nullable(),
    limit: most,
    maxFailures: int(1, MOST_FAILURES),
    shard: shard.optional(),
  }),
  done: z.strictObject({
    tried: count,
    runs: count,
    events: count,
    limited: count,
    failed: count,
    found: z.array(z.strictObject({ point: count, signature: hex(16) })),
    elapsedMs: amount,
  }),
  check({ limit }, { tried, failed, found }, source) {
    const require = (ok: boolean, path: string, value: number, expected: string): void => {
      if (ok) return;
      throw new RaftSimError('E_SCHEMA', { source, path, found: String(value), expected });
    };
    require(tried <= limit, 'done.tried', tried, `${limit} or less`);
    require(failed >= found.length, 'done.failed', failed, `${found.length} or more`);
    found.forEach(({ point }, i) =>
      require(point < limit, `done.found[${i}].point`, point, `less than ${limit}`),
    );
  },
  shardOf: (request) => request.shard,
  withShard: (request, part) => ({ ...request, shard: part }),
  // Only the run tells how many there are.
  sizeOf: () => null,
  nothing: { tried: 0, runs: 0, events: 0, limited: 0, failed: 0, found: [], elapsedMs: 0 },
  add: (sum, more, { directory }) => ({
    tried: sum.tried + more.tried,
    runs: sum.runs + more.runs,
    events: sum.events + more.events,
    limited: sum.limited + more.limited,
    failed: sum.failed + more.failed,
    found: firstOfEach(sum.found, more.found, directory, (a, b) => a.point - b.point),
    elapsedMs: sum.elapsedMs + more.elapsedMs,
  }),
};

/** The run that was asked for. Throws RaftSimError: E_UNKNOWN_SCENARIO, and what `parseScheduleFile` throws. */
export function crashedRun({ source, scenario: name, drawn, file }: CrashPartRequest): {
  readonly scenario: Scenario;
  readonly schedule: Schedule;
} {
  if (drawn === null) {
    return {
      scenario: knownScenario(name, source),
      schedule: parseScheduleFile(jsonText(file), source).schedule,
    };
  }
  const scenario = watchedBy(knownScenario(name, source), drawn.rules);
  const value = toSeed(drawn.seed);
  return {
    scenario,
    schedule: { scenario: name, seed: value, ...scenario.draw(value, drawn.peers) },
  };
}

/** What is kept of a search that has come to its end. */
export function crashPartState(search: CrashSearch): CrashPartState {
  const { tried, runs, events, limited, failures, furtherFailures, chosen, elapsedMs } = search;
  const points = chosen.map((point) => jsonText(point));
  return {
    tried,
    runs,
    events,
    limited,
    failed: failures.length + furtherFailures,
    found: failures.map(({ finding }) => ({
      point: points.indexOf(jsonText(finding.point)),
      signature: signatureDigest(finding.violation),
    })),
    elapsedMs,
  };
}

/** Looks into a failure of which only this is left. Throws RaftSimError E_DIVERGED if it does not come again. */
export function crashFailureAt(
  { base, chosen }: CrashPlaces,
  { scenario, source }: { readonly scenario: Scenario; readonly source: string },
  { point: number, signature, directory = '.' }: CrashNote,
): CrashFailure {
  const point = chosen[number];
  const { findings } =
    point === undefined
      ? { findings: [] }
      : new CrashTrials(scenario.peer, base.schedule).try(point);
  const finding = findings.find(({ violation }) => signatureDigest(violation) === signature);
  if (finding === undefined) throw changed(source, `no failure ${signature} at point ${number}`);
  return crashFailureOf({ scenario, source, failuresDirectory: directory }, finding);
}
