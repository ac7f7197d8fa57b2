/** Describes the lines that send on one server's `applyCh`. A wrong order often involves two. */
import type { SourceNote } from '../../contract/index.ts';
import type { ApplyMsg } from '../api/api.ts';

interface Sent {
  readonly place: string;
  readonly what: string;
  readonly index: number;
}

export class Senders {
  private last: Sent | null = null;

  /**
   * Returns `note` with the message that its line has sent, if that is known. If the message does not
   * follow the previous one, the text names the sender of that too.
   */
  describe(note: SourceNote, message: ApplyMsg | undefined): SourceNote {
    const [own] = note.stack;
    if (own === undefined || !(message?.snapshotValid || message?.commandValid)) return note;
    const index = (message.snapshotValid ? message.snapshotIndex : message.commandIndex) ?? 0;
    const what = message.snapshotValid ? `the snapshot up to ${index}` : `index ${index}`;
    const line = `${own.file.replace(/^.*[/\\]/, '')}:${own.line}`;
    const place = own.function === undefined ? line : `${line} in ${own.function}`;
    const { last } = this;
    this.last = { place, what, index };
    if (last === null || (message.snapshotValid ? index >= last.index : index === last.index + 1))
      return { ...note, text: `sends ${what}` };
    const other = last.place === place ? 'this line' : last.place;
    return { ...note, text: `sends ${what}, after ${other} had sent ${last.what}` };
  }
}
