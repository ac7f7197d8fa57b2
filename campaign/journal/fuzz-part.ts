/** Campaigns of seeds: what is in their files, and how their parts add up. */
import { z } from 'zod';
import { describeValue, RaftSimError } from '../../lib/errors.ts';
import { FAULT_NAMES, SITUATION_NAMES } from '../../sim/coverage/tally.ts';
import { bool, int, MAX_PEERS, oneOf, text } from '../../sim/schedule/file/fields.ts';
import { ruleChoice } from '../../sim/schedule/file/schema.ts';
import { CHUNK_SIZE, endsChunk } from '../engine/chunk.ts';
import { addDigests } from '../engine/run-digest.ts';
import { MAX_SEED } from '../engine/seeds.ts';
import { runCount, seedsOf, type FuzzSpec } from '../kinds/fuzz/runs.ts';
import { NOTHING_DONE, type FuzzState } from '../kinds/fuzz/state.ts';
import { addTotals } from '../kinds/fuzz/totals.ts';
import { count, each, hex, limits, seed, shard, checkCounts } from './fields.ts';
import { bySeed, firstLimits, firstOfEach, type PartKind } from './part-kind.ts';

/** What a campaign was asked to do, as far as its outcome depends on it. */
export interface CampaignRequest {
  readonly spec: FuzzSpec;
  readonly timeMs: number | null;
  readonly maxFailures: number;
  readonly strict: boolean;
}

export const MOST_FAILURES = 1_000_000;

const request = z
  .strictObject({
    scenario: text(100),
    peersMin: int(1, MAX_PEERS),
    peersMax: int(1, MAX_PEERS),
    firstSeed: seed,
    lastSeed: seed,
    rules: ruleChoice.optional(),
    shard: shard.optional(),
    timeMs: count.nullable(),
    maxFailures: int(1, MOST_FAILURES),
    strict: bool,
  })
  .transform(({ timeMs, maxFailures, strict, rules, shard: part, ...spec }): CampaignRequest => {
    return { spec: { ...spec, rules, shard: part }, timeMs, maxFailures, strict };
  });

/** More than an object may have fields. Which names there are depends on the peer: checkEngine looks at them. */
const cells = z
  .array(z.tuple([text(200), count]))
  .superRefine((all, context) => {
    const names = new Set<string>();
    all.forEach(([name], i) => {
      if (names.has(name)) context.addIssue({ code: 'custom', path: [i, 0], message: EACH_CELL });
      names.add(name);
    });
  })
  .transform((all) => Object.fromEntries(all));
const EACH_CELL = 'each cell once';

const totals = z.strictObject({
  runs: count,
  violations: count,
  limits: count,
  repeats: count,
  events: count,
  simulatedUs: count,
  committed: count,
  answered: count,
  judged: count,
  recovered: count,
  legitimatelyStuck: count,
  tally: z.strictObject({
    faults: each(FAULT_NAMES, z.strictObject({ attempted: count, applied: count })),
    situations: each(SITUATION_NAMES, count),
    cells,
  }),
  excused: count,
  excusedSeed: seed.nullable(),
  undecided: count,
  ...checkCounts,
});

const done = z
  .strictObject({
    lastSeed: seed,
    firstHash: hex(16),
    lastHash: hex(16),
    digest: hex(64),
    elapsedMs: count,
    furtherFailures: count,
    limits,
    totals,
    failures: z.array(
      z.strictObject({
        seed,
        property: text(100),
        kind: oneOf(['end-to-end', 'local', 'liveness', 'contract']),
        hash: hex(16),
        signature: hex(16),
      }),
    ),
  })
  .transform(({ failures, ...rest }): FuzzState => {
    return { ...rest, found: failures.map((note) => ({ ...note, artefact: null })) };
  });

export const fuzzPart: PartKind<CampaignRequest, FuzzState> = {
  name: 'fuzz',
  request,
  done,
  requestJson: ({ spec, ...rest }) => ({ ...spec, ...rest }),
  doneJson: ({ found, totals: sums, elapsedMs, ...rest }) => ({
    ...rest,
    elapsedMs: Math.round(elapsedMs),
    totals: { ...sums, tally: { ...sums.tally, cells: Object.entries(sums.tally.cells) } },
    // Where their files are follows from the directory.
    failures: found.map(({ seed: value, property, kind, hash, signature }) => {
      return { seed: value, property, kind, hash, signature };
    }),
  }),
  check,
  shardOf: ({ spec }) => spec.shard,
  withShard: ({ spec, ...rest }, part) => ({ ...rest, spec: { ...spec, shard: part } }),
  sizeOf: ({ spec }) => (spec.lastSeed === MAX_SEED ? null : runCount(spec)),
  nothing: NOTHING_DONE,
  add(sum, more, { request: { spec }, directory }) {
    const found = firstOfEach(sum.found, more.found, directory, bySeed);
    const added = addTotals(sum.totals, more.totals);
    return {
      // It is known again when all are done.
      lastSeed:
        BigInt(added.runs) === runCount({ ...spec, shard: undefined }) ? spec.lastSeed : null,
      firstHash: null,
      lastHash: null,
      totals: added,
      digest: addDigests(sum.digest, more.digest),
      found,
      furtherFailures: added.violations - found.length,
      limits: firstLimits(sum.limits, more.limits, bySeed),
      elapsedMs: sum.elapsedMs + more.elapsedMs,
    };
  },
};

/** The same runs, asked for another reason. */
export const coveragePart: typeof fuzzPart = { ...fuzzPart, name: 'coverage' };

function check({ spec }: CampaignRequest, state: FuzzState, source: string): void {
  const require = (ok: boolean, path: string, value: unknown, expected: string): void => {
    if (ok) return;
    const found = describeValue(typeof value === 'bigint' ? String(value) : value);
    throw new RaftSimError('E_SCHEMA', { source, path, found, expected });
  };
  const { peersMin, peersMax, firstSeed, lastSeed } = spec;
  require(peersMin <= peersMax, 'request.peersMax', peersMax, `${peersMin} or more`);
  require(firstSeed <= lastSeed, 'request.lastSeed', lastSeed, `${firstSeed} or more`);
  const { first, last: end } = seedsOf(spec);
  const last = state.lastSeed!;
  const isIn = (value: bigint, to: bigint): boolean => value >= first && value <= to;
  require(isIn(last, end), 'done.lastSeed', last, `a seed from ${first} to ${end}`);
  const runs = last - first + 1n;
  const isWhole = endsChunk(runs, end - first + 1n);
  require(isWhole, 'done.lastSeed', last, `the last of ${CHUNK_SIZE} seeds`);
  const counted = state.totals.runs;
  require(BigInt(counted) === runs, 'done.totals.runs', counted, `${runs}, the seeds done`);
  const signatures = new Set<string>();
  state.found.forEach(({ seed: value, signature }, i) => {
    const path = `done.failures[${i}]`;
    require(isIn(value, last), `${path}.seed`, value, `a seed from ${first} to ${last}`);
    require(!signatures.has(
      signature,
    ), `${path}.signature`, signature, 'each kind of failure once');
    signatures.add(signature);
  });
}
