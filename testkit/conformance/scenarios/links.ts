/** Scenarios: networks that lose, repeat, reorder and divide (Raft §5.1, §5.4.2). */
import { CALM_CONFIG } from '../../../sim/schedule/config.ts';
import type { Fault, Link } from '../../../sim/schedule/fault.ts';
import { between, during, MS, type Scenario } from './scenario.ts';

const { network } = CALM_CONFIG;

function partition(links: readonly Link[], atMs: number, forMs: number): Fault {
  return { kind: 'partition', shape: 'groups', links, ...during(atMs, forMs) };
}

const EVERY_SERVER_ALONE = [1, 2, 3, 4, 5].map((server, i) =>
  partition(
    between(
      [server],
      [1, 2, 3, 4, 5].filter((id) => id !== server),
    ),
    400 + i * 450,
    500,
  ),
);

export const LINK_SCENARIOS: readonly Scenario[] = [
  {
    name: 'a majority goes on while the others are cut off, and they catch up',
    source: 'Raft §5.3',
    answers: 10,
    faults: [
      partition(between([1, 2], [3, 4, 5]), 500, 800),
      partition(between([1, 3, 5], [2, 4]), 1_700, 800),
    ],
  },
  {
    name: 'one server after the other is cut off',
    source: 'Raft §5.1',
    answers: 10,
    faults: EVERY_SERVER_ALONE,
  },
  {
    name: 'leaders are cut off again and again, with entries that nobody else has',
    source: 'Raft §5.4.2',
    config: {
      raft: { ...CALM_CONFIG.raft, noopOnElection: false, maxEntriesPerMessage: 1, maxInflight: 1 },
      adversaries: [{ name: 'isolate-committer', chancePpm: 200_000, forUs: 400 * MS }],
    },
    faults: EVERY_SERVER_ALONE,
  },
  {
    name: 'servers that reach the others one way only do not stop the cluster for good',
    source: 'Raft §5.1',
    faults: [1, 3, 5].map((server, i) =>
      partition(
        between(
          [server],
          [1, 2, 3, 4, 5].filter((id) => id !== server),
        ).filter(([from]) => from === server),
        400 + i * 800,
        700,
      ),
    ),
  },
  {
    name: 'two halves that only one server connects come together again',
    source: 'Raft §5.2',
    faults: [partition(between([1, 2], [4, 5]), 500, 2_000)],
  },
  {
    name: 'a network that loses, repeats and delays messages',
    source: 'Raft §5.5',
    answers: 5,
    config: {
      network: {
        ...network,
        lossPpm: 100_000,
        duplicatePpm: 100_000,
        stragglerPpm: 100_000,
        stragglerMaxUs: 500 * MS,
      },
    },
  },
  {
    name: 'connections that break',
    source: 'Raft §5.5',
    answers: 5,
    config: { network: { ...network, transport: 'connections', lossPpm: 20_000 } },
  },
];
