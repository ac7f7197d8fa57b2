/**
 * The functions of `fs`, each as the sequence of system calls that Node makes for it. A function yields
 * a call, and is resumed with its value or its error. It checks its arguments before the first.
 */
import type { Bytes, DirectoryEntry, Status, Syscall } from '../../files/syscalls.ts';
import { bytesIn, fillWith } from '../bytes.ts';
import { invalidType } from './errors.ts';
import {
  bytesOf,
  decode,
  fdOf,
  flagsOf,
  optionsOf,
  pathOf,
  positionOf,
  rangeOf,
  requireInteger,
  viewOf,
  type Options,
} from './fs-arguments.ts';
import { Dirent, Stats } from './fs-stats.ts';

export type Steps<T = unknown> = Generator<Syscall, T, unknown>;

/** The number of bytes that were read or written, and the caller's buffer. */
export type Transfer = readonly [count: number, buffer: unknown];

/** Data that `writeFile` writes with one call for each piece. Only its promise form takes that. */
export class Pieces extends Array<unknown> {}

const codeOf = (error: unknown): unknown => (error as { readonly code?: unknown }).code;
const inside = (path: string, name: string): string => `${path.replace(/\/+$/, '')}/${name}`;
const sizeOf = (given: unknown): number =>
  Math.max(0, requireInteger('len', given, Number.MIN_SAFE_INTEGER));

/** Returns undefined if the call fails with one of `codes`. */
function* tolerating<T>(call: Syscall, ...codes: readonly unknown[]): Steps<T | undefined> {
  try {
    return (yield call) as T;
  } catch (error) {
    if (codes.includes(codeOf(error))) return undefined;
    throw error;
  }
}

/** `file` is a path, or a descriptor that stays open. */
function* withFile<T>(file: unknown, flags: unknown, use: (fd: number) => Steps<T>): Steps<T> {
  if (typeof file === 'number') return yield* use(fdOf(file));
  const fd = (yield { op: 'open', path: pathOf(file), flags: flagsOf(flags) }) as number;
  try {
    return yield* use(fd);
  } finally {
    yield { op: 'close', fd };
  }
}

/** Loggers write to the descriptors of the standard streams. */
const isStream = (fd: number): boolean => fd === 1 || fd === 2;
const print = (bytes: Bytes): void => console.log(decode(bytes.replace(/\n$/, ''), 'utf8'));

function* writeBytes(fd: number, bytes: Bytes, position: unknown, data?: unknown): Steps<Transfer> {
  if (isStream(fd)) print(bytes);
  else yield { op: 'write', fd, bytes, position: positionOf(position) };
  return [bytes.length, data];
}

function* writePieces(fd: number, pieces: readonly Bytes[], flush: boolean): Steps<void> {
  for (const bytes of pieces) {
    if (bytes === '') continue;
    if (isStream(fd)) print(bytes);
    else yield { op: 'write', fd, bytes, position: null };
  }
  if (flush) yield { op: 'fsync', fd };
}

function put(file: unknown, data: unknown, options: Options, defaultFlag: string): Steps<void> {
  const { encoding, flag, flush = false } = options;
  const pieces =
    data instanceof Pieces
      ? Array.from(data, (each) => bytesOf(each, encoding))
      : [bytesOf(data, encoding)];
  if (typeof file === 'number') return writePieces(fdOf(file), pieces, flush);
  return withFile(file, flag || defaultFlag, (fd) => writePieces(fd, pieces, flush));
}

function* readToEnd(fd: number): Steps<Bytes> {
  const { size } = (yield { op: 'fstat', fd }) as Status;
  return (yield { op: 'read', fd, length: size, position: null }) as Bytes;
}

function* ftruncate(fd: unknown, size: unknown = 0): Steps<void> {
  yield { op: 'ftruncate', fd: fdOf(fd), size: sizeOf(size) };
}

function* statusOf(call: Syscall, given: unknown): Steps<Stats | undefined> {
  const { bigint, throwIfNoEntry } = optionsOf(given);
  const codes = throwIfNoEntry === false ? ['ENOENT', 'ENOTDIR'] : [];
  const status = yield* tolerating<Status>(call, ...codes);
  return status && new Stats(status, bigint);
}

