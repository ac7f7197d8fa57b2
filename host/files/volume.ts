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
  /** Syncing this inode makes the volume's first so many changes of names durable. */
  namesCovered: number;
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
}

const lostWhole = (change: Damage['change']): Damage => ({ change, keptBytes: 0, zeros: false });

export class Volume {
  /** Indexed by number. No file system has an inode 0. */
  private readonly inodes: (Inode | undefined)[] = [undefined];
  readonly root = this.allocate(1, true, 0) as Directory;
  private pendingNames: NameChange[] = [];
  /** The number of changes of names that are no longer pending. */
  private settledNames = 0;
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
    if (change.op === 'power') return this.losePower(change.loss);
    if (change.op === 'sync') return this.sync(this.inodes[change.inode]!);
    if (change.op === 'write' || change.op === 'truncate') {
      const file = this.inodes[change.inode] as File;
      file.current.apply(change);
      file.unsynced.push(change);
      file.modifiedMs = change.timeMs ?? 0;
    } else this.changeName(change);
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

  private allocate(number: number, isDirectory: boolean, timeMs: number): Inode {
    const common = { number, createdMs: timeMs, modifiedMs: timeMs, namesCovered: 0 };
    return (this.inodes[number] = isDirectory
      ? { isDirectory, current: new Map(), durable: new Map(), ...common }
      : { isDirectory, current: new Contents(), durable: new Contents(), unsynced: [], ...common });
  }

  private changeName(change: NameChange): void {
    const { timeMs = 0 } = change;
    const count = this.settledNames + this.pendingNames.push(change);
    if ('inode' in change) {
      this.allocate(change.inode, change.op === 'mkdir', timeMs).namesCovered = count;
    }
    for (const directory of this.link(change, ({ current }) => current)) {
      directory.namesCovered = count;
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

  private sync(inode: Inode): void {
    if (!inode.isDirectory) for (const each of inode.unsynced.splice(0)) inode.durable.apply(each);
    this.keepNames(inode.namesCovered - this.settledNames);
  }

  /** Names become durable in the order of their changes, as in the journal of a file system. */
  private keepNames(count: number): void {
    if (count <= 0) return;
    for (const change of this.pendingNames.splice(0, count)) {
      this.link(change, ({ durable }) => durable);
      this.settledNames++;
    }
  }

  private losePower({ names = 0, files = [] }: PowerLoss): void {
    this.keepNames(this.pendingNames.length - names);
    let damage = this.pendingNames.map(lostWhole);
    this.settledNames += this.pendingNames.length;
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
  for (const change of unsynced.splice(0)) durable.apply(change);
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
  return damage;
}
