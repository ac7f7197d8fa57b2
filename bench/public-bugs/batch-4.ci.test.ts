/**
 * One scripted run for each model of batch 4, in which a check reports the model and passes its
 * control. Nothing here searches, so the batch stays held out.
 */
import { expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/cluster.ts';
import type { MessageFilter } from '../../api/cluster/links.ts';
import type { ClusterOptions } from '../../api/cluster/options.ts';
import { SafetyViolation } from '../../api/property/failure.ts';
import type { ModernRaftPeer, PeerId, RaftMessage, RaftState } from '../../raft/index.ts';
import { runToEnd } from '../../sim/run.ts';
import { CALM_CONFIG, type SimulationConfig } from '../../sim/schedule/config.ts';
import { withDecisions } from '../../sim/to-decisions.ts';

type RaftCluster = Cluster<RaftState, RaftMessage>;

interface Witness {
  readonly check: string;
  readonly options?: ClusterOptions;
  readonly script: (cluster: RaftCluster) => void;
  /** If present, a heal phase with these settings follows the script. */
  readonly heal?: Partial<SimulationConfig>;
}

/** With this seed, the partial heal of three servers isolates a leader n1. */
const SEED = { high: 0, low: 2 };

const TWO_VOTERS: ClusterOptions = { bootstrap: { voters: [1, 2], learners: [3] } };

function write(cluster: RaftCluster, leader: PeerId, ...commands: readonly string[]): void {
  for (const command of commands) cluster.propose(leader, command);
  cluster.settle();
}

function change(cluster: RaftCluster, ...voters: readonly PeerId[]): void {
  cluster.ask(1, { type: 'reconfigure', id: 'change', voters, learners: [] });
  cluster.settle();
}

function compact(cluster: RaftCluster, server: PeerId): void {
  cluster.snapshot(server);
  cluster.settle();
}

function between(from: PeerId, to: PeerId, kind?: string): MessageFilter {
  return (each) => each.from === from && each.to === to && (kind ?? each.kind) === each.kind;
}

const WITNESSES: Record<string, Witness> = {
  'stale-rejection-resets-match': {
    check: 'Monotone Match',
    script(cluster) {
      cluster.elect(1);
      cluster.hold(between(1, 3));
      write(cluster, 1, 'a');
      write(cluster, 1, 'b');
      // The second request overtakes the first, and the reply to the first overtakes the rejection.
      cluster.hold(between(3, 1));
      for (const each of cluster.messages().toReversed()) cluster.deliver(each);
      cluster.settle();
      cluster.release(undefined, { newestFirst: true });
    },
  },
  'stuck-leader-stays-in-transfer': {
    check: 'Availability During Faults',
    script(cluster) {
      cluster.elect(1);
      cluster.isolate(1);
      write(cluster, 1, 'a');
      cluster.ask(1, { type: 'transfer', to: 2 });
    },
    heal: { recovery: 'partial' },
  },
  'heartbeat-acknowledges-whole-log': {
    check: 'Match Truth',
    script(cluster) {
      cluster.elect(1);
      cluster.isolate(1);
      write(cluster, 1, 'lost');
      cluster.elect(2);
      cluster.heal();
      cluster.heartbeat(2);
    },
  },
  'redundant-snapshot-never-settles': {
    check: 'Liveness After Heal',
    script(cluster) {
      cluster.elect(1);
      cluster.isolate(3);
      write(cluster, 1, 'a');
      compact(cluster, 1);
      cluster.heal();
      // The follower installs the snapshot, but crashes before it replies.
      cluster.stall(3);
      cluster.heartbeat(1);
      cluster.crash(3, { writes: 1, torn: null });
      cluster.restart(3);
    },
    heal: {},
  },
  'lost-change-survives-snapshot': {
    check: 'Configuration Truth',
    script(cluster) {
      cluster.elect(1);
      cluster.isolate(1);
      change(cluster, 1, 2);
      cluster.elect(2);
      write(cluster, 2, 'a');
      compact(cluster, 2);
      cluster.heal();
      cluster.heartbeat(2, 2);
    },
  },
  'lagging-target-campaigns': {
    check: 'Peer Contract',
    options: TWO_VOTERS,
    script(cluster) {
      cluster.elect(1);
      cluster.hold(({ to, kind }) => to === 3 && kind !== 'TimeoutNow');
      change(cluster, 1, 2, 3);
      cluster.ask(1, { type: 'transfer', to: 3 });
      cluster.settle();
      cluster.timeout(3, 'catch-up');
    },
  },
  'snapshot-holds-pending-change': {
    check: 'Snapshot Configuration',
    script(cluster) {
      cluster.elect(1);
      cluster.isolate(1);
      change(cluster, 1, 2);
      compact(cluster, 1);
    },
  },
  'vote-requested-before-write': {
    check: 'Effect Ordering',
    script: (cluster) => cluster.elect(1),
  },
  'pre-vote-replaces-vote': {
    // The second vote is never written, which this check reports before Vote Once does.
    check: 'Effect Ordering',
    script(cluster) {
      // Both n1 and n2 become candidates in term 1, and n3 votes for n1.
      cluster.hold(({ kind }) => kind.startsWith('RequestVote'));
      cluster.timeout(1);
      cluster.timeout(2);
      cluster.settle();
      cluster.deliver(cluster.messages().find((each) => each.from === 1 && each.to === 3)!);
      // The next pre-vote of n2 overtakes its vote request.
      cluster.hold(between(3, 2));
      cluster.hold(between(2, 1));
      cluster.campaign(2);
      cluster.deliver(cluster.messages().find((each) => each.from === 2 && each.to === 3)!);
      cluster.settle();
    },
  },
  'replay-shrinks-quorum': {
    check: 'Elected By Majority',
    options: TWO_VOTERS,
    script(cluster) {
      cluster.elect(1);
      change(cluster, 1, 2, 3);
      write(cluster, 1, 'a');
      cluster.crash(2);
      cluster.restart(2);
      cluster.isolate(2);
      cluster.campaign(2);
    },
  },
  'promoted-learner-keeps-role': {
    check: 'Liveness After Heal',
    // The stricter check would end the run before the harm occurs.
    options: {
      servers: 4,
      bootstrap: { voters: [1, 2, 3], learners: [4] },
      without: ['Voter Keeps Timer'],
    },
    script(cluster) {
      cluster.elect(1);
      change(cluster, 1, 2, 3, 4);
      cluster.heartbeat(1);
    },
    heal: { lostForGood: [1] },
  },
  'snapshot-rolls-back-change': {
    check: 'Configuration Truth',
    options: { raft: { maxEntriesPerMessage: 1 } },
    script(cluster) {
      cluster.elect(1);
      // A write and a change are on their way to n3, while only the write commits.
      cluster.hold(({ from }) => from === 1);
      write(cluster, 1, 'a');
      cluster.ask(1, { type: 'reconfigure', id: 'change', voters: [1, 2], learners: [3] });
      cluster.settle();
      const [first, ...delayed] = cluster.messages();
      cluster.deliver(first!);
      cluster.settle();
      compact(cluster, 1);
      // A heartbeat overtakes them, and its rejection makes the leader send its snapshot.
      cluster.heartbeat(1);
      cluster.deliver(cluster.messages().findLast(({ to }) => to === 3)!);
      cluster.settle();
      for (const each of delayed) if (each.to === 3) cluster.deliver(each);
      cluster.release();
    },
  },
};

/** Returns the name of the check that the witness violates with this peer, or null. */
function violatedCheck(peer: ModernRaftPeer, { options, script, heal }: Witness): string | null {
  const cluster = new Cluster(peer, options);
  try {
    script(cluster);
  } catch (error) {
    if (error instanceof SafetyViolation) return error.violation.property;
    throw error;
  }
  if (heal === undefined) return null;
  const scripted = cluster.schedule();
  const { healAtUs, durationUs } = CALM_CONFIG;
  const config = { ...scripted.config, healAtUs, durationUs, ...heal };
  const schedule = withDecisions({ ...scripted, seed: SEED, config }, scripted.decisions!, true);
  return runToEnd(peer, schedule).violation?.property ?? null;
}

test.each(Object.entries(WITNESSES))('%s does harm that a check reports', async (name, witness) => {
  const model = (await import(`./batch-4/${name}.ts`)) as Record<
    'default' | 'control',
    ModernRaftPeer
  >;
  expect(violatedCheck(model.control, witness)).toBeNull();
  expect(violatedCheck(model.default, witness)).toBe(witness.check);
});
