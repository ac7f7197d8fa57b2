/** The open files of one process. They turn system calls into results and changes, as Linux does. */
import type { FailingCalls } from '../../contract/disk-faults.ts';
import type { DamagedByte } from './damage.ts';
import { OPEN } from './syscalls.ts';
import type { Change, Errno, Result, Status, Syscall, Value } from './syscalls.ts';
import type { Directory, Inode, Volume } from './volume.ts';

interface Descriptor {
  readonly inode: Inode;
  /** It follows a rename, so that a report names the file as a restart finds it. */
  path: string;
  readonly flags: number;
  position: number;
}

/** Where a path leads. */
interface Place {
  /** Absolute and normalised. */
  readonly path: string;
  readonly inode: Inode | undefined;
  /** The last part of the given path, which is empty for the root. */
  readonly last: string;
  readonly endsInSlash: boolean;
}

/** Descriptors 0 to 2 are the standard streams. */
const FIRST_FD = 3;
const MAX_FILE_BYTES = 0x100_0000_0000;
const ACCESS_MODE = 3;
const UMASK = 0o022;

const masked = (mode: number | undefined): { mode?: number } =>
  mode === undefined ? {} : { mode: mode & 0o7777 & ~UMASK };

class Failure {
  readonly errno: Errno;
  constructor(errno: Errno) {
    this.errno = errno;
  }
}

function fail(errno: Errno): never {
  throw new Failure(errno);
}

/** Whether the path ends in the name of an entry, and not in `.`, `..` or the root. */
const isEntry = ({ last }: Place): boolean => last !== '' && last !== '.' && last !== '..';

function existing({ inode, endsInSlash }: Place): Inode {
  if (inode === undefined) fail('ENOENT');
  return endsInSlash && !inode.isDirectory ? fail('ENOTDIR') : inode;
}

const asDirectory = (inode: Inode): Directory => (inode.isDirectory ? inode : fail('ENOTDIR'));

function statusOf(inode: Inode): Status {
  const { number, isDirectory, mode, uid, gid, createdMs, modifiedMs } = inode;
  const size = inode.isDirectory ? 4096 : inode.current.size;
  return { inode: number, isDirectory, size, mode, uid, gid, createdMs, modifiedMs };
}

function replaces(change: Change, { inode, at }: DamagedByte): boolean {
  if (change.op === 'truncate') return change.inode === inode && change.size <= at;
  if (change.op !== 'write' || change.inode !== inode) return false;
  return change.at <= at && at < change.at + change.bytes.length;
}

export class OpenFiles {
  readonly volume: Volume;
  private readonly descriptors: (Descriptor | undefined)[] = [];
  private changes: Change[] = [];
  private running!: Syscall;
  private began: { readonly began: number } | undefined;
  /** The process reads this byte with a flipped bit, until it replaces the byte. */
  damaged: DamagedByte | null = null;

  constructor(volume: Volume) {
    this.volume = volume;
  }

  /**
   * Performs a call. Its changes are already applied to the volume, and belong at the end of its
   * journal. Only a write with `O_SYNC` or `O_DSYNC` makes two: the write and a sync. `began` is
   * the volume's clock when a call in the background began. With `failure`, the device fails the call.
   */
  call(
    call: Syscall,
    began?: number,
    failure?: FailingCalls,
  ): { readonly result: Result; readonly changes: readonly Change[] } {
    const changes = (this.changes = []);
    this.running = call;
    this.began = began === undefined || began === this.volume.clock ? undefined : { began };
    try {
      if (failure !== undefined) this.performFailing(call, failure);
      return { result: { value: this.perform(call) ?? null }, changes };
    } catch (error) {
      if (error instanceof Failure) return { result: { errno: error.errno }, changes };
      throw error;
    }
  }

  /** The path under which a descriptor was opened, for reports. */
  pathOf(fd: number): string {
    return this.descriptors[fd]?.path ?? `descriptor ${fd}`;
  }

  /** Whether the file of a descriptor has changes that no sync has covered. */
  isDirty(fd: number): boolean {
    const inode = this.descriptors[fd]?.inode;
    return inode?.isDirectory === false && inode.unsynced.length > 0;
  }

