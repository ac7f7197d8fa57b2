/**
 * Decisions describe a run as an ordered list of named events, such as "n2's election timer fires"
 * or "the 3rd AppendEntries from n1 reaches n2".
 *
 * A peer without a clock observes time only through the order of its inputs, so that order
 * determines the run. An event that no decision names never happens: the message stays in flight,
 * the timer does not fire, the write does not complete. Every subsequence of decisions is therefore
 * a valid schedule, which shrinking relies on (after DEMi; Scott et al., NSDI 2016).
 */
import type { DiskFault } from '../../contract/disk-faults.ts';
import type {
  Command,
  DiskError,
  PeerId,
  PeerRequest,
  PowerLoss,
  Us,
} from '../../contract/peer.ts';

/** Identifies a message within a run. */
export interface MessageName {
  readonly from: PeerId;
  readonly to: PeerId;
  /** One of the peer's message kinds. */
  readonly kind: string;
  /** Its position among the messages of this kind on this link, from 1. */
  readonly nth: number;
  /**
   * Its text from the peer's `describe`. This identifies the message after a code change has
   * shifted the positions. If absent, only `nth` is used.
   */
  readonly says?: string | undefined;
}

/**
 * One event of a run, as a file stores it.
 *
 * A delivery names the `nth` message of its kind on the link, or else the nearest one whose description
 * equals `says`, or differs only by added, removed or reordered fields. `persist` is not needed if
 * `config.disk.writeMaxUs` is 0, nor `apply` if `config.service.applyMaxUs` is 0.
 *
 * The file of a class may also hold `{ do: 'fail-disk', node, fault }`. A fault of the `kind` `damage`
 * flips one `bit`, with `inRenamed` also in files that are replaced by renaming. With the `kind` `write`,
 * `sync`, `read` or `name`, `after` such calls succeed, and then `count` fail with the `code` `EIO` or
 * `ENOSPC`. A failed write stores `keptPercent` of its data; at 0, a failed sync discards unsynced writes.
 */
export type Decision = UntimedDecision & {
  /**
   * The earliest virtual time of the event, for a peer that needs a clock. Default: 1 microsecond
   * after the previous decision.
   */
  readonly atUs?: Us | undefined;
};

type UntimedDecision =
  /** A message is delivered. With `again`, a message that was already delivered is duplicated. */
  | ({ readonly do: 'deliver'; readonly again?: true | undefined } & MessageName)
  /** A timer fires. With `repeat`, a tick timer fires until something happens. */
  | {
      readonly do: 'timeout';
      readonly node: PeerId;
      readonly timer: string;
      readonly repeat?: true | undefined;
    }
  /** The node's oldest pending write becomes durable. */
  | { readonly do: 'persist'; readonly node: PeerId }
  /** The disk rejects all pending writes of the node. Requires the `writeFailed` input. */
  | { readonly do: 'fail-write'; readonly node: PeerId; readonly reason: DiskError }
  /** The disk of a hosted class gets a fault, which later calls of the class meet. */
  | { readonly do: 'fail-disk'; readonly node: PeerId; readonly fault: DiskFault }
  /** The node's service applies its pending work. */
  | { readonly do: 'apply'; readonly node: PeerId }
  /** The node's service takes a snapshot of its applied state. */
  | { readonly do: 'snapshot'; readonly node: PeerId }
  /** A client proposes a command. */
  | { readonly do: 'propose'; readonly node: PeerId; readonly command: Command }
  /** A client or an operator makes another request, which must be in `Peer.inputs`. */
  | { readonly do: 'ask'; readonly node: PeerId; readonly request: PeerRequest }
  /** The node crashes. {@link Survival} says which of its pending writes reach the disk. */
  | ({ readonly do: 'crash'; readonly node: PeerId } & Survival)
  /** The node restarts from its disk, or with `empty` from a new one, if that is safe. */
  | { readonly do: 'restart'; readonly node: PeerId; readonly empty?: true | undefined }
  /**
   * The connection between two servers breaks. Messages in flight are lost in both directions, and
   * both ends are notified at once. Requires the `connections` transport.
   */
  | { readonly do: 'disconnect'; readonly node: PeerId; readonly other: PeerId };

/** Returns the decision without its time. */
export function withoutTime(decision: Decision): Decision {
  const { atUs: _, ...rest } = decision;
  return rest;
}

/** Returns the server at which a decision takes effect; for `disconnect`, the first one. */
export function decisionNode(decision: Decision): PeerId {
  return decision.do === 'deliver' ? decision.to : decision.node;
}

/** How much of a torn write reaches the disk. */
export interface Tear {
  /** The number of its parts (hard state, entries, snapshot) that survive whole; not all. */
  readonly parts: number;
  /**
   * The number of entries, characters, bytes or records that survive of the next part, if that
   * appends to the log or a blob. -1 means that even the truncation before the entries is lost.
   */
  readonly entries: number;
}

/** What a crash leaves of the writes that were not yet durable. */
export interface Survival {
  /** The number of writes that reach the disk, oldest first. */
  readonly writes: number;
  /** What survives of the next write; null if nothing does. */
  readonly torn: Tear | null;
  /** For a class with files, this says what a power loss then undoes. It is absent if only the process is killed. */
  readonly power?: PowerLoss | undefined;
}

/** Copies only the fields of a {@link Survival}, because the caller's object may have more. */
export function survivalOf({ writes, torn, power }: Survival): Survival {
  return power === undefined ? { writes, torn } : { writes, torn, power };
}

/** Returns a text that is the same exactly for names of the same message. */
export function messageKey({ from, to, kind, nth }: MessageName): string {
  return `${from} ${to} ${kind} ${nth}`;
}
