/**
 * The files of one server, as a pure function of a journal of changes. A volume holds what a process
 * sees, what is durable, and the unsynced changes that lead from the second to the first. The fault
 * model in the manual states the rules.
 */
import type { ListedFile } from '../../contract/index.ts';
import { Contents, SECTOR } from './contents.ts';
import type { Change, DataChange, FileLoss, NameChange, PowerLoss } from './syscalls.ts';

/** The state that a process sees, and the state that no power loss can undo. */
type Layer = 'current' | 'durable';

interface Common<State> extends Record<Layer, State> {
  readonly number: number;
  readonly createdMs: number;
  modifiedMs: number;
  mode: number;
  uid: number;
  gid: number;
  /** The changes of names that a sync of this inode makes durable, with all earlier ones. */
  readonly names: NameChange[];
}

export interface File extends Common<Contents> {
  readonly isDirectory: false;
  unsynced: DataChange[];
}

export interface Directory extends Common<Map<string, Inode>> {
  readonly isDirectory: true;
}

export type Inode = File | Directory;

/** A change that a power loss has undone, wholly or in part. */
export interface Damage {
  readonly change: NameChange | DataChange;
  /** How many bytes of a torn write remain. It is 0 for a change that is lost. */
  readonly keptBytes: number;
  /** Whether the rest of the write reads as zeros. */
  readonly zeros: boolean;
  /** Whether the write has lost some of its sectors, whatever became of later writes. */
  readonly isOvertaken?: true;
}

const lostWhole = (change: Damage['change']): Damage => ({ change, keptBytes: 0, zeros: false });

export class Volume {
  /** Indexed by number. No file system has an inode 0. */
  private readonly inodes: (Inode | undefined)[] = [undefined];
  readonly root = this.allocate(1, true, 0) as Directory;
  private pendingNames: NameChange[] = [];
  /** Counts the changes so far. */
  clock = 0;
  /** The clock before each change of names or data. */
  private readonly times = new Map<Change, number>();
  /** What the latest power loss destroyed: names first, then each file, from its oldest change on. */
  damage: readonly Damage[] = [];

  /** Takes time in proportion to the size of the journal. A new volume has only `/tmp`. */
  constructor(journal: Iterable<Change> = []) {
    this.apply({ op: 'mkdir', path: '/tmp', inode: this.nextInode });
    this.keepNames(1);
    for (const change of journal) this.apply(change);
  }

  /** The number for the next new file or directory. */
  get nextInode(): number {
    return this.inodes.length;
  }

  /** The changes of names that a power loss can undo, oldest first. */
  get unsyncedNames(): readonly NameChange[] {
    return this.pendingNames;
  }

  /** `change` must be a power loss, or come from a system call on a volume with the same journal. */
  apply(change: Change): void {
    const now = this.clock++;
    if (change.op === 'power') return this.losePower(change.loss);
    if (change.op === 'sync') return this.sync(this.inodes[change.inode]!, change.began ?? now);
    if (change.op === 'attributes')
      return void Object.assign(this.inodes[change.inode]!, change.set);
    if (change.op === 'discard') return this.discard(this.inodes[change.inode] as File);
    this.times.set(change, now);
    if (change.op === 'write' || change.op === 'truncate') {
      const file = this.inodes[change.inode] as File;
      file.current.apply(change);
      file.unsynced.push(change);
      file.modifiedMs = change.timeMs ?? 0;
    } else this.changeName(change);
  }

  /** Whether a write replaces synced bytes and changes several sectors, so that it is not atomic. */
  straddles(change: Change): boolean {
    if (change.op !== 'write') return false;
    const { at, bytes, inode } = change;
    const { durable, current } = this.inodes[inode] as File;
    if (at >= durable.size) return false;
    let changed = 0;
    for (let start = at - (at % SECTOR); start < at + bytes.length && changed < 2; start += SECTOR)
      if (durable.read(start, SECTOR) !== current.read(start, SECTOR)) changed++;
    return changed > 1;
  }

  /** Lists the files in the order of their paths. */
  list(): ListedFile[] {
    return this.files().map(([path, { current, unsynced }]) => {
      const copy = current.clone();
      const unsyncedBytes = countWritten(unsynced);
      return { path, size: copy.size, unsyncedBytes, contents: () => copy.read() };
    });
  }

  /** The files by path, as they would be named without the latest `lostNames` unsynced changes. */
  files(lostNames = 0): [string, File][] {
    const copies = new Map<Directory, Map<string, Inode>>();
    const entriesOf = (directory: Directory): Map<string, Inode> => {
      if (lostNames === 0) return directory.current;
      if (!copies.has(directory)) copies.set(directory, new Map(directory.durable));
      return copies.get(directory)!;
    };
    // With no lost names, this slice is empty and the current entries are used as they are.
    for (const change of this.pendingNames.slice(0, -lostNames)) this.link(change, entriesOf);
    const under = (prefix: string, inode: Inode): [string, File][] =>
      inode.isDirectory
        ? [...entriesOf(inode)].flatMap(([name, each]) => under(`${prefix}/${name}`, each))
        : [[prefix, inode]];
    return under('', this.root).sort(([a], [b]) => (a < b ? -1 : 1));
  }

  private allocate(
    number: number,
    isDirectory: boolean,
    timeMs: number,
    mode = isDirectory ? 0o755 : 0o644,
  ): Inode {
    const common = {
      number,
      createdMs: timeMs,
      modifiedMs: timeMs,
      mode,
      uid: 0,
      gid: 0,
      names: [],
    };
    return (this.inodes[number] = isDirectory
      ? { isDirectory, current: new Map(), durable: new Map(), ...common }
      : { isDirectory, current: new Contents(), durable: new Contents(), unsynced: [], ...common });
  }

