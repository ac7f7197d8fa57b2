/** The local invariants that compare a server with its previous state. */
import { describe, expect, test } from '@jest/globals';
import { createRaftPeer } from '../../raft/index.ts';
import { runSchedule } from '../run.ts';
import { CALM_CONFIG } from '../schedule/config.ts';
import { acknowledgedKept, committedNeverTruncated } from './invariants/log.ts';
import { commitWithinLog } from './invariants/commit.ts';
import { entry, FakeCluster, write } from './testing.ts';
import {
  monotoneApplied,
  monotoneCommit,
  monotoneMatch,
  monotoneTerm,
} from './invariants/monotone.ts';
import { logAsWritten, nextBeyondMatch } from './invariants/bookkeeping.ts';

const x = entry(1, 'x');
const y = entry(1, 'y');

/** n1 leads term 1; x and y are on all disks, committed and applied by n1. */
function settled(cluster: FakeCluster): FakeCluster {
  cluster.elect(1, 1, write(0, x, y));
  cluster.follow(2, 1, 1, write(0, x, y));
  cluster.follow(3, 1, 1, write(0, x, y));
  cluster.flush(1, 2, 3);
  cluster.match(1, { 1: 2, 2: 2 });
  cluster.commit(1, 2);
  cluster.apply(1, 1, 1);
  cluster.apply(1, 2, 2);
  return cluster;
}

describe('Monotone Term', () => {
  test('breaks when a term decreases', () => {
    const cluster = new FakeCluster(3, [monotoneTerm]);
    cluster.step(1, { term: 4 });
    cluster.step(1, { term: 3 });
    expect(cluster.checker.violation?.message).toBe('n1 went back from term 4 to term 3.');
  });

  test('holds when a crash loses a term that was never sent', () => {
    const cluster = new FakeCluster(3);
    cluster.step(1, { term: 4 });
    cluster.restart(1);
    cluster.step(1, { term: 1 });
    expect(cluster.broken).toBeNull();
  });
});

describe('Monotone Commit', () => {
  test('breaks when a commit index decreases', () => {
    const cluster = settled(new FakeCluster(3, [monotoneCommit]));
    cluster.commit(1, 1);
    expect(cluster.checker.violation?.sentence).toBe('n1 lowered its commit index from 2 to 1.');
  });

  test('holds when a restart begins again at the snapshot', () => {
    const cluster = settled(new FakeCluster(3));
    cluster.restart(1);
    cluster.commit(1, 1);
    expect(cluster.broken).toBeNull();
  });
});

describe('Monotone Applied', () => {
  test('breaks when the applied index decreases', () => {
    const cluster = settled(new FakeCluster(3, [monotoneApplied]));
    cluster.step(1, { lastApplied: 0 });
    expect(cluster.checker.violation?.message).toBe(
      'n1 lowered its last applied index from 2 to 0.',
    );
  });

  test('holds when a restart begins again at the snapshot', () => {
    const cluster = settled(new FakeCluster(3));
    cluster.restart(1);
    cluster.commit(1, 2);
    cluster.apply(1, 1, 1);
    expect(cluster.broken).toBeNull();
  });
});

describe('Monotone Match', () => {
  test('breaks when a late reply decreases the match index', () => {
    const cluster = settled(new FakeCluster(3, [monotoneMatch]));
    cluster.match(1, { 1: 2, 2: 1 });
    expect(cluster.checker.violation?.sentence).toBe(
      'n1, leader of term 1, lowered its match index for n2 from 2 to 1.',
    );
  });

  test('holds when a later leadership of the same server starts from zero', () => {
    const cluster = settled(new FakeCluster(3));
    cluster.follow(1, 2, 0);
    cluster.elect(1, 3);
    cluster.match(1, { 1: 2, 2: 1 });
    cluster.elect(1, 4);
    expect(cluster.broken).toBeNull();
  });
});

describe('Commit Progress', () => {
  test('breaks when a leader waits for more than a majority', () => {
    const cautious = createRaftPeer({ quorumMatchIndex: (ascending) => ascending[0]! });
    const schedule = {
      scenario: 'test',
      seed: { high: 0, low: 1 },
      config: CALM_CONFIG,
      faults: [],
    };
    expect(runSchedule(cautious, schedule).violation).toMatchObject({
      property: 'Commit Progress',
      code: 'left-uncommitted',
    });
  });
});

describe('Log As Written', () => {
  test("breaks when a server's log contains entries that it has not written", () => {
    const cluster = settled(new FakeCluster(3, [logAsWritten]));
    const log = cluster.node(3).memory.clone();
    log.append(2, [entry(1, 'z')], 1);
    cluster.step(3, { log });
    expect(cluster.checker.violation?.sentence).toBe(
      'n3 shows a log with entries up to 3 of term 1, but has written entries up to 2 of term 1.',
    );
  });

  test('holds through truncations, snapshots and restarts', () => {
    const cluster = settled(new FakeCluster(3, [logAsWritten]));
    cluster.follow(3, 2, 2, write(1, entry(2)));
    cluster.snapshot(1, 1, 1);
    cluster.restart(2);
    cluster.step(2, { term: 2 });
    expect(cluster.broken).toBeNull();
  });
});

