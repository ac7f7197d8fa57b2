/** The `lab` campaign kind: its stored form, and how its shards merge. */
import { z } from 'zod';
import { describeValue } from '../../../lib/errors.ts';
import { TESTS_OF_ALL_EDITIONS } from '../../../lab/suite/index.ts';
import { int, oneOf, bool } from '../../../sim/schedule/file/fields.ts';
import { list, longList } from '../../../sim/schedule/file/list.ts';
import type { LimitNote } from '../../engine/kind.ts';
import { hasSeed } from '../../engine/seed-set.ts';
import { otherPeerError } from '../../../project/files/recorded-peer.ts';
import { toLabFailureNote, type LabFailureNote, type LabFailureReport } from './failure.ts';
import { addLabSums, labTotalsOf, NO_LAB_RUNS, type LabOutcome, type LabSums } from './lab.ts';
import { labRunCount, type LabSpec, runOrder } from './runs.ts';
import { restoreLabFailure } from './stored-failure.ts';
import { MAX_FAILURES } from '../fuzz/definition.ts';
import {
  amount,
  count,
  hex,
  limits,
  name as nameField,
  reachedCode,
  seed,
  seedSet,
  shard,
  checkCounts,
  checkSeedSet,
  type FieldsOf,
} from '../../journal/fields.ts';
import {
  firstOfEach,
  mergedOutcome,
  triageAll,
  type CampaignKind,
} from '../../journal/campaign-kind.ts';
import { subjectUnderTest } from '../../../project/lab/subject.ts';

export interface StoredLabRequest extends LabSpec {
  readonly maxFailures: number;
}

export interface LabState {
  readonly sums: LabSums;
  readonly found: readonly LabFailureNote[];
  /** The runs that were cut short. */
  readonly limits: readonly LimitNote[];
  readonly elapsedMs: number;
}

const test = oneOf(TESTS_OF_ALL_EDITIONS.map(({ name }) => name));
const amounts = longList(amount);

export const labKind: CampaignKind<StoredLabRequest, LabState, LabOutcome, LabFailureReport> = {
  name: 'lab',
  request: z.strictObject({
    tests: list(test, 1),
    ...seedSet,
    shard: shard.optional(),
    without: list(nameField).optional(),
    maxFailures: int(1, MAX_FAILURES),
  } satisfies FieldsOf<StoredLabRequest>),
  done: z.strictObject({
    sums: z.strictObject({
      repeats: count,
      events: count,
      seconds: amount,
      digest: hex(64),
      code: reachedCode,
      ...checkCounts,
      isUncounted: bool.optional(),
      tests: list(
        z.strictObject({
          test,
          runs: count,
          failed: count,
          limits: count,
          failedSeeds: longList(seed).optional(),
          seconds: amounts,
          rpcs: amounts,
          bytes: amounts,
        }),
      ),
    } satisfies FieldsOf<LabSums>),
    found: longList(z.strictObject({ test, seed, hash: hex(16), signature: hex(16) })),
    limits,
    elapsedMs: amount,
  } satisfies FieldsOf<LabState>),
  validate(request, { sums, found }, check) {
    const { tests } = request;
    checkSeedSet(request, check);
    sums.tests.forEach(({ test: name, runs, failed, limits: cut, seconds, rpcs, bytes }, i) => {
      const path = `done.sums.tests[${i}]`;
      const isNew = sums.tests.findIndex((each) => each.test === name) === i;
      check(isNew && tests.includes(name), `${path}.test`, name, 'each test of the request once');
      for (const [field, { length }] of Object.entries({ seconds, rpcs, bytes })) {
        const ok = length === runs - failed - cut;
        check(ok, `${path}.${field}`, seconds, `one for each of ${runs - failed - cut} runs`);
      }
    });
    const runs = sums.tests.reduce((all, each) => all + each.runs, 0);
    const max = labRunCount(request);
    check(BigInt(runs) <= max, 'done.sums.tests', runs, `${max} runs or less`);
    found.forEach(({ test: name, seed: value }, i) => {
      const ok = tests.includes(name) && hasSeed(request, value);
      check(ok, `done.found[${i}]`, `${name}, seed ${value}`, 'a run of the request');
    });
  },
  verify({ peer }, source) {
    const { name } = subjectUnderTest();
    if (peer.name === name) return;
    throw otherPeerError(peer, `${describeValue(name)}, the peer under test`, source);
  },
  peerOf: () => subjectUnderTest().name,
  shardOf: (request) => request.shard,
  withShard: (request, selected) => ({ ...request, shard: selected }),
  sizeOf: labRunCount,
  emptyState: { sums: NO_LAB_RUNS, found: [], limits: [], elapsedMs: 0 },
  add(sum, more, { request: { tests }, ...origin }) {
    const order = runOrder(tests);
    return {
      sums: addLabSums(sum.sums, more.sums),
      found: firstOfEach(sum.found, more.found, origin, order),
      limits: [...sum.limits, ...more.limits].toSorted(order),
      elapsedMs: sum.elapsedMs + more.elapsedMs,
    };
  },
  async restore({ request, state, earlierRelease }, host) {
    const { maxFailures: _, ...spec } = request;
    const { found, sums } = state;
    const totals = labTotalsOf(spec, sums);
    const failures = await triageAll(found, host, (note) =>
      restoreLabFailure(note, spec.without, earlierRelease !== undefined),
    );
    const furtherFailures = totals.failed - failures.length;
    return { ...totals, spec, sums, ...mergedOutcome(failures, { ...state, furtherFailures }) };
  },
};

/** The stored state of a completed campaign. */
export function toLabState({ sums, failures, limits: cut, elapsedMs }: LabOutcome): LabState {
  return { sums, found: failures.map((each) => toLabFailureNote(each)), limits: cut, elapsedMs };
}
