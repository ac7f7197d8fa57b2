/** Copies of the example class whose bugs or designs concern disk faults, long logs and the horizon. */
import { ASYNC_CLASS, hostEdited, type Edit } from '../../host/class/testing.ts';
import { hostWal } from '../guests/files/mistakes.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const edited = (...edits: Edit[]) => hostEdited(temporaryFolder(), ASYNC_CLASS, edits);
const withDiskErrors = (...edits: Edit[]) => hostWal(edits, { files: 'power', diskErrors: true });

export const CLASSES = {
  'revives truncated entries after a failed write': () =>
    withDiskErrors(
      ['export class Wal implements Storage {', '$& recent = new Map();'],
      ['this.file = next;', '$& this.recent.clear();'],
      [
        'return this.append({ first, entries });',
        `entries.forEach((entry, i) => this.recent.set(first + i, entry));
        return this.append({ first, entries }).catch(async () => {
          const saved = await this.read();
          saved.log.length = first - (saved.snapshot?.index ?? 0) - 1;
          for (let at = first; this.recent.has(at); at++) saved.log.push(this.recent.get(at));
          await this.rewrite(saved);
        });`,
      ],
    ),
  'keeps entries whose write failed': () =>
    withDiskErrors(['this.append({ first, entries })', '$&.catch(() => {})']),
  'forgets its offset at the second snapshot': () =>
    edited(
      ['SNAPSHOT_EVERY = 20', 'SNAPSHOT_EVERY = 1000'],
      ['this.log.slice(snapshot.index - this.snapshot.index)', 'this.log.slice(snapshot.index)'],
    ),
  'repeats a refused snapshot at once': () =>
    edited(
      [
        'if (snapshot.index > this.commitIndex) {',
        '$& if (this.commitIndex === 0) return { term: this.term, success: false, lastIndex: 0 };',
      ],
      ['if (success) await this.advanceCommit();', '$& else void this.replicate(to);'],
    ),
  'refuses everything after a disk error': () =>
    withDiskErrors(
      [
        'handle(from: number, request: Request): Promise<Reply> {',
        '$& if (this.hasFailed) return Promise.resolve({ term: 0, success: false });',
      ],
      [
        'this.queue.then(task)',
        '$&.catch(() => { this.hasFailed = true; clearTimeout(this.timer); return new Promise(() => {}); })',
      ],
    ),
};
