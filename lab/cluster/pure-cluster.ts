/** A lab cluster of pure peers. Unlike in the course, all invariants are checked. */
import type { LogEntry, Peer, PeerId, PeerMessage, Snapshot } from '../../contract/peer.ts';
import { requestOf } from '../../sim/node/clients.ts';
import { sameCommand } from '../../sim/node/commands.ts';
import type { Envelope } from '../../sim/node/envelope.ts';
import { ANY_INCARNATION } from '../../sim/node/events.ts';
import type { ProposalOutcome } from '../../sim/node/step.ts';
import type { LabCommand, StartResult, StateResult } from '../api/api.ts';
import { CommandIndexes } from './command-indexes.ts';
import { SimulatedCluster, type ClusterOptions } from './simulated-cluster.ts';
import { messageBytes, stateBytes } from '../network/rpc-meter.ts';

export interface PureClusterOptions<S, M extends PeerMessage> extends ClusterOptions<M> {
  readonly peer: Peer<S, M>;
}

export class PureCluster<S, M extends PeerMessage> extends SimulatedCluster<S, M> {
  private readonly indexes = new CommandIndexes();
  /** Whether each message without a declared meaning is a reply, by its number. */
  private readonly replies = new Map<number, boolean>();

  constructor(options: PureClusterOptions<S, M>) {
    const isReply = (envelope: Envelope<M>): boolean => this.isReply(envelope);
    super(options.peer, { isReply, bytesOf: messageBytes }, undefined, options);
  }

  /** Without a declared meaning, a reply is what a server sends back when it handles a request. */
  private isReply({ kind, number, from, answers }: Envelope<M>): boolean {
    const { nodes, peer, underWay } = this.simulation;
    const meaning = peer.meanings[kind] ?? null;
    if (meaning !== null) return meaning.endsWith(' reply');
    return this.replies.getOrInsertComputed(number, () => {
      // If the message has waited for a write, its cause is unknown. Mostly, only leaders get replies.
      const handled = underWay?.envelope ?? null;
      const followsReply = handled ? this.isReply(handled) : nodes[from]!.view.role === 'leader';
      return answers !== ANY_INCARNATION && !followsReply;
    });
  }

  override start(i: number, command: LabCommand): StartResult {
    const node = this.simulation.nodes[i + 1]!;
    const refusal = (): StartResult => ({ index: -1, term: node.view.term, isLeader: false });
    // The tests assume that a command which was refused is never committed.
    const forwards = this.simulation.peer.design.includes('forwarded-proposals');
    if (forwards && node.view.role !== 'leader') return refusal();
    const { lastIndex } = node.view.log;
    const outcome =
      this.simulation.intervene({ kind: 'propose', node: node.id, command }) ??
      this.awaitOutcome(node.id, command, lastIndex);
    if (outcome === null || outcome.index === 0) return refusal();
    const index = this.indexes.inLog(node.view.log, node.service.appliedIndex, outcome.index);
    return { index, term: outcome.term, isLeader: true };
  }

  /**
   * Finds where a server that has not answered yet appends `command`, after index `after`. Returns
   * null if it does not. Start takes no time, so the server has the rest of the instant, in which
   * its writes complete.
   */
  private awaitOutcome(id: PeerId, command: LabCommand, after: number): ProposalOutcome | null {
    const { simulation } = this;
    const node = simulation.nodes[id]!;
    const request = requestOf(command);
    const appended = (): ProposalOutcome | null => {
      const { log } = node.view;
      for (let index = log.lastIndex; index > after; index--) {
        const entry = log.entryAt(index);
        if (sameCommand(entry?.command, command)) return { index, term: entry!.term, leader: id };
      }
      return null;
    };
    const isDecided = (): boolean =>
      simulation.ended ||
      node.view.role !== 'leader' ||
      appended() !== null ||
      !node.open.some((each) => each.id === request && each.sinceStep < Infinity);
    if (!isDecided()) this.driver.finishInstant(isDecided);
    if (!isDecided()) simulation.host.blame(id, { code: 'answered-too-late', facts: { request } });
    return appended();
  }

  override warnings(): readonly string[] {
    return this.indexes.hasHidden ? [HIDDEN_ENTRIES] : [];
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

  override onServiceApply(peer: PeerId, index: number, entry: LogEntry): void {
    if (!this.indexes.noteApplied(index, entry)) return;
    super.onServiceApply(peer, this.indexes.ofApplied(index), entry);
  }

  onServiceRestore(peer: PeerId, snapshot: Snapshot): void {
    this.onApply(peer - 1, {
      commandValid: false,
      snapshotValid: true,
      snapshot: snapshotContent(snapshot),
      snapshotTerm: snapshot.term,
      snapshotIndex: this.indexes.ofApplied(snapshot.index),
    });
  }
}

const HIDDEN_ENTRIES =
  "the peer appends entries that are not commands, such as no-ops; this test skipped their indexes, which the course's own tests do not";

/** Returns the bytes that the harness stored in a snapshot. */
function snapshotContent({ data }: Snapshot): Uint8Array {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- created by `snapshot` above
  return (data as { readonly content: Uint8Array }).content;
}