  private performFailing(call: Syscall, { code, keptPercent }: FailingCalls): never {
    if (call.op === 'write') {
      const kept = call.bytes.slice(0, Math.floor((call.bytes.length * keptPercent) / 100));
      this.write(this.descriptor(call.fd), kept, call.position);
    } else if ((call.op === 'fsync' || call.op === 'fdatasync') && keptPercent === 0) {
      const { path, inode } = this.descriptor(call.fd);
      if (this.isDirty(call.fd)) this.change({ op: 'discard', path, inode: inode.number });
    }
    return fail(code);
  }

  private perform(call: Syscall): Value | void {
    switch (call.op) {
      case 'open':
        return this.open(this.find(call.path), call.flags, call.mode);
      case 'close':
        this.descriptor(call.fd);
        return (this.descriptors[call.fd] = undefined);
      case 'read':
        return this.read(this.descriptor(call.fd), call.length, call.position);
      case 'write':
        return this.write(this.descriptor(call.fd), call.bytes, call.position);
      case 'ftruncate': {
        const { inode, path, flags } = this.descriptor(call.fd);
        if ((flags & ACCESS_MODE) === OPEN.O_RDONLY) fail('EINVAL');
        if (call.size > MAX_FILE_BYTES) fail('EFBIG');
        return this.change({ op: 'truncate', path, inode: inode.number, size: call.size });
      }
      case 'fsync':
      case 'fdatasync':
        return this.sync(this.descriptor(call.fd), this.began);
      case 'chmod':
      case 'chown':
      case 'utime':
      case 'fchmod':
      case 'fchown':
      case 'futime': {
        const file = 'fd' in call ? this.descriptor(call.fd) : this.find(call.path);
        const inode = 'last' in file ? existing(file) : file.inode;
        return this.change({
          op: 'attributes',
          path: file.path,
          inode: inode.number,
          set: { ...call.set },
        });
      }
      case 'realpath': {
        const place = this.find(call.path);
        existing(place);
        return place.path;
      }
      case 'fstat':
        return statusOf(this.descriptor(call.fd).inode);
      case 'stat':
      case 'lstat':
        return statusOf(existing(this.find(call.path)));
      case 'access':
        // The process is the superuser's, which may read and write everything.
        return existing(this.find(call.path)).mode & 0o111 || call.mode % 2 === 0
          ? null
          : fail('EACCES');
      case 'scandir':
        return [...asDirectory(existing(this.find(call.path))).current]
          .map(([name, { isDirectory }]) => ({ name, isDirectory }))
          .sort((a, b) => (a.name < b.name ? -1 : 1));
      case 'mkdir': {
        const { path, inode } = this.find(call.path);
        if (inode !== undefined) fail('EEXIST');
        return this.change({
          op: 'mkdir',
          path,
          inode: this.volume.nextInode,
          ...masked(call.mode),
        });
      }
      case 'rmdir': {
        const place = this.find(call.path);
        if (!isEntry(place))
          fail(place.last === '' ? 'EBUSY' : place.last === '.' ? 'EINVAL' : 'ENOTEMPTY');
        if (asDirectory(existing(place)).current.size > 0) fail('ENOTEMPTY');
        return this.change({ op: 'rmdir', path: place.path });
      }
      case 'unlink': {
        const place = this.find(call.path);
        if (existing(place).isDirectory) fail('EISDIR');
        return this.change({ op: 'unlink', path: place.path });
      }
      case 'rename':
        return this.rename(this.find(call.path), this.find(call.to));
    }
  }

  private change(change: Exclude<Change, { op: 'power' }>): void {
    const { tag, timeMs } = this.running;
    if (timeMs !== undefined) Object.assign(change, { timeMs });
    if (tag !== undefined) Object.assign(change, { tag });
    this.volume.apply(change);
    this.changes.push(change);
    if (this.damaged !== null && replaces(change, this.damaged)) this.damaged = null;
  }

  private descriptor(fd: number): Descriptor {
    return this.descriptors[fd] ?? fail('EBADF');
  }

