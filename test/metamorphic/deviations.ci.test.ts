/** A legitimate design must never be named as the cause of a failure. */
import * as fc from 'fast-check';
import { expect, test } from '@jest/globals';
import type { Peer } from '../../contract/peer.ts';
import { modernRaft } from '../../raft/index.ts';
import { findDeviation } from '../../record/cause/deviations.ts';
import { Steps } from '../../record/cause/steps.ts';
import { Recording } from '../../record/recording.ts';
import { portfolio } from '../../search/strategies/portfolio.ts';
import { adaptToPeer } from '../../sim/faults/adapt-to-peer.ts';
import * as designs from '../peers/designs.ts';
import { sized } from '../tier.ts';
import { withTicks } from './timers.ts';
import { WRAPPERS } from './wrappers.ts';
import { OF_PURE_TEMPLATE, OF_SECOND } from '../../tools/mutants/designs.ts';
import { editedSecond, editedTemplate } from '../edited-peers.ts';
import { VARIANTS } from '../../tools/mutants/second/variants.ts';
import { second } from '../recovery/peers.ts';
import { anyPeer, peerOf } from '../generated-peers/choices.ts';
import { run } from '../../index.ts';
import { foundRun } from '../found-seed.ts';
import { NEEDING_FREEDOMS } from '../freedoms/mistakes.ts';

const PEERS: readonly (readonly [string, Peer])[] = [
  ...WRAPPERS.map(({ name, wrap }) => [name, wrap(modernRaft)] as const),
  ['declared ticks', withTicks(modernRaft)],
  ['applied configurations', designs.applyingConfigurations()],
  ['stored commit', designs.storingCommit()],
  ['unstable log', designs.countingUnstable()],
  ['forwarded proposals', designs.forwarding()],
  ['requested snapshots', designs.requestingSnapshots()],
  ['trailing entries', designs.keepingEntries()],
  ['pre-candidates', designs.showingPreCandidates()],
  ['stopping when removed', designs.stoppingWhenRemoved()],
];

test.each(PEERS.map(([name, peer], i) => [name, peer, i] as const))(
  'no step deviates from Raft with %s',
  (_name, peer, place) => {
    const count = sized(3);
    for (let low = place * count + 1; low <= (place + 1) * count; low++) {
      const seed = { high: 0, low };
      const drawn = adaptToPeer(peer, seed, portfolio.draw(seed, 2 + (low % 4)));
      const steps = new Steps(
        new Recording(peer, { scenario: 'designs', seed, ...drawn }, { strict: false }),
      );
      const found = steps.all.flatMap((step) => findDeviation(steps, step) ?? []);
      expect([low, found.slice(0, 1)]).toEqual([low, []]);
    }
  },
);

const named = (table, make) =>
  Object.entries(table).map(([name, edits]) => [name, () => make(edits)]);

async function generatedPeer(place) {
  const drawn = await fc.sample(anyPeer, { seed: 2, numRuns: place + 1 });
  return peerOf(drawn[place]);
}

test.each([
  ...named(OF_PURE_TEMPLATE, (edits) => editedTemplate(...edits)),
  ...named(OF_SECOND, (edits) => editedSecond(...edits)),
  ...named(VARIANTS, second),
  ...named([...Array(sized(4)).keys()], generatedPeer),
])('no step of a passing run deviates in the legal Raft %s', async (_, make) => {
  const peer = await make();
  for (let seed = 1; seed <= sized(2); seed++) {
    const { schedule, verdict } = run(peer, { scenario: 'adaptive-5', seed });
    if (verdict !== 'pass') continue;
    const steps = new Steps(new Recording(peer, schedule, { strict: false }));
    expect([seed, steps.all.flatMap((step) => findDeviation(steps, step) ?? [])]).toEqual([
      seed,
      [],
    ]);
  }
});

// The analysis for identities lacks the exemptions of legal designs, so it is the unrepaired twin.
test.each([
  ['committed-by-counting', () => editedTemplate(...OF_PURE_TEMPLATE['commit-by-vote'])],
  ['campaigned-without-vote', () => editedSecond(...OF_SECOND['learner-campaigns'])],
  // This is a mistake only in a run with late snapshots.
  ['snapshot-beyond-state', NEEDING_FREEDOMS['Labels a snapshot with its last applied index'][0]],
])('a legal step that looks like the deviation %s is not blamed', (kind, make) => {
  const peer = make();
  function kindsIn({ schedule }, isForIdentity) {
    const steps = new Steps(new Recording(peer, schedule, { strict: false }), isForIdentity);
    return steps.all.flatMap((step) => findDeviation(steps, step)?.kind ?? []);
  }
  const accused = foundRun(
    kind,
    300,
    (seed) => run(peer, { seed }),
    (each) =>
      each.verdict === 'pass' &&
      !each.schedule.config.freedoms.includes('late-snapshots') &&
      kindsIn(each, true).includes(kind),
  );
  expect(kindsIn(accused, false)).toEqual([]);
});
