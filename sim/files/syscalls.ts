/**
 * System calls, their results, and the changes that they make to a volume. All are plain data, so
 * they can cross the boundary of a realm and be stored. The numbers are those of Linux.
 */

import type { Surprise } from '../../contract/disk-faults.ts';
import type { PowerLoss } from '../../contract/files.ts';

export type { PowerLoss };

/** Bytes as text, with one character from U+0000 to U+00FF for each. */
export type Bytes = string;

/** What a system call passes on to each of its changes. */
export interface Origin {
  /** Any text that the caller chooses, such as its source line. */
  readonly tag?: string | undefined;
  /** The server's wall clock in milliseconds, for the times that `stat` returns. The default is 0. */
  readonly timeMs?: number | undefined;
}

/** The flags of `open` that have an effect. */
export const OPEN = {
  O_RDONLY: 0,
  O_WRONLY: 1,
  O_RDWR: 2,
  O_CREAT: 0o100,
  O_EXCL: 0o200,
  O_TRUNC: 0o1000,
  O_APPEND: 0o2000,
  O_DSYNC: 0o10000,
  O_DIRECTORY: 0o200000,
  O_SYNC: 0o4010000,
} as const;

/** A relative path starts at the root. A position of null is the descriptor's own, and advances it. */
export type Syscall = Origin & { readonly surprise?: Surprise | undefined } & (
    | {
        readonly op: 'open';
        readonly path: string;
        readonly flags: number;
        readonly mode?: number | undefined;
      }
    | { readonly op: 'mkdir'; readonly path: string; readonly mode?: number | undefined }
    | { readonly op: 'chmod' | 'chown' | 'utime'; readonly path: string; readonly set: Attributes }
    | { readonly op: 'fchmod' | 'fchown' | 'futime'; readonly fd: number; readonly set: Attributes }
    | { readonly op: 'close' | 'fstat' | 'fsync' | 'fdatasync'; readonly fd: number }
    | {
        readonly op: 'read';
        readonly fd: number;
        readonly length: number;
        readonly position: number | null;
      }
    | {
        readonly op: 'write';
        readonly fd: number;
        readonly bytes: Bytes;
        /** Reads the caller's buffer again. A write in the background may do so until it ends. */
        readonly reread?: (() => Bytes) | undefined;
        readonly position: number | null;
      }
    | { readonly op: 'ftruncate'; readonly fd: number; readonly size: number }
    | { readonly op: 'access'; readonly path: string; readonly mode: number }
    | {
        readonly op: 'stat' | 'lstat' | 'scandir' | 'realpath' | 'rmdir' | 'unlink';
        readonly path: string;
      }
    | { readonly op: 'rename'; readonly path: string; readonly to: string }
  );

/** What a process can set of a file besides its contents. Modes are stored and never enforced. */
export type Attributes = Partial<Pick<Status, 'mode' | 'uid' | 'gid' | 'modifiedMs'>>;

/** The result of `stat`, `lstat` and `fstat`. */
export interface Status {
  readonly inode: number;
  readonly isDirectory: boolean;
  readonly size: number;
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly createdMs: number;
  readonly modifiedMs: number;
}

/** `scandir` returns a list of these, sorted by name. */
export interface DirectoryEntry {
  readonly name: string;
  readonly isDirectory: boolean;
}

/** The number and the description that Node gives for each error. */
export const ERRORS = {
  ENOENT: [-2, 'no such file or directory'],
  EIO: [-5, 'i/o error'],
  EBADF: [-9, 'bad file descriptor'],
  EACCES: [-13, 'permission denied'],
  EBUSY: [-16, 'resource busy or locked'],
  EEXIST: [-17, 'file already exists'],
  ENOTDIR: [-20, 'not a directory'],
  EISDIR: [-21, 'illegal operation on a directory'],
  EINVAL: [-22, 'invalid argument'],
  EFBIG: [-27, 'file too large'],
  ENOSPC: [-28, 'no space left on device'],
  ENOTEMPTY: [-39, 'directory not empty'],
} as const;

export type Errno = keyof typeof ERRORS;

/** `open` returns a descriptor, `read` bytes and `write` their number. Null stands for no value. */
export type Value = number | Bytes | Status | readonly DirectoryEntry[] | null;

export type Result = { readonly value: Value } | { readonly errno: Errno };

/** A change to the entries of directories. Paths are absolute and normalised. */
export type NameChange = Origin & { readonly path: string } & (
    | { readonly op: 'create' | 'mkdir'; readonly inode: number; readonly mode?: number }
    | { readonly op: 'unlink' | 'rmdir' }
    | { readonly op: 'rename'; readonly to: string }
  );

/** A change to the contents of a file. `path` is its name at that time. */
export type DataChange = Origin & { readonly path: string; readonly inode: number } & (
    | {
        readonly op: 'write';
        readonly at: number;
        readonly bytes: Bytes;
        /** The reading of `Volume.clock` at which the call began, if it began earlier. */
        readonly began?: number;
      }
    | { readonly op: 'truncate'; readonly size: number }
  );

/** Any other change to a file or a directory. */
export type InodeChange = Origin & { readonly path: string; readonly inode: number } &
  /** Makes it durable, as it was when `Volume.clock` read `began`. The default is now. */
  (
    | { readonly op: 'sync'; readonly began?: number }
    /** Drops its unsynced writes, as Linux may after a failed sync. The size stays. */
    | { readonly op: 'discard' }
    | { readonly op: 'attributes'; readonly set: Attributes }
  );

/** What a power loss does to one file. */
export type FileLoss = NonNullable<PowerLoss['files']>[number];

/** An item of a volume's journal. Whatever survives a power loss is durable afterwards. */
export type Change =
  | NameChange
  | DataChange
  | InodeChange
  | { readonly op: 'power'; readonly loss: PowerLoss };
