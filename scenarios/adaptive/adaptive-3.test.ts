import { expect, test } from '@jest/globals';
import type { Peer } from '../../contract/peer.ts';
import { ASYNC_CLASS, hostEdited } from '../../host/class/testing.ts';
import { modernRaft, raft } from '../../raft/index.ts';
import type { TrafficPlan } from '../../search/strategies/traffic.ts';
import { runToEnd } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import type { Observer } from '../../sim/world/observer.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { sized } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { drawAdaptive2 } from './adaptive-2.ts';
import { adaptive3 } from '../adaptive.ts';
import { drawAdaptive3 } from './adaptive-3.ts';
import { defaultSize } from '../recipes/sizes.ts';
import { resolvePeer } from '../resolve-subject.ts';
import { withClients } from '../subject.ts';

function firstRuns(peer: Peer, length: number): Schedule[] {
  return Array.from({ length }, (_, i) => {
    const seed = { high: 0, low: 1 + i };
    return {
      scenario: adaptive3.name,
      seed,
      ...drawAdaptive3(peer, seed, defaultSize(adaptive3, seed)),
    };
  });
}

const isScripted = ({ walk }: Schedule): boolean =>
  (walk?.walker as TrafficPlan | undefined)?.direction?.returnsEntries === true;

/** The kinds of entry that a server created as leader, lost, and stored again, in a run that must pass. */
function returnedIn(peer: Peer, schedule: Schedule): string[] {
  const created = new Map<
    string,
    { id: number; index: number; term: number; kind: string; isLost?: true }
  >();
  const returned = new Set<string>();
  const observer: Observer = {
    onEvent() {},
    onStep({ node: { id, view } }) {
      const { log, role, term } = view;
      const [index, last] = [log.lastIndex, log.entryAt(log.lastIndex)];
      if (role === 'leader' && last?.term === term)
        created.set(`${index}/${term}`, { id, index, term, kind: last.kind ?? 'command' });
      for (const entry of created.values()) {
        const now = entry.id === id ? log.entryAt(entry.index) : undefined;
        if (now != null && now.term !== entry.term) entry.isLost = true;
        else if (now != null && entry.isLost) returned.add(entry.kind);
      }
    },
  };
  expect(runToEnd(peer, schedule, { observer }).violation).toBeNull();
  return [...returned];
}

test.each([
  [['command'], raft],
  [['command', 'config'], modernRaft],
] as const)('entries of the kinds %j return to the leader that lost them', (wanted, given) => {
  const peer = withClients(given);
  const runs = firstRuns(peer, sized({ check: 300, nightly: 30_000 })).filter(isScripted);
  const kinds = runs.map((schedule) => returnedIn(peer, schedule));
  expect(kinds.filter(({ length }) => length > 0).length).toBeGreaterThan(runs.length / 2);
  expect(kinds.flat()).toEqual(expect.arrayContaining([...wanted]));
});

ciTest('commands return to a leader that is a class', async () => {
  const peer = resolvePeer(await hostEdited(temporaryFolder(), ASYNC_CLASS), 'test');
  const runs = firstRuns(peer, 300).filter(isScripted);
  expect(runs.filter((each) => returnedIn(peer, each).length > 0).length).toBeGreaterThan(
    runs.length / 2,
  );
});

test('the other runs are those of adaptive-2, except that a class with files gets more busy ones', () => {
  const changedFor = (peer: Peer): Schedule[] =>
    firstRuns(peer, 100).filter((run) => {
      const earlier = drawAdaptive2(peer, run.seed, run.config.peers);
      return !isScripted(run) && JSON.stringify({ ...run, ...earlier }) !== JSON.stringify(run);
    });
  expect(changedFor(raft)).toEqual([]);
  const busy = changedFor({ ...raft, adapterTraits: { files: {} } } as Peer);
  expect(busy.length).toBeGreaterThan(4);
  for (const { config } of busy)
    expect(config.adversaries).toMatchObject([{ name: 'crash-mid-write' }]);
});
