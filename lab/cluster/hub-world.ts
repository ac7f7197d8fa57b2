/** The world as the servers in the lab's own style see it. */
import type { PeerId } from '../../contract/peer.ts';
import type { ContractFinding } from '../../sim/check/contract.ts';
import type { Act } from '../acts/act.ts';
import type { ApplyMsg } from '../api/api.ts';
import type { LabRandom } from '../api/cluster.ts';
import type { RpcMessage } from '../network/rpc-message.ts';

/** What the servers need of the world around them. */
export interface HubWorld {
  readonly size: number;
  nowMs(): number;
  /** `server`: whose code waits, if it is that of a server. */
  sleep(ms: number, server?: PeerId): Promise<void>;
  random(name: string): LabRandom;
  interrupt(): void;
  reaches(from: PeerId, to: PeerId): boolean;
  transmit(from: PeerId, to: PeerId, message: RpcMessage): void;
  apply(peer: PeerId, message: ApplyMsg): void;
  /** A server did something. */
  notice(act: Act): void;
  /** `thrown` is what the peer threw. */
  blame(peer: PeerId, finding: ContractFinding, thrown?: unknown): void;
}
