/** Scenarios: operators who change the cluster and move its leadership while it works (Dissertation §3.10, chapter 4). */
import type { PeerId } from '../../../contract/index.ts';
import type { Fault } from '../../../sim/schedule/fault.ts';
import { between, during, type Scenario } from './scenario.ts';

function reconfigure(
  atMs: number,
  voters: readonly PeerId[],
  learners: readonly PeerId[] = [],
): Fault {
  return { kind: 'reconfigure', voters, learners, ...during(atMs, 0) };
}

function transfer(atMs: number, node: PeerId): Fault {
  return { kind: 'transfer', node, ...during(atMs, 0) };
}

const THREE_OF_FIVE = { bootstrap: { voters: [1, 2, 3], learners: [] } } as const;

export const OPERATOR_SCENARIOS: readonly Scenario[] = [
  {
    name: 'servers are replaced one by one, under load',
    source: 'Dissertation §4.1',
    needs: ['reconfigure'],
    answers: 20,
    config: THREE_OF_FIVE,
    faults: [
      reconfigure(700, [1, 2, 3, 4]),
      reconfigure(1_100, [2, 3, 4]),
      reconfigure(1_500, [2, 3, 4, 5]),
      reconfigure(1_900, [3, 4, 5]),
    ],
  },
  {
    name: 'the cluster changes as a whole while its servers crash',
    source: 'Raft §6',
    needs: ['reconfigure'],
    config: THREE_OF_FIVE,
    faults: [
      reconfigure(700, [3, 4, 5]),
      ...[1, 2, 3].map((node): Fault => ({ kind: 'crash', node, ...during(702 + node, 300) })),
      reconfigure(1_500, [1, 2, 3], [4, 5]),
      ...[3, 4, 5].map((node): Fault => ({ kind: 'crash', node, ...during(1_500 + node, 300) })),
    ],
  },
  {
    name: 'a server that was removed while it was away does not disturb the others',
    source: 'Dissertation §4.2.3',
    needs: ['reconfigure'],
    elections: 5,
    faults: [
      { kind: 'partition', shape: 'n5', links: between([1, 2, 3, 4], [5]), ...during(500, 400) },
      reconfigure(700, [1, 2, 3, 4]),
    ],
  },
  {
    name: 'the leadership moves again and again, under load',
    source: 'Dissertation §3.10',
    needs: ['transfer'],
    answers: 20,
    faults: [1, 2, 3, 4, 5, 1, 2].map((node, i) => transfer(600 + i * 300, node)),
  },
  {
    name: 'a leader whose successor is gone goes on leading',
    source: 'Dissertation §3.10',
    needs: ['transfer'],
    config: { lostForGood: [4, 5] },
    faults: [transfer(2_999, 4), transfer(2_999, 5)],
  },
];
