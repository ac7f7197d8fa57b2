/** How the disk of a hosted class fails, and what reports learn about it. */
import type { StoredFiles } from './files.ts';

/** The kinds of call that can fail. `name` stands for opening, creating, renaming and removing files. */
export const FAILING_CALLS = ['write', 'sync', 'read', 'name'] as const;

/** Makes some calls of a class fail. It needs the option `diskErrors` of `hostRaft`. */
export interface FailingCalls {
  readonly kind: (typeof FAILING_CALLS)[number];
  readonly code: 'EIO' | 'ENOSPC';
  /** How many calls of this kind succeed first. */
  readonly after: number;
  /** How many then fail. */
  readonly count: number;
  /**
   * The share of its bytes or entries that a failed write stores, from 0 to 99. A failed sync discards
   * the file's unsynced writes if this is 0, and otherwise leaves them unsynced.
   */
  readonly keptPercent: number;
}

/** Flips one synced bit of a server that is down. It needs the option `diskDamage` of `hostRaft`. */
export interface FlippedBit {
  readonly kind: 'damage';
  /** The position of the damaged bit among those that may be damaged, modulo their number. */
  readonly bit: number;
  /** If set, those include all bits of a file that is only ever replaced by renaming a synced one. */
  readonly inRenamed?: true | undefined;
}

/** A fault lasts for one process: the running one, or the next if the server is down. */
export type DiskFault = FailingCalls | FlippedBit;

/** A way in which Node does less than a call seems to ask for. */
export type Surprise = 'flush-ignored' | 'position-ignored' | 'buffer-changed' | 'sync-overtaken';

/** Something unusual at the disk of a class. It is attached to a `log` effect. @internal */
export interface DiskIncident {
  /** `changed` is a call that succeeded in the step in which the process stopped. */
  readonly kind: 'failed' | 'damaged' | 'surprise' | 'changed' | 'stopped';
  /** The version of the files after a change. */
  readonly version?: string;
  /** See `FileWrite.call`. For a call of the storage or an exit, it has only the member `site`. */
  readonly call?: unknown;
}

/** The end of a process whose disk has failed. The rest of its last step has no effect. @internal */
export interface Exit {
  /** The files as it has left them, unless the step's changes are undone. */
  readonly files?: StoredFiles | undefined;
}
