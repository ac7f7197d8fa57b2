/** Mistakes in storage code, as edits of the class template's write-ahead log. */
import { hostEdited, type Edit } from '../../../host/class/testing.ts';
import type { Peer } from '../../../contract/index.ts';
import type { HostOptions } from '../../../host/class/host-options.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const CLASS = ['wal-adapter.ts', 'raft.ts', 'wal.ts'].map((file) => `examples/class/${file}`);

const unsynced = (change: string): Edit => [
  `this.append(${change})`,
  `this.file!.appendFile(encode(${change}))`,
];

export const MISTAKES = {
  entriesNotSynced: unsynced('{ first, entries }'),
  voteNotSynced: unsynced('{ term, votedFor }'),
  tornTailKept: [
    'await this.rewrite(saved);',
    "this.file = await open(this.path, 'a'); await this.file.sync();",
  ],
  directoryNotSynced: ['await directory.sync();', ''],
  renamedUnsynced: ['await next.sync();', ''],
  inPlace: ['${this.path}.new', '${this.path}'],
  notAwaited: ['this.append({ first, entries })', 'void this.append({ first, entries })'],
  notSyncedAtLoad: [
    'await this.rewrite(saved);',
    `if (!(await readFile(this.path, 'utf8')).endsWith('\\n')) await this.rewrite(saved);
    else this.file = await open(this.path, 'a');`,
  ],
  inPlaceOnConflict: [
    'return this.append({ first, entries });',
    `return this.read().then(async (saved) => {
      if (first <= (saved.snapshot?.index ?? 0) + saved.log.length) {
        this.file = await open(this.path, 'w');
        await this.append(saved);
      }
      await this.append({ first, entries });
    });`,
  ],
  /** The entries that a snapshot replaces stay in the file until a second write. */
  staleTail: [
    'const agrees = saved.log[covered - 1]?.term === snapshot.term;',
    `const agrees = saved.log[covered - 1]?.term === snapshot.term;
    if (!agrees) await this.rewrite({ ...saved, snapshot, log: saved.log.slice(covered) });`,
  ],
} satisfies Record<string, Edit>;

/** Removes every sync, so that the class survives only kills. */
export const NEVER_SYNCED: Edit = ['.sync()', '.fd'];

/** Hosts the class on its write-ahead log, by default with `files: 'auto'`. */
export function hostWal(
  edits: readonly Edit[] = [],
  options: Partial<HostOptions> = {},
): Promise<Peer> {
  return hostEdited(temporaryFolder(), CLASS, edits, { files: 'auto', ...options });
}
