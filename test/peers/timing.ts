/** The built-in Raft with a clock. It stores each reading and a lower bound on its uptime. */
import type { Clock, Peer, PeerConfig, Us } from '../../contract/index.ts';
import { raft, type RaftMessage, type RaftState } from '../../raft/index.ts';

export interface TimingState {
  readonly raft: RaftState;
  /** The clock interval read in the latest step. */
  readonly time: Clock;
  readonly startedUs: Us;
  /** A lower bound on the uptime that allows for the clock's uncertainty. */
  readonly upUs: Us;
}

/** Copies the reading, because the clock object is valid for only one step. */
function timeOf({ clock }: PeerConfig): Clock {
  const { earliestUs, latestUs } = clock!;
  return { earliestUs, latestUs };
}

export const timing: Peer<TimingState, RaftMessage> = {
  name: 'timing',
  needs: ['clock'],
  init(config, durable) {
    const { state, effects } = raft.init(config, durable);
    const time = timeOf(config);
    return { state: { raft: state, time, startedUs: time.latestUs, upUs: 0 }, effects };
  },
  step(config, before, input) {
    const { state, effects } = raft.step(config, before.raft, input);
    const time = timeOf(config);
    const upUs = Math.max(before.upUs, time.earliestUs - before.startedUs);
    return { state: { ...before, raft: state, time, upUs }, effects };
  },
  view: ({ raft: state }) => state,
  kinds: raft.kinds,
  kind: (message) => raft.kind(message),
  claims: (message, from, to) => raft.claims(message, from, to),
};
