/** What the simulator needs to know about a class that keeps its state in files of its own. */
import type { SourceLocation } from './source.ts';

/** What a power loss undoes. It fits any files: excessive counts and unknown paths do no harm. */
export interface PowerLoss {
  /** How many of the latest unsynced changes to directories are lost. Default: 0. */
  readonly names?: number;
  readonly files?: readonly {
    /** The file's path after the power loss. */
    readonly path: string;
    /** How many of its latest unsynced changes are lost. */
    readonly lost: number;
    /** How many bytes remain of the first lost change, if that is a write. Default: 0. */
    readonly keptBytes?: number;
    /** Whether the rest of that write reads as zeros, if it is an append. */
    readonly zeros?: boolean;
    /** Ranges of bytes that keep their synced contents, although later writes may survive. */
    readonly stale?: readonly (readonly [start: number, end: number])[];
  }[];
}

/** A server's files at one moment. It is immutable, and only its host can read the files. @internal */
export interface StoredFiles {
  /** Equal for two crashes of a server at one point of a run only if they leave the same files. */
  readonly version: string;
  /** Draws the outcome of a crash from a 32-bit word. Undefined stands for a kill. */
  drawLoss(word: number): PowerLoss | undefined;
  /** Whether a power loss could undo anything. It is as fast as {@link list}. */
  isAtRisk(): boolean;
  /** The power losses that a systematic search tries. */
  typicalLosses(): readonly PowerLoss[];
  /** The files after a crash. `interrupted` is the first {@link FileWrite.call} that is lost, if any. */
  crashed(loss: PowerLoss | undefined, interrupted: unknown): StoredFiles;
  /** Returns a list for each crash: the file calls since the crash before, and older calls that it undid. */
  crashes(): readonly (readonly FileCall[])[];
  /** The files in the order of their paths. It is fast for the moments of a run in their order. */
  list(): readonly ListedFile[];
}

/** A file as a debugger shows it. @internal */
export interface ListedFile {
  readonly path: string;
  readonly size: number;
  /** How many of its bytes were written since its last sync. */
  readonly unsyncedBytes: number;
  /** Returns its bytes, with one character for each. */
  readonly contents: () => string;
}

/** A system call before a crash. @internal */
export interface FileCall {
  readonly text: string;
  /** What the crash did to it, such as `lost`. Absent if it survived. */
  readonly fate?: string;
  /** The host's description of the call, as in {@link FileWrite.call}. */
  readonly call?: unknown;
  /** Why Node did less than the call seems to ask for, as a clause. */
  readonly surprise?: string | undefined;
  /** Whether the crash came before the call had any effect. */
  readonly isInterrupted?: boolean;
  /** The higher, the more likely its fate explains a failure. 0 if it cannot. */
  readonly harm: number;
  /** Its stack, innermost first, then those of the calls that it has followed. Empty unless recorded. */
  readonly stacks: () => SourceLocation[][];
}

/** Makes a `saveBlob` stand for a system call. @internal */
export interface FileWrite {
  /** The files once the write is done. Null if it is only the wait of an asynchronous call. */
  readonly after: StoredFiles | null;
  /** The host's description of the call. */
  readonly call: unknown;
  /** What it does to the files. `to` is the new path of a rename, and `size` that of a truncation in bytes. */
  readonly change?: {
    readonly op: string;
    readonly path: string;
    readonly to?: string;
    readonly size?: number;
  };
  /** Whether it takes a fraction of the disk's latency. */
  readonly isQuick: boolean;
  /** One in this many changes of the incarnation has been of its kind. */
  readonly rarity: number;
  /** Whether it truncates, renames or removes a file. */
  readonly destroys: boolean;
}

/** The type of `AdapterTraits.files`. @internal */
export interface FileTraits {
  /** Whether the view has the server's vote. */
  readonly showsVote: boolean;
  /** Whether a crash may be a power loss, in a run that does not say. */
  readonly losesPower: boolean;
  /** Whether it may be one in a run whose `fileCrashes` are `unstated`. */
  readonly losesPowerIfUnstated: boolean;
}
