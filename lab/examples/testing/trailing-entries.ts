/** Writes a correct copy of the complete example that keeps entries behind its snapshot. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const COMPLETE = fileURLToPath(new URL('../complete', import.meta.url));

/**
 * Returns the path of the copy's module in `folder`. `cut` is an expression of the snapshot's `index` and of the
 * `base` of the log, and gives the last entry that is discarded. Throws if the example has changed too much.
 */
export function writeTrailingEntries(folder: string, cut: string): string {
  cpSync(COMPLETE, folder, { recursive: true });
  const change = (name: string, old: string, replacement: string): void => {
    const text = readFileSync(join(folder, name), 'utf8');
    if (!text.includes(old)) throw new Error(`${name} does not contain ${old}`);
    writeFileSync(join(folder, name), text.replace(old, replacement));
  };
  // As the first field, it is the first candidate for the offset of the log.
  change('log.ts', 'export class Log {', '$& snapshotIndex = 0;');
  change(
    'log.ts',
    'this.lastIncludedIndex = index;',
    '$& this.snapshotIndex = Math.max(this.snapshotIndex, index);',
  );
  change('log.ts', 'return { lastIncludedIndex,', '$& snapshotIndex: this.snapshotIndex,');
  change(
    'log.ts',
    ' }: StoredLog): void {',
    ', snapshotIndex$& this.snapshotIndex = snapshotIndex;',
  );
  change('applier.ts', 'this.log.lastIncludedIndex', 'this.log.snapshotIndex');
  change(
    'leadership.ts',
    'const { lastIncludedIndex, lastIncludedTerm } = raft.log;',
    'const lastIncludedIndex = raft.log.snapshotIndex, lastIncludedTerm = raft.log.termAt(lastIncludedIndex);',
  );
  change('raft.ts', 'index <= this.log.lastIncludedIndex', 'index <= this.log.snapshotIndex');
  change(
    'raft.ts',
    'this.log.compact(index, this.log.termAt(index)!);',
    `const base = this.log.lastIncludedIndex, cut = ${cut};
    if (cut > base) this.log.compact(cut, this.log.termAt(cut));
    this.log.snapshotIndex = index;`,
  );
  return join(folder, 'raft.ts');
}