describe('Next Beyond Match', () => {
  test('breaks when the next index points into the matched prefix', () => {
    const cluster = settled(new FakeCluster(3, [nextBeyondMatch]));
    cluster.step(1, { progress: [null, null, { matchIndex: 2, nextIndex: 2 }, null] });
    expect(cluster.checker.violation?.sentence).toBe(
      'n1, leader of term 1, would send index 2 next to n2, which matches up to 2.',
    );
  });

  test("holds when next falls back to match, and ignores the leader's own slot", () => {
    const cluster = settled(new FakeCluster(3));
    const own = { matchIndex: 2, nextIndex: 0 };
    cluster.step(1, { progress: [null, own, { matchIndex: 2, nextIndex: 3 }, null] });
    cluster.step(1, { progress: [null, own, { matchIndex: 2, nextIndex: 9 }, null] });
    cluster.step(1, { progress: [null, own, { matchIndex: 2, nextIndex: 3 }, null] });
    expect(cluster.broken).toBeNull();
  });
});

describe('Commit Within Log', () => {
  test('breaks when a commit index passes the end of the log', () => {
    const cluster = settled(new FakeCluster(3));
    cluster.commit(2, 3);
    expect(cluster.checker.violation).toMatchObject({
      property: 'Commit Within Log',
      message: 'n2 has commit index 3, but its log ends at 2.',
    });
  });

  test('breaks when the log shrinks below the commit index', () => {
    const cluster = settled(new FakeCluster(3, [commitWithinLog]));
    cluster.step(1, { role: 'follower', progress: null }, write(1));
    expect(cluster.broken).toBe('Commit Within Log');
  });

  test('breaks when a peer starts with a commit index beyond its log', () => {
    const cluster = settled(new FakeCluster(3));
    cluster.restart(1, { commitIndex: 3 });
    expect(cluster.broken).toBe('Commit Within Log');
  });

  test('holds when a snapshot replaces a shorter log, and for entries not yet written', () => {
    const cluster = settled(new FakeCluster(3));
    cluster.follow(3, 1, 1, write(0));
    cluster.snapshot(3, 2, 1, undefined, { commitIndex: 2 });
    // A peer may collect entries before it issues a write; until then only its view has them.
    const { log } = cluster.node(1).view;
    cluster.follow(2, 1, 1, write(0));
    cluster.step(2, { log });
    cluster.commit(2, 2);
    expect(cluster.broken).toBeNull();
  });
});

describe('Acknowledged Kept', () => {
  /** n2 has acknowledged both entries of term 1 to n1. */
  function acknowledged(): FakeCluster {
    const cluster = settled(new FakeCluster(3, [acknowledgedKept]));
    cluster.send(2, 1, { type: 'Ack', term: 1, match: 2 });
    return cluster;
  }

  test('breaks when a server drops entries that it acknowledged to its current leader', () => {
    const cluster = acknowledged();
    cluster.follow(2, 1, 1, write(1));
    expect(cluster.checker.violation?.message).toBe(
      'n2 acknowledged index 2 in term 1, but its log ends at 1 in the same term.',
    );
  });

  test('breaks when a snapshot discards the acknowledged suffix of the log', () => {
    const cluster = acknowledged();
    cluster.snapshot(2, 1, 9);
    expect(cluster.broken).toBe('Acknowledged Kept');
  });

  test('holds when a newer leader truncates the entries', () => {
    const cluster = acknowledged();
    cluster.follow(2, 2, 3, write(1));
    expect(cluster.broken).toBeNull();
  });
});

describe('Committed Never Truncated', () => {
  test('breaks when a write truncates committed entries, even if it rewrites them', () => {
    const cluster = settled(new FakeCluster(3, [committedNeverTruncated]));
    cluster.commit(2, 2);
    cluster.follow(2, 1, 1, write(1, y));
    expect(cluster.checker.violation?.message).toBe(
      'n2 deleted its entries after index 1, below its commit index 2.',
    );
  });

  test('breaks when a snapshot that conflicts with the log drops committed entries', () => {
    const cluster = settled(new FakeCluster(3, [committedNeverTruncated]));
    cluster.commit(2, 2);
    cluster.snapshot(2, 1, 9);
    expect(cluster.checker.violation?.message).toBe(
      'n2 stored a snapshot up to entry 1 of term 9, which drops its entries after it, below its commit index 2.',
    );
  });

  test('breaks when a stale snapshot rolls back a compacted log', () => {
    const cluster = settled(new FakeCluster(3));
    cluster.commit(2, 2);
    cluster.snapshot(2, 2, 1);
    cluster.snapshot(2, 1, 1);
    expect(cluster.broken).toBe('Committed Never Truncated');
  });

  test('holds when truncating at the commit index, or before the server learns of the commit', () => {
    const cluster = settled(new FakeCluster(3));
    cluster.commit(2, 2);
    cluster.follow(2, 1, 1, write(2, entry(1)));
    cluster.follow(2, 1, 1, write(2, entry(1)));
    cluster.follow(3, 1, 1, write(1));
    cluster.snapshot(2, 1, 1);
    cluster.snapshot(3, 2, 1, undefined, { commitIndex: 2 });
    expect(cluster.broken).toBeNull();
  });
});