  private changeName(change: NameChange): void {
    const { timeMs = 0 } = change;
    this.pendingNames.push(change);
    if ('inode' in change) {
      this.allocate(change.inode, change.op === 'mkdir', timeMs, change.mode).names.push(change);
    }
    for (const directory of this.link(change, ({ current }) => current)) {
      directory.names.push(change);
      directory.modifiedMs = timeMs;
    }
  }

  /** Makes a change in the entries that `entriesOf` selects, and returns the directories changed. */
  private link(change: NameChange, entriesOf: (of: Directory) => Map<string, Inode>): Directory[] {
    const locate = (path: string): [Directory, string] => {
      const names = path.split('/').slice(1);
      const last = names.pop()!;
      return [names.reduce((at, name) => entriesOf(at).get(name) as Directory, this.root), last];
    };
    const [parent, name] = locate(change.path);
    const entries = entriesOf(parent);
    if (change.op === 'rename') {
      const [newParent, newName] = locate(change.to);
      entriesOf(newParent).set(newName, entries.get(name)!);
      entries.delete(name);
      return [parent, newParent];
    }
    if ('inode' in change) entries.set(name, this.inodes[change.inode]!);
    else entries.delete(name);
    return [parent];
  }

  private sync(inode: Inode, began: number): void {
    const takeCovered = <T extends Change>(changes: T[]): T[] =>
      changes.splice(0, changes.findLastIndex((each) => this.times.get(each)! < began) + 1);
    if (!inode.isDirectory)
      for (const each of takeCovered(inode.unsynced)) inode.durable.apply(each);
    const last = takeCovered(inode.names).at(-1);
    if (last !== undefined) this.keepNames(this.pendingNames.indexOf(last) + 1);
  }

  private discard(file: File): void {
    const { durable, current, unsynced } = file;
    for (const each of unsynced.splice(0)) if (each.op === 'truncate') durable.apply(each);
    durable.truncate(current.size);
    file.current = durable.clone();
  }

  /** Names become durable in the order of their changes, as in the journal of a file system. */
  private keepNames(count: number): void {
    if (count <= 0) return;
    for (const change of this.pendingNames.splice(0, count)) {
      this.link(change, ({ durable }) => durable);
    }
  }

  private losePower({ names = 0, files = [] }: PowerLoss): void {
    this.keepNames(this.pendingNames.length - names);
    let damage = this.pendingNames.map(lostWhole);
    this.pendingNames = [];
    const restore = (directory: Directory): void => {
      directory.current = new Map(directory.durable);
      for (const each of directory.current.values()) if (each.isDirectory) restore(each);
    };
    restore(this.root);
    const losses = new Map(files.map((each) => [each.path, each]));
    for (const [path, file] of this.files()) {
      if (file.unsynced.length > 0) damage = damage.concat(loseData(file, losses.get(path)));
    }
    this.damage = damage;
  }
}

/** Counts the bytes of a file that `changes` have written, each once, unless they were cut off since. */
function countWritten(changes: readonly DataChange[]): number {
  const ranges: (readonly [number, number])[] = [];
  let limit = Infinity;
  for (const each of changes.toReversed()) {
    if (each.op === 'write') ranges.push([each.at, Math.min(limit, each.at + each.bytes.length)]);
    else limit = Math.min(limit, each.size);
  }
  let [count, covered] = [0, 0];
  for (const [start, end] of ranges.sort(([a], [b]) => a - b)) {
    count += Math.max(0, end - Math.max(start, covered));
    covered = Math.max(covered, end);
  }
  return count;
}

function loseData(file: File, loss: FileLoss | undefined): Damage[] {
  const { durable, unsynced } = file;
  const damage = unsynced.splice(Math.max(0, unsynced.length - (loss?.lost ?? 0))).map(lostWhole);
  const overtaken = applyExcept(durable, unsynced.splice(0), loss?.stale ?? []);
  const change = damage[0]?.change;
  if (change?.op === 'write') {
    const { at, bytes } = change;
    // An append can end anywhere, because other sizes of earlier records would move it across the
    // end of a sector. Any other write has its place, and code may rely on atomic sectors there.
    const isAppend = at > 0 && at >= durable.size;
    const end = at + Math.min(loss!.keptBytes ?? 0, bytes.length - 1);
    const keptBytes = Math.max(0, (isAppend ? end : end - (end % SECTOR)) - at);
    const zeros = isAppend && loss!.zeros === true;
    durable.write(at, bytes.slice(0, keptBytes).padEnd(zeros ? bytes.length : 0, '\0'));
    damage[0] = { change, keptBytes, zeros };
  }
  file.current = durable.clone();
  return [...overtaken, ...damage];
}

/** Applies `changes`, except that the writes since the last truncation leave the `stale` ranges alone. */
function applyExcept(
  contents: Contents,
  changes: readonly DataChange[],
  stale: NonNullable<FileLoss['stale']>,
): Damage[] {
  const barrier = changes.findLastIndex(({ op }) => op === 'truncate');
  const ranges = stale.toSorted(([a], [b]) => a - b);
  const damage: Damage[] = [];
  changes.forEach((change, place) => {
    if (change.op !== 'write' || place < barrier) return contents.apply(change);
    const { at, bytes } = change;
    let [from, keptBytes] = [at, 0];
    for (const [start, end] of [...ranges, [Infinity, Infinity] as const]) {
      const part = bytes.slice(from - at, Math.max(0, start - at));
      contents.write(from, part);
      keptBytes += part.length;
      from = Math.max(from, start, end);
    }
    if (keptBytes < bytes.length)
      damage.push({ change, keptBytes, zeros: false, isOvertaken: true });
  });
  return damage;
}
