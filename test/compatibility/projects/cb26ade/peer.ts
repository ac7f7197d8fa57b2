import type { Durable, Input, Peer, PeerConfig, RaftMessage, RaftState } from 'raft-sim';
import { raft } from 'raft-sim';

/** A class with private state that delegates every member. */
export class Delegate implements Peer<RaftState, RaftMessage> {
  readonly #inner = raft;
  readonly name = 'delegate';
  get messageKinds() {
    return this.#inner.messageKinds;
  }
  init(config: PeerConfig, durable: Durable) {
    return this.#inner.init(config, durable);
  }
  step(config: PeerConfig, state: RaftState, input: Input<RaftMessage>) {
    return this.#inner.step(config, state, input);
  }
  view(state: RaftState) {
    return this.#inner.view(state);
  }
  digest(message: RaftMessage) {
    return this.#inner.digest(message);
  }
  describe(message: RaftMessage) {
    return this.#inner.describe(message);
  }
  messageKind(message: RaftMessage) {
    return this.#inner.messageKind(message);
  }
  claimedVote(message: RaftMessage, from: number, to: number) {
    return this.#inner.claimedVote(message, from, to);
  }
  claimedMatch(message: RaftMessage) {
    return this.#inner.claimedMatch(message);
  }
}

export default new Delegate();
