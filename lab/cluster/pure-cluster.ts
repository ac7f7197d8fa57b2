/** A lab cluster of pure peers. Unlike in the course, all invariants are checked. */
import type { Peer, PeerId, PeerMessage, Snapshot } from '../../contract/peer.ts';
import type { StateResult } from '../api/api.ts';
import { SimulatedCluster, type ClusterOptions } from './simulated-cluster.ts';
import { messageBytes, stateBytes } from '../network/rpc-meter.ts';
import { completePeer } from '../../sim/peer/complete-peer.ts';
import { argumentsOf } from '../../lib/arguments.ts';

export interface PureClusterOptions<S, M extends PeerMessage> extends ClusterOptions<M> {
  readonly peer: Peer<S, M>;
}

export class PureCluster<S, M extends PeerMessage> extends SimulatedCluster<S, M> {
  constructor(options: PureClusterOptions<S, M>) {
    argumentsOf('PureCluster').object('options', options, 'peer');
    const { peer } = options;
    const calls = { isReply: replyPredicate(peer), bytesOf: messageBytes };
    super(peer, calls, undefined, options);
  }

  getState(i: number): StateResult {
    const { term, role } = this.simulation.nodes[i + 1]!.view;
    return { term, isLeader: role === 'leader' };
  }

  snapshot(i: number, _index: number, data: Uint8Array): void {
    const { host, nodes } = this.simulation;
    host.services.capture(nodes[i + 1]!, data);
  }

  /** Always true, because a pure peer emits a snapshot only after it has decided to install it. */
  condInstallSnapshot(): boolean {
    return true;
  }

  raftStateSize(i: number): number {
    return stateBytes(this.simulation.nodes[i + 1]!.disk.log.entries);
  }

  storedSnapshot(i: number): Uint8Array | null {
    const { snapshot } = this.simulation.nodes[i + 1]!.disk;
    return snapshot === null ? null : snapshotContent(snapshot);
  }

  onServiceRestore(peer: PeerId, snapshot: Snapshot): void {
    this.onApply(peer - 1, {
      commandValid: false,
      snapshotValid: true,
      snapshot: snapshotContent(snapshot),
      snapshotTerm: snapshot.term,
      snapshotIndex: snapshot.index,
    });
  }
}

const REPLY_NAME = /(reply|response|resp|result|answer|ack)$/i;

/**
 * Recognises replies by the name of their kind. The network treats replies differently from
 * requests, so a better rule would change the runs of stored seeds.
 */
function replyPredicate<S, M extends PeerMessage>(peer: Peer<S, M>): (message: M) => boolean {
  const complete = completePeer(peer);
  const replies = complete.messageKinds.map((kind) => REPLY_NAME.test(kind));
  return (message) => replies[complete.messageKind(message)]!;
}

/** Returns the bytes that the harness stored in a snapshot. */
function snapshotContent({ data }: Snapshot): Uint8Array {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- created by `snapshot` above
  return (data as { readonly content: Uint8Array }).content;
}
