import { describe, expect, test } from '@jest/globals';
import { NONE, type Peer } from '../../contract/peer.ts';
import { raft } from '../../raft/index.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import type { Necessity } from './necessity.ts';
import { recordSteps } from './record.ts';
import { normalise } from './settle.ts';
import { crash, decided, persist, restart, timeout, TWO_VOTES, findNecessity } from './testing.ts';

const canary = scenarioNamed('canary')!.peer;

/** The peer, modified to forget its vote when it restarts in one of these terms. */
function forgetful(peer: Peer, terms: readonly number[]): Peer {
  return {
    ...peer,
    init: (config, durable) =>
      peer.init(config, terms.includes(durable.term) ? { ...durable, votedFor: NONE } : durable),
  };
}

/** The verdicts on losses, by `from to`. */
function losses(
  peer: Peer,
  necessity: Necessity,
  decisions: Parameters<typeof decided>[0],
): object {
  const { messages } = recordSteps(peer, normalise(peer, decided(decisions)));
  return Object.fromEntries(
    [...necessity.losses].map(([place, verdict]) => [
      `${messages[place]!.from} ${messages[place]!.to}`,
      verdict,
    ]),
  );
}

describe('necessity analysis', () => {
  test('marks all decisions but the stray one, and the loss of a message that mattered', () => {
    const stray = [TWO_VOTES[0]!, timeout(3), ...TWO_VOTES.slice(1)];
    const necessity = findNecessity(canary, decided(stray), 100);
    expect(necessity.decisions).toEqual(['needed', 'harmless', 'needed', 'needed']);
    // Had n2 received n1's or n3's request, it would have campaigned in the next term. What n1
    // would have received does not matter.
    expect(losses(canary, necessity, stray)).toEqual({
      '1 2': 'needed',
      '1 3': 'harmless',
      '2 3': 'harmless',
      '3 1': 'harmless',
      '3 2': 'needed',
    });
    expect(necessity).toMatchObject({ runs: 9 });
  });

  test('marks a crash together with its restart', () => {
    const decisions = [timeout(1), timeout(2), crash(1), restart(1)];
    const peer = forgetful(raft, [1]);
    expect(normalise(peer, decided(decisions)).violation?.property).toBe('Restart Truth');
    const necessity = findNecessity(peer, decided(decisions), 100);
    expect(necessity.decisions).toEqual(['needed', 'harmless', 'needed', 'needed']);
    expect(necessity.lostWrites.size).toBe(0);
  });

  test('marks a lost write', () => {
    // Its vote in term 1 is known. Its move to term 2, where it would forget nothing, is not yet on disk.
    const decisions = [timeout(1), persist(1), timeout(1), crash(1), restart(1)];
    const verdicts = (peer: Peer): unknown => [
      ...findNecessity(peer, decided(decisions, 1), 100).lostWrites,
    ];
    expect(verdicts(forgetful(raft as Peer, [1]))).toEqual([[3, 'needed']]);
    const kept = decisions.with(3, crash(1, 1));
    expect(findNecessity(raft, decided(kept, 1), 100).lostWrites.size).toBe(0);
  });

  test('a different violation is distinguished', () => {
    const decisions = [timeout(1), timeout(2), crash(1), restart(1)];
    const peer = forgetful(canary, [1]);
    const necessity = findNecessity(peer, decided(decisions), 100);
    expect(necessity.decisions).toEqual(['needed', 'harmless', 'needed', 'needed']);
    // n1 would have cast a second vote before it crashed.
    expect(losses(peer, necessity, decisions)).toMatchObject({ '2 1': 'other', '1 3': 'harmless' });
  });

  test('a message that could not have arrived does not count as lost', () => {
    const decisions = [crash(3), ...TWO_VOTES];
    const necessity = findNecessity(canary, decided(decisions), 100);
    expect(losses(canary, necessity, decisions)).toMatchObject({
      '1 3': 'impossible',
      '2 3': 'impossible',
      '1 2': 'needed',
    });
  });

  test('with a small budget, starts at the violation and reports that it is incomplete', () => {
    const necessity = findNecessity(canary, decided(TWO_VOTES), 1);
    expect(necessity).toMatchObject({ runs: 1 });
    expect(necessity.decisions).toEqual(['unknown', 'unknown', 'needed']);
    expect(new Set(necessity.losses.values())).toEqual(new Set(['unknown']));
    expect(findNecessity(canary, decided(TWO_VOTES), 0).runs).toBe(0);
  });

  test('a passing run is not analysed', () => {
    const necessity = findNecessity(raft, decided(TWO_VOTES), 100);
    expect(necessity.runs).toBe(0);
    expect(new Set(necessity.decisions)).toEqual(new Set(['unknown']));
  });
});
