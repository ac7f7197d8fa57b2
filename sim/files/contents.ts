/** The bytes of a file, in sectors, so that a change costs only as much as the bytes that it touches. */
import type { Bytes, DataChange } from './syscalls.ts';

/** The number of bytes that a disk writes atomically. */
export const SECTOR = 512;

export class Contents {
  size = 0;
  /** The bytes that a short or absent sector lacks are zeros. */
  private sectors: (Bytes | undefined)[] = [];

  clone(): Contents {
    const copy = new Contents();
    copy.size = this.size;
    copy.sectors = this.sectors.slice();
    return copy;
  }

  /** Returns fewer than `length` bytes at the end of the file. */
  read(at = 0, length = this.size): Bytes {
    const end = Math.min(this.size, at + length);
    let bytes = '';
    for (let start = at - (at % SECTOR); start < end; start += SECTOR) {
      const sector = (this.sectors[start / SECTOR] ?? '').padEnd(SECTOR, '\0');
      bytes += sector.slice(Math.max(0, at - start), end - start);
    }
    return bytes;
  }

  apply(change: DataChange): void {
    if (change.op === 'write') this.write(change.at, change.bytes);
    else this.truncate(change.size);
  }

  write(at: number, bytes: Bytes): void {
    for (let done = 0; done < bytes.length;) {
      const offset = (at + done) % SECTOR;
      const index = (at + done - offset) / SECTOR;
      const part = bytes.slice(done, done + SECTOR - offset);
      const old = this.sectors[index] ?? '';
      this.sectors[index] =
        old.length <= offset
          ? old.padEnd(offset, '\0') + part
          : old.slice(0, offset) + part + old.slice(offset + part.length);
      done += part.length;
      this.size = Math.max(this.size, at + done);
    }
  }

  truncate(size: number): void {
    const last = Math.floor(size / SECTOR);
    if (last < this.sectors.length) {
      this.sectors.length = last + 1;
      this.sectors[last] = this.sectors[last]?.slice(0, size % SECTOR);
    }
    this.size = size;
  }
}