  /** Fails unless all parts but the last are directories. */
  private find(given: string): Place {
    if (given === '') fail('ENOENT');
    const parts = given.split('/').filter((part) => part !== '');
    const names: string[] = [];
    const inodes: (Inode | undefined)[] = [this.volume.root];
    for (const part of parts) {
      const directory = asDirectory(inodes[names.length] ?? fail('ENOENT'));
      if (part === '..') names.pop();
      else if (part !== '.') inodes[names.push(part)] = directory.current.get(part);
    }
    const [path, inode] = [`/${names.join('/')}`, inodes[names.length]];
    return { path, inode, last: parts.at(-1) ?? '', endsInSlash: given.endsWith('/') };
  }

  private open(place: Place, flags: number, mode?: number): number {
    const { path } = place;
    const creates = (flags & OPEN.O_CREAT) !== 0;
    const truncates = (flags & OPEN.O_TRUNC) !== 0;
    if (creates && place.endsInSlash && isEntry(place)) fail('EISDIR');
    if (creates && place.inode !== undefined && flags & OPEN.O_EXCL) fail('EEXIST');
    if (creates && place.inode === undefined) {
      this.change({ op: 'create', path, inode: this.volume.nextInode, ...masked(mode) });
      place = this.find(path);
    }
    const inode = existing(place);
    if (flags & OPEN.O_DIRECTORY) asDirectory(inode);
    if (inode.isDirectory) {
      if (creates || truncates || flags & ACCESS_MODE) fail('EISDIR');
    } else if (truncates && inode.current.size > 0) {
      this.change({ op: 'truncate', path, inode: inode.number, size: 0 });
    }
    // The lowest free number is reused, so a stale descriptor reaches another file, as in Node.
    let fd = FIRST_FD;
    while (this.descriptors[fd] !== undefined) fd++;
    this.descriptors[fd] = { inode, path, flags, position: 0 };
    return fd;
  }

  private read(open: Descriptor, length: number, position: number | null): string {
    if ((open.flags & ACCESS_MODE) === OPEN.O_WRONLY) fail('EBADF');
    if (open.inode.isDirectory) fail('EISDIR');
    const start = position ?? open.position;
    const bytes = open.inode.current.read(start, length);
    if (position === null) open.position += bytes.length;
    const { damaged } = this;
    const at = damaged?.inode === open.inode.number ? damaged.at - start : -1;
    if (at < 0 || at >= bytes.length) return bytes;
    return (
      bytes.slice(0, at) +
      String.fromCharCode(bytes.charCodeAt(at) ^ damaged!.mask) +
      bytes.slice(at + 1)
    );
  }

  private write(open: Descriptor, bytes: string, position: number | null): number {
    const { inode, path, flags } = open;
    if ((flags & ACCESS_MODE) === OPEN.O_RDONLY) fail('EBADF');
    if (bytes === '') return 0;
    // Linux appends even if the call gives a position.
    const at = flags & OPEN.O_APPEND ? inode.current.size : (position ?? open.position);
    if (at + bytes.length > MAX_FILE_BYTES) fail('EFBIG');
    if (position === null) open.position = at + bytes.length;
    this.change({ op: 'write', path, inode: inode.number, at, bytes, ...this.began });
    if (flags & OPEN.O_DSYNC) this.sync(open);
    return bytes.length;
  }

  private sync({ path, inode }: Descriptor, covering?: OpenFiles['began']): void {
    this.change({ op: 'sync', path, inode: inode.number, ...covering });
  }

  private rename(from: Place, to: Place): void {
    if (!isEntry(from) || !isEntry(to)) fail('EBUSY');
    const inode = existing(from);
    if (to.endsInSlash) asDirectory(inode);
    if (to.path.startsWith(`${from.path}/`)) fail('EINVAL');
    if (from.path.startsWith(`${to.path}/`)) fail('ENOTEMPTY');
    if (to.inode === inode) return;
    if (to.inode !== undefined) {
      if (!inode.isDirectory && to.inode.isDirectory) fail('EISDIR');
      if (inode.isDirectory && asDirectory(to.inode).current.size > 0) fail('ENOTEMPTY');
    }
    this.change({ op: 'rename', path: from.path, to: to.path });
    for (const open of this.descriptors) {
      if (open !== undefined && `${open.path}/`.startsWith(`${from.path}/`))
        open.path = to.path + open.path.slice(from.path.length);
    }
  }
}
