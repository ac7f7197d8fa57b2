/**
 * System calls, their results, and the changes that they make to a volume. All are plain data, so
 * they can cross the boundary of a realm and be stored. The numbers are those of Linux.
 */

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
export type Syscall = Origin &
  (
    | { readonly op: 'open'; readonly path: string; readonly flags: number }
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
        readonly position: number | null;
      }
    | { readonly op: 'ftruncate'; readonly fd: number; readonly size: number }
    | { readonly op: 'access'; readonly path: string; readonly mode: number }
    | {
        readonly op: 'stat' | 'lstat' | 'scandir' | 'mkdir' | 'rmdir' | 'unlink';
        readonly path: string;
      }
    | { readonly op: 'rename'; readonly path: string; readonly to: string }
  );

/** The result of `stat`, `lstat` and `fstat`. */
export interface Status {
  readonly inode: number;
  readonly isDirectory: boolean;
  readonly size: number;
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
  EBADF: [-9, 'bad file descriptor'],
  EACCES: [-13, 'permission denied'],
  EBUSY: [-16, 'resource busy or locked'],
  EEXIST: [-17, 'file already exists'],
  ENOTDIR: [-20, 'not a directory'],
  EISDIR: [-21, 'illegal operation on a directory'],
  EINVAL: [-22, 'invalid argument'],
  EFBIG: [-27, 'file too large'],
  ENOTEMPTY: [-39, 'directory not empty'],
} as const;

export type Errno = keyof typeof ERRORS;

/** `open` returns a descriptor, `read` bytes and `write` their number. Null stands for no value. */
export type Value = number | Bytes | Status | readonly DirectoryEntry[] | null;

export type Result = { readonly value: Value } | { readonly errno: Errno };

/** A change to the entries of directories. Paths are absolute and normalised. */
export type NameChange = Origin & { readonly path: string } & (
    | { readonly op: 'create' | 'mkdir'; readonly inode: number }
    | { readonly op: 'unlink' | 'rmdir' }
    | { readonly op: 'rename'; readonly to: string }
  );

/** A change to the contents of a file. `path` is its name at that time. */
export type DataChange = Origin & { readonly path: string; readonly inode: number } & (
    | { readonly op: 'write'; readonly at: number; readonly bytes: Bytes }
    | { readonly op: 'truncate'; readonly size: number }
  );

/** Makes a file or a directory durable. */
export type Sync = Origin & { readonly op: 'sync'; readonly path: string; readonly inode: number };

/** What a power loss does to one file. */
export interface FileLoss {
  /** The file's path after the power loss. */
  readonly path: string;
  /** How many of its latest unsynced changes are lost. */
  readonly lost: number;
  /** How many bytes remain of the first lost change, if that is a write. The default is 0. */
  readonly keptBytes?: number;
  /** Whether the rest of that write reads as zeros, if it is an append. */
  readonly zeros?: boolean;
}

/** The outcome of a power loss. It fits any volume, and `{}` loses nothing. */
export interface PowerLoss {
  /** How many of the latest unsynced changes of names are lost. */
  readonly names?: number;
  readonly files?: readonly FileLoss[];
}

/** An item of a volume's journal. Whatever survives a power loss is durable afterwards. */
export type Change =
  | NameChange
  | DataChange
  | Sync
  | { readonly op: 'power'; readonly loss: PowerLoss };
