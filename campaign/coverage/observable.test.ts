import { expect, test } from '@jest/globals';
import { raft } from '../../raft/index.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { situationsOf } from '../../sim/coverage/tally.ts';
import { runSchedule } from '../../sim/run.ts';
import { inBlobs } from '../../test/peers/in-blobs.ts';
import { terse } from '../../test/peers/terse.ts';
import { leading, sized } from '../../test/tier.ts';
import { NO_RUNS } from '../kinds/fuzz/totals.ts';
import { observableSituations } from './observable.ts';

const chaos = scenarioNamed('chaos');

function unobservable(scenario, totals = NO_RUNS) {
  const listed = observableSituations(scenario, totals);
  return situationsOf(scenario.peer).filter((name) => !listed.includes(name));
}

const withTraits = (adapterTraits) => ({ ...chaos, peer: { ...raft, adapterTraits } });

test.each(['chaos', 'portfolio', 'adaptive-5', 'modern'])('%s can show every point', (name) => {
  expect(unobservable(scenarioNamed(name))).toEqual([]);
});

test.each([
  [{ hidden: { 'next index': 'why' } }, ['append-backed-off']],
  [{ hidden: { progress: 'why' } }, ['append-backed-off', 'old-acknowledgement']],
  [{ files: {} }, ['commit-before-own-disk', 'unwritten-vote', 'unwritten-entries']],
  [{ http: {} }, ['vote-arrived-twice', 'duplicate-arrived']],
  [{ hasAdapter: true, ownStore: {} }, ['unsent-reply-lost', 'proposal-to-stale-leader']],
])('an adapter with %j cannot show %j', (traits, names) => {
  expect(unobservable(withTraits(traits))).toEqual(names);
});

test('a peer has no snapshots only if every kind of its messages means something else', () => {
  const { InstallSnapshot: _, ...others } = raft.kinds;
  const kinds = Object.fromEntries(Object.entries(others).filter(([, meaning]) => meaning));
  const of = (each) => unobservable({ ...chaos, peer: { ...raft, kinds: each } });
  expect(of(kinds)).toEqual(situationsOf(raft).filter((name) => name.includes('snapshot')));
  expect(of({ ...kinds, Other: null })).toEqual(['snapshot-unneeded']);
});

test('a peer may take snapshots in a scenario that asks for none', () => {
  expect(unobservable(scenarioNamed('crashes'))).not.toContain('snapshot-installed');
});

test('a scenario that rejects some sizes hides no point', () => {
  const draw = (seed, peers) => {
    if (seed.low > 1 && peers < 7) throw new Error('needs seven servers');
    return scenarioNamed('calm').draw(seed, peers);
  };
  expect(unobservable({ ...chaos, draw })).toEqual([]);
});

test('the runs show a view without progress, unless they reach a point that needs it', () => {
  expect(unobservable(chaos, { ...NO_RUNS, lacks: ['progress'] })).toEqual([
    'append-backed-off',
    'old-acknowledgement',
  ]);
  const situations = { ...NO_RUNS.tally.situations, 'old-acknowledgement': 1 };
  const totals = { ...NO_RUNS, lacks: ['progress'], tally: { ...NO_RUNS.tally, situations } };
  expect(unobservable(chaos, totals)).toEqual([]);
});

test.each(
  leading(
    [
      ['chaos', 'suffix-truncated', inBlobs],
      ['chaos', 'vote-refused-log', terse],
      ['connections', 'reordered', raft],
      ['lossy', 'leader-crashed', raft],
    ],
    3,
  ),
)('%s cannot show %s, and its runs count no such point', (name, example, peer) => {
  const scenario = { ...scenarioNamed(name), peer };
  const names = unobservable(scenario);
  expect(names).toContain(example);
  for (let low = 1; low <= sized(3); low++) {
    const seed = { high: 0, low };
    const { tally } = runSchedule(peer, { scenario: name, seed, ...scenario.draw(seed, 3) });
    expect(names.filter((each) => tally.situations[each] > 0)).toEqual([]);
  }
});