/** Returns the first directory that it has made. */
function* makeWithParents(path: string): Steps<string | undefined> {
  const parent = path.replace(/\/*[^/]*\/*$/, '');
  try {
    yield { op: 'mkdir', path };
    return path;
  } catch (error) {
    if (codeOf(error) === 'ENOENT' && parent !== '') {
      const first = yield* makeWithParents(parent);
      const last = yield* makeWithParents(path);
      return first ?? last;
    }
    if (codeOf(error) === 'EEXIST' && ((yield { op: 'stat', path }) as Status).isDirectory)
      return undefined;
    throw error;
  }
}

/** Another call may be removing the same files, so one that has gone is no error. */
function* remove(path: string, isDirectory: boolean): Steps<void> {
  const entries = isDirectory
    ? yield* tolerating<DirectoryEntry[]>({ op: 'scandir', path }, 'ENOENT')
    : [];
  for (const each of entries ?? []) yield* remove(inside(path, each.name), each.isDirectory);
  yield* tolerating({ op: isDirectory ? 'rmdir' : 'unlink', path }, 'ENOENT');
}

export const FUNCTIONS = {
  *open(path: unknown, flags?: unknown): Steps {
    return yield { op: 'open', path: pathOf(path), flags: flagsOf(flags ?? 'r') };
  },
  *close(fd: unknown): Steps<void> {
    yield { op: 'close', fd: fdOf(fd) };
  },
  *fsync(fd: unknown): Steps<void> {
    yield { op: 'fsync', fd: fdOf(fd) };
  },
  *fdatasync(fd: unknown): Steps<void> {
    yield { op: 'fdatasync', fd: fdOf(fd) };
  },
  ftruncate,
  truncate(path: unknown, given: unknown = 0): Steps<void> {
    const size = sizeOf(given);
    return withFile(path, 'r+', (fd) => ftruncate(fd, size));
  },
  *read(given: unknown, ...args: unknown[]): Steps<Transfer> {
    const fd = fdOf(given);
    // The buffer may also be one of the options, or be left out.
    const buffer = ArrayBuffer.isView(args[0])
      ? args.shift()
      : ((args[0] as { readonly buffer?: unknown } | null)?.buffer ?? Buffer.alloc(16_384));
    const [view, at] = rangeOf(buffer, args);
    const { length } = view;
    if (length === 0) return [0, buffer];
    if (typeof at !== 'bigint') requireInteger('position', at ?? -1, -1);
    const bytes = (yield { op: 'read', fd, length, position: positionOf(at) }) as Bytes;
    fillWith(view, bytes);
    return [bytes.length, buffer];
  },
  write(fd: unknown, data: unknown, ...args: unknown[]): Steps<Transfer> {
    if (typeof data === 'string') {
      return writeBytes(fdOf(fd), bytesOf(data, args[1] as string), args[0], data);
    }
    const [view, position] = rangeOf(data, args);
    return writeBytes(fdOf(fd), bytesIn(view), position, data);
  },
  writev(fd: unknown, buffers: unknown, position?: unknown): Steps<Transfer> {
    if (!Array.isArray(buffers)) throw invalidType('buffers', 'an array of views');
    const bytes = buffers.map((each) => bytesIn(viewOf('buffers', each))).join('');
    return writeBytes(fdOf(fd), bytes, position, buffers);
  },
  *readFile(file: unknown, options?: unknown): Steps {
    const { encoding, flag } = optionsOf(options);
    return decode(yield* withFile(file, flag ?? 'r', readToEnd), encoding);
  },
  writeFile: (file: unknown, data: unknown, options?: unknown) =>
    put(file, data, optionsOf(options), 'w'),
  appendFile: (file: unknown, data: unknown, options?: unknown) =>
    put(file, data, optionsOf(options), 'a'),
  stat: (path: unknown, options?: unknown) => statusOf({ op: 'stat', path: pathOf(path) }, options),
  lstat: (path: unknown, options?: unknown) =>
    statusOf({ op: 'lstat', path: pathOf(path) }, options),
  fstat: (fd: unknown, options?: unknown) => statusOf({ op: 'fstat', fd: fdOf(fd) }, options),
  *access(path: unknown, mode?: unknown): Steps<void> {
    yield { op: 'access', path: pathOf(path), mode: requireInteger('mode', mode ?? 0, 0, 7) };
  },
  *exists(path: unknown): Steps<boolean> {
    try {
      yield { op: 'access', path: pathOf(path), mode: 0 };
      return true;
    } catch {
      return false;
    }
  },
  *mkdir(given: unknown, options?: unknown): Steps {
    const path = pathOf(given);
    if ((options as Options | null)?.recursive === true) return yield* makeWithParents(path);
    return void (yield { op: 'mkdir', path });
  },
  *mkdtemp(prefix: unknown, options?: unknown): Steps {
    const { encoding } = optionsOf(options);
    for (;;) {
      const path = pathOf(prefix) + crypto.randomUUID().slice(0, 6);
      if ((yield* tolerating({ op: 'mkdir', path }, 'EEXIST')) === undefined) continue;
      return decode(bytesOf(path), encoding ?? 'utf8');
    }
  },
  *readdir(given: unknown, options?: unknown): Steps {
    const { encoding, recursive, withFileTypes } = optionsOf(options);
    const found: unknown[] = [];
    const directories = [{ path: pathOf(given), prefix: '' }];
    for (const { path, prefix } of directories) {
      for (const { name, isDirectory } of (yield { op: 'scandir', path }) as DirectoryEntry[]) {
        const shown = decode(bytesOf(withFileTypes ? name : prefix + name), encoding ?? 'utf8');
        found.push(withFileTypes ? new Dirent(shown, path, isDirectory) : shown);
        if (recursive && isDirectory)
          directories.push({ path: inside(path, name), prefix: `${prefix}${name}/` });
      }
    }
    return found;
  },
  *rename(from: unknown, to: unknown): Steps<void> {
    yield { op: 'rename', path: pathOf(from), to: pathOf(to) };
  },
  *unlink(path: unknown): Steps<void> {
    yield { op: 'unlink', path: pathOf(path) };
  },
  *rmdir(given: unknown, options?: unknown): Steps<void> {
    const path = pathOf(given);
    const isTree =
      optionsOf(options).recursive && ((yield { op: 'lstat', path }) as Status).isDirectory;
    if (isTree) yield* remove(path, true);
    else yield { op: 'rmdir', path };
  },
  *rm(given: unknown, options?: unknown): Steps<void> {
    const path = pathOf(given);
    const { force, recursive } = optionsOf(options);
    const status = yield* tolerating<Status>({ op: 'lstat', path }, force && 'ENOENT');
    if (status?.isDirectory && !recursive) {
      const error = new Error(`Path is a directory: rm returned EISDIR (is a directory) ${path}`);
      throw Object.assign(error, {
        name: 'SystemError',
        code: 'ERR_FS_EISDIR',
        errno: 21,
        syscall: 'rm',
        path,
      });
    }
    if (status !== undefined) yield* remove(path, status.isDirectory);
  },
};
