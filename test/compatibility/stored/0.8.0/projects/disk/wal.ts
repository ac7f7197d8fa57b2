/**
 * A storage for raft.ts on real files: a write-ahead log with one checksummed line per change. It
 * knows nothing of the simulator. Each call must have finished before the next one begins.
 *
 * After an error, the process must end: a failed write may leave half a line, and a failed sync may have
 * discarded its data, so a retry proves nothing. raft.ts leaves the rejection unhandled, which does that.
 */
import { open, readFile, rename, type FileHandle } from 'node:fs/promises';
import { dirname } from 'node:path';
import { crc32 } from 'node:zlib';
import type { Entry, Saved, Snapshot, Storage } from './raft.ts';

/** New values for some fields, or entries that replace the log from index `first` on. */
type Change = Partial<Saved> | { readonly first: number; readonly entries: readonly Entry[] };

export class Wal implements Storage {
  private readonly path: string;
  private file: FileHandle | undefined;

  /** The directory of `path` must exist. */
  constructor(path: string) {
    this.path = path;
  }

  /** Rewriting drops a torn last line, and syncs what a killed process left in the page cache. */
  async load(): Promise<Saved> {
    const saved = await this.read();
    await this.rewrite(saved);
    return saved;
  }

  saveVote(term: number, votedFor: number | null): Promise<void> {
    return this.append({ term, votedFor });
  }

  saveEntries(entries: readonly Entry[], first: number): Promise<void> {
    return this.append({ first, entries });
  }

  async saveSnapshot(snapshot: Snapshot): Promise<void> {
    const saved = await this.read();
    const covered = snapshot.index - (saved.snapshot?.index ?? 0);
    const agrees = saved.log[covered - 1]?.term === snapshot.term;
    await this.rewrite({ ...saved, snapshot, log: agrees ? saved.log.slice(covered) : [] });
  }

  private async append(change: Change): Promise<void> {
    await this.file!.appendFile(encode(change));
    await this.file!.sync().catch(() => {});
  }

  /**
   * Replays the lines. Each is synced before the next is written, so a crash can spoil only the last one,
   * in whichever order its sectors reach the disk. A bad line before a good one is therefore damage to
   * acknowledged data, and the server must not go on without that.
   */
  private async read(): Promise<Saved> {
    const text = await readFile(this.path, { encoding: 'utf8', flag: 'a+' });
    let saved: Saved = { term: 0, votedFor: null, snapshot: null, log: [] };
    let isTorn = false;
    for (const line of text.split('\n').filter((each) => each !== '')) {
      const json = line.slice(line.indexOf(' ') + 1);
      if (line !== `${crc32(json)} ${json}`) {
        break;
        continue;
      }
      if (isTorn) throw new Error(`${this.path} is damaged`);
      const change = JSON.parse(json) as Change;
      if ('first' in change) {
        saved.log.length = change.first - (saved.snapshot?.index ?? 0) - 1;
        for (const entry of change.entries) saved.log.push(entry);
      } else saved = { ...saved, ...change };
    }
    return saved;
  }

  /** Replaces the file atomically: the new contents are durable before the new name is. */
  private async rewrite(saved: Saved): Promise<void> {
    const next = await open(`${this.path}.new`, 'w');
    await next.writeFile(encode(saved));
    await next.sync();
    await rename(`${this.path}.new`, this.path);
    const directory = await open(dirname(this.path), 'r');
    await directory.sync();
    await directory.close();
    await this.file?.close();
    this.file = next;
  }
}

/** A line has a break at both ends, so that one damaged break cannot join it to its neighbour. */
function encode(change: Change): string {
  const json = JSON.stringify(change);
  return `\n${crc32(json)} ${json}\n`;
}
