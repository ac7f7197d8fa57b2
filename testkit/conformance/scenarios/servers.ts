/** Scenarios: servers, disks and clocks that fail. */
import type { Fault } from '../../../sim/schedule/fault.ts';
import { CALM_CONFIG } from '../../../sim/schedule/config.ts';
import { during, MS, type Scenario } from './scenario.ts';

const ALL = [1, 2, 3, 4, 5] as const;

/** A constant in place of each range: whoever draws no timeout does the same as everybody else, for ever. */
const LOCKSTEP = {
  network: { ...CALM_CONFIG.network, latencyMinUs: MS, latencyMaxUs: MS, fifo: true },
  disk: { ...CALM_CONFIG.disk, writeMinUs: MS, writeMaxUs: MS },
} as const;

export const SERVER_SCENARIOS: readonly Scenario[] = [
  {
    name: 'a leader goes on leading and serves its clients, as long as nothing happens',
    source: 'Raft §5.2',
    answers: 20,
    elections: 3,
  },
  {
    name: 'servers that start in the same moment elect a leader',
    source: 'Raft §5.2',
    config: LOCKSTEP,
    answers: 20,
  },
  {
    name: 'servers crash one after the other, under load',
    source: 'Raft §5.5',
    answers: 10,
    faults: ALL.map((node): Fault => ({ kind: 'crash', node, ...during(400 + node * 450, 350) })),
  },
  {
    name: 'all servers crash at once, in the middle of their writes',
    source: 'Raft figure 2',
    config: { disk: { writeMinUs: MS, writeMaxUs: 20 * MS, onCrash: 'tear' } },
    faults: [700, 1_500, 2_300].flatMap((atMs) =>
      ALL.map((node): Fault => ({ kind: 'crash', node, ...during(atMs, 50) })),
    ),
  },
  {
    name: 'two of five servers never come back',
    source: 'Raft §5.5',
    config: { lostForGood: [1, 2] },
    faults: [{ kind: 'crash', node: 1, ...during(1_000, 500) }],
  },
  {
    name: 'disks are slow for a while, one after the other',
    source: 'Raft §5.6',
    answers: 10,
    faults: ALL.map((node): Fault => ({
      kind: 'stall-disk',
      node,
      extraUs: 150 * MS,
      ...during(300 + node * 450, 400),
    })),
  },
  {
    name: 'servers stand still for a while, and go on where they were',
    source: 'Raft §5.6',
    answers: 10,
    faults: ALL.map((node): Fault => ({ kind: 'pause', node, ...during(300 + node * 450, 420) })),
  },
  {
    name: 'clocks run at different speeds',
    source: 'Raft §5.6',
    answers: 20,
    config: { clocks: { ratePpm: [50_000, -50_000, 20_000, -20_000, 0] } },
  },
  {
    name: 'a follower that was away for long gets a snapshot',
    source: 'Raft §7',
    needs: ['snapshots'],
    answers: 20,
    config: { service: { ...CALM_CONFIG.service, snapshotEvery: 5 } },
    faults: [4, 5].map((node): Fault => ({ kind: 'crash', node, ...during(500, 2_000) })),
  },
  {
    name: 'clients repeat their commands at servers that have restarted from snapshots',
    source: 'Dissertation §6.3',
    needs: ['snapshots'],
    config: {
      peers: 3,
      service: { ...CALM_CONFIG.service, snapshotEvery: 1 },
      disk: { ...CALM_CONFIG.disk, writeMinUs: 5 * MS, writeMaxUs: 30 * MS },
      // They give up about as soon as the disks are done, so many commands stand in the log twice.
      clients: {
        ...CALM_CONFIG.clients,
        count: 4,
        thinkMinUs: 0,
        thinkMaxUs: 10 * MS,
        timeoutUs: 30 * MS,
      },
    },
    faults: [400, 1_000, 1_600, 2_200].flatMap((atMs) =>
      [1, 2, 3].map((node): Fault => ({ kind: 'crash', node, ...during(atMs, 20) })),
    ),
  },
  {
    name: 'disks refuse writes for a while, one after the other',
    source: 'Raft §5.5',
    needs: ['writeFailed'],
    faults: ALL.map((node): Fault => ({
      kind: 'disk-error',
      node,
      reason: 'full',
      ...during(300 + node * 450, 300),
    })),
  },
];
