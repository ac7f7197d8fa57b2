/** The objects that describe files in `fs`. A volume has only files and directories. */
import type { Status } from '../../../sim/files/syscalls.ts';

export const FILE_TYPES = { S_IFMT: 0o170000, S_IFREG: 0o100000, S_IFDIR: 0o40000 };

class Typed {
  readonly #isDirectory: boolean;

  constructor(isDirectory: boolean) {
    this.#isDirectory = isDirectory;
  }

  isDirectory(): boolean {
    return this.#isDirectory;
  }

  isFile(): boolean {
    return !this.#isDirectory;
  }
}

for (const type of ['BlockDevice', 'CharacterDevice', 'FIFO', 'Socket', 'SymbolicLink']) {
  const method = { value: () => false, writable: true, configurable: true };
  Object.defineProperty(Typed.prototype, `is${type}`, method);
}

export class Stats extends Typed {
  constructor(
    { inode, isDirectory, size, mode: permissions, uid, gid, createdMs, modifiedMs }: Status,
    isBig = false,
  ) {
    super(isDirectory);
    const fields = this as unknown as Record<string, unknown>;
    const mode = (isDirectory ? FILE_TYPES.S_IFDIR : FILE_TYPES.S_IFREG) | permissions;
    const blocks = Math.ceil(size / 4096) * 8;
    const numbers = {
      dev: 1,
      mode,
      nlink: 1,
      uid,
      gid,
      rdev: 0,
      blksize: 4096,
      ino: inode,
      size,
      blocks,
    };
    for (const [name, value] of Object.entries(numbers))
      fields[name] = isBig ? BigInt(value) : value;
    for (const name of ['atime', 'mtime', 'ctime', 'birthtime']) {
      const ms = name === 'birthtime' ? createdMs : modifiedMs;
      fields[`${name}Ms`] = isBig ? BigInt(Math.floor(ms)) : ms;
      if (isBig) fields[`${name}Ns`] = BigInt(Math.floor(ms)) * 1_000_000n;
      fields[name] = new Date(ms);
    }
  }
}

export class Dirent extends Typed {
  readonly name: string | Buffer;
  readonly parentPath: string;

  constructor(name: string | Buffer, parentPath: string, isDirectory: boolean) {
    super(isDirectory);
    this.name = name;
    this.parentPath = parentPath;
  }
}
