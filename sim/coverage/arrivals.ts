/** The history that coverage points depend on: message order on links, elections and restarts. */
import { NONE, type PeerId } from '../../contract/peer.ts';
import type { Envelope } from '../node/envelope.ts';
import type { NodeFacts } from '../node/node.ts';
import type { Tally } from './tally.ts';
import { situation } from './situation-names.ts';
import { float64s } from '../../lib/typed-arrays.ts';

const REORDERED = situation('reordered');
const SNAPSHOT_OVERTAKES_APPEND = situation('snapshot-overtakes-append');
const DUPLICATE_ARRIVED = situation('duplicate-arrived');
const COMMAND_REPEATED = situation('command-repeated');
const STALE_MESSAGE = situation('stale-message');

/** How a message arrived on its link. */
export type Arrival = 'in order' | 'overtaken' | 'second copy';

export class Arrivals {
  /** How the most recent message arrived. */
  latest: Arrival = 'in order';
  /** The term that the most recent message claims, or 0. */
  latestTerm = 0;
  private readonly stride: number;
  /** The number of the message that arrived last on each link. */
  private last: Float64Array;
  /** By peer id, the term of the vote that the server loaded at its last restart. */
  private votedIn: Float64Array;
  /** By peer id, whether the server has restarted since the last election. */
  private restarted: Uint8Array;
  /** By peer id, whether the server has ever been leader. */
  private hasLed: Uint8Array;
  private latestLeader: PeerId = NONE;
  /** The commands that a walk has proposed, or null before the first. */
  private proposed: Set<unknown> | null = null;

  constructor(size: number) {
    this.stride = size + 1;
    this.last = float64s(this.stride * this.stride).fill(-1);
    this.votedIn = new Float64Array(this.stride);
    this.restarted = new Uint8Array(this.stride);
    this.hasLed = new Uint8Array(this.stride);
  }

  /** Records that a message reached a peer. */
  note(
    tally: Tally,
    { from, to, number, term }: Envelope,
    node: NodeFacts & { readonly snapshotMessage: number },
  ): void {
    if (tally.catalogue === null) return;
    const link = from * this.stride + to;
    const last = this.last[link]!;
    this.latest = 'in order';
    this.latestTerm = term;
    if (number < last) {
      this.latest = 'overtaken';
      tally.reached(REORDERED);
      if (number < node.snapshotMessage) tally.reached(SNAPSHOT_OVERTAKES_APPEND);
    } else if (number === last) {
      this.latest = 'second copy';
      tally.reached(DUPLICATE_ARRIVED);
    } else this.last[link] = number;
    if (term !== 0 && term < node.view.term) tally.reached(STALE_MESSAGE);
  }

  /** Records that a walk proposed a command. @internal */
  noteProposal(tally: Tally, command: unknown): void {
    this.proposed ??= new Set();
    if (this.proposed.has(command)) tally.reached(COMMAND_REPEATED);
    else this.proposed.add(command);
  }

  /** Records a restart. `term` is that of the vote on the server's disk, or 0 if it has none. */
  noteRestart(id: PeerId, term: number): void {
    this.restarted[id] = 1;
    this.votedIn[id] = term;
  }

  /** Whether a server has restarted since the last election. */
  hasRestarted(id: PeerId): boolean {
    return this.restarted[id] === 1;
  }

  /** Whether a server loaded a vote for `term` at its last restart. */
  hasFoundVote(id: PeerId, term: number): boolean {
    return this.votedIn[id] === term;
  }

  /** Records an election. Returns whether a former leader has returned after another's term. */
  noteLeader(id: PeerId): boolean {
    const returns = this.hasLed[id] === 1 && this.latestLeader !== id;
    this.hasLed[id] = 1;
    this.latestLeader = id;
    this.restarted.fill(0);
    return returns;
  }

  clone(): Arrivals {
    const copy = new Arrivals(this.stride - 1);
    copy.latest = this.latest;
    copy.latestTerm = this.latestTerm;
    copy.last = this.last.slice();
    copy.votedIn = this.votedIn.slice();
    copy.restarted = this.restarted.slice();
    copy.hasLed = this.hasLed.slice();
    copy.latestLeader = this.latestLeader;
    copy.proposed = this.proposed && new Set(this.proposed);
    return copy;
  }
}
