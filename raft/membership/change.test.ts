import { describe, expect, test } from '@jest/globals';
import {
  votersOnly,
  type Configuration,
  type LogEntry,
  type PeerId,
} from '../../contract/index.ts';
import { appendAccepted, appendEntries, installSnapshot } from '../messages/messages.ts';
import {
  diskWith,
  Driven,
  elected,
  entriesOf,
  modernConfig,
  sent,
  type RaftEffect,
} from '../testing/driven.ts';

/** A leader of `size` servers that has committed an entry of its own term. */
function settled(size: number, on: Parameters<typeof modernConfig>[1] = {}): Driven {
  const leader = elected(modernConfig(size, on, { noopOnElection: true }));
  commit(leader);
  return leader;
}

/** All servers hold the leader's log. */
function commit(leader: Driven): void {
  leader.fire('flush');
  leader.persist();
  const { term, log } = leader.state;
  for (const id of leader.config.peers) {
    if (id !== leader.config.id) leader.receive(id, appendAccepted(term, log.lastIndex));
  }
}

function change(
  leader: Driven,
  voters: readonly PeerId[],
  learners: readonly PeerId[] = [],
): readonly RaftEffect[] {
  return leader.step({ type: 'reconfigure', id: 'change', voters, learners });
}

const REFUSED = { type: 'requestDropped', id: 'change', leader: 1 };

function entryWith(configuration: Configuration, term = 1): LogEntry {
  return { term, kind: 'config', configuration };
}

describe('a change', () => {
  test('of one voter takes one step and takes effect at once', () => {
    const leader = settled(3);
    expect(change(leader, [1, 2], [3])).toContainEqual({
      type: 'proposalAccepted',
      id: 'change',
      index: 2,
      term: 1,
    });
    expect(leader.state).toMatchObject({
      configuration: { voters: [1, 2], outgoing: [], learners: [3] },
      configurationIndex: 2,
      commitIndex: 1,
    });
  });

  test('of several voters uses a joint configuration, which ends automatically', () => {
    const leader = settled(5);
    change(leader, [1, 2, 3]);
    expect(leader.state.configuration.outgoing).toEqual([1, 2, 3, 4, 5]);
    commit(leader);
    expect(leader.state).toMatchObject({ configuration: votersOnly([1, 2, 3]), commitIndex: 2 });
    commit(leader);
    expect(leader.state).toMatchObject({ configurationIndex: 3, commitIndex: 3 });
  });

  test('of one voter uses a joint configuration if all changes are configured to', () => {
    const leader = settled(3, { alwaysJoint: true });
    change(leader, [1, 2]);
    expect(leader.state.configuration).toEqual({
      voters: [1, 2],
      outgoing: [1, 2, 3],
      learners: [],
    });
  });

  test('waits until the previous change is committed', () => {
    const leader = settled(3);
    change(leader, [1, 2]);
    expect(change(leader, [1, 2, 3])).toEqual([REFUSED]);
    commit(leader);
    expect(change(leader, [1, 2, 3])).not.toEqual([REFUSED]);
  });

  test('waits until an entry of the leader is committed', () => {
    const leader = elected(modernConfig(3, {}, { noopOnElection: true }), diskWith([1]));
    expect(change(leader, [1, 2])).toEqual([REFUSED]);
    commit(leader);
    expect(change(leader, [1, 2])).not.toEqual([REFUSED]);
  });

  test('leaves at least one voter', () => {
    expect(change(settled(3), [], [1, 2, 3])).toEqual([REFUSED]);
  });
});

describe('a joint configuration', () => {
  test('commits with a majority of the old voters and one of the new', () => {
    const leader = settled(5);
    change(leader, [1, 4, 5]);
    leader.persist();
    leader.receive(4, appendAccepted(1, 2));
    expect(leader.state.commitIndex).toBe(1);
    leader.receive(2, appendAccepted(1, 2));
    expect(leader.state.commitIndex).toBe(2);
  });

  test('is ended by the current leader once it is committed', () => {
    const joint = { voters: [1, 2], outgoing: [1, 2, 3], learners: [] };
    const disk = { ...diskWith([1]), entries: [...entriesOf([1]), entryWith(joint)] };
    const leader = elected(modernConfig(3, {}, { noopOnElection: true }), disk);
    commit(leader);
    expect(leader.state.configuration).toEqual(votersOnly([1, 2]));
  });
});

describe('a removed leader', () => {
  test('does not count itself, and steps down once its removal is committed', () => {
    const leader = settled(3);
    change(leader, [2, 3]);
    leader.persist();
    leader.receive(2, appendAccepted(1, 2));
    expect(leader.state).toMatchObject({ role: 'leader', commitIndex: 1 });
    leader.receive(3, appendAccepted(1, 2));
    expect(leader.state).toMatchObject({ role: 'follower', commitIndex: 2 });
    leader.fire('election');
    expect(sent(leader.fire('election'))).toEqual([]);
  });

  test('may campaign again while its removal is uncommitted', () => {
    const removal = [entryWith(votersOnly([2, 3]))];
    const peer = new Driven(modernConfig(3, {}), {
      ...diskWith([], { term: 1 }),
      entries: removal,
    });
    expect(sent(peer.fire('election'))).toEqual([
      '2 RequestVote t2 last 1/1',
      '3 RequestVote t2 last 1/1',
    ]);
  });
});

describe('a follower', () => {
  const two = votersOnly([1, 2]);

  test('reverts a configuration when its entry is overwritten', () => {
    const peer = new Driven(modernConfig(3, {}));
    peer.receive(2, appendEntries(1, 0, 0, [entryWith(two)], 0));
    expect(peer.state.configuration).toEqual(two);
    peer.receive(3, appendEntries(2, 0, 0, entriesOf([2]), 0));
    expect(peer.state.configuration).toEqual(votersOnly([1, 2, 3]));
  });

  test('restores the configuration from the log or the snapshot on its disk', () => {
    const entries = [entryWith(two), ...entriesOf([1], 2)];
    const config = modernConfig(3, {});
    expect(new Driven(config, { ...diskWith([]), entries }).state.configuration).toEqual(two);
    const snapshot = { index: 4, term: 1, configuration: two, data: null };
    const restarted = new Driven(config, diskWith([1], { snapshot }));
    expect(restarted.state.configuration).toEqual(two);
  });

  test("adopts the configuration of a leader's snapshot and includes it in its own", () => {
    const peer = new Driven(modernConfig(3, {}));
    const snapshot = { index: 4, term: 1, configuration: two, data: 's' };
    peer.receive(2, installSnapshot(1, snapshot));
    expect(peer.state.configuration).toEqual(two);
    peer.receive(2, appendEntries(1, 4, 1, entriesOf([1], 5), 5));
    peer.applied();
    peer.compact(5);
    expect(peer.state.snapshot).toMatchObject({ index: 5, configuration: two });
  });
});
