/** Writes the files of a project: all of them, or none. */
import { existsSync, rmdirSync, rmSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { requireWritable, writeArtefactTo } from '../../../project/files/artefact.ts';

export interface NewFile {
  readonly path: string;
  readonly content: string | Uint8Array;
}

/** A new content for one of the user's files. */
export interface Revision extends NewFile {
  readonly original: Uint8Array;
}

const OPTION = '--directory';

/** Throws RaftSimError E_WRITE, after it has undone what it wrote. None of `files` may exist yet. */
export function writeProject(files: readonly NewFile[], revisions: readonly Revision[]): void {
  for (const { path } of revisions) requireWritable(path, OPTION);
  // Sorting puts each folder after those within it.
  const folders = [...new Set(files.flatMap(({ path }) => missingFoldersAbove(resolve(path))))]
    .toSorted()
    .toReversed();
  let revised = 0;
  try {
    for (const { path, content } of files) writeArtefactTo(path, content, OPTION);
    for (const { path, content } of revisions) {
      writeArtefactTo(path, content, OPTION);
      revised++;
    }
  } catch (error) {
    // The removals come first, because on a full disk they make room for the originals.
    for (const { path } of files) attempt(() => rmSync(path));
    for (const folder of folders) attempt(() => rmdirSync(folder));
    for (const { path, original } of revisions.slice(0, revised))
      attempt(() => writeArtefactTo(path, original, OPTION));
    throw error;
  }
}

function missingFoldersAbove(path: string): string[] {
  const folder = dirname(path);
  return folder === path || existsSync(folder) ? [] : [folder, ...missingFoldersAbove(folder)];
}

function attempt(undo: () => unknown): void {
  try {
    undo();
  } catch {
    // The path was never written, or stays whole. The first error is the one to report.
  }
}
