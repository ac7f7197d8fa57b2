/**
 * Notes as a trace stores them. Their text is part of the file format: verification compares it and
 * readers parse it. It therefore stays fixed when the wording shown to users changes.
 */
import { describeCommand, describeRequest } from '../../../sim/node/clients.ts';
import type { Note } from '../../../sim/world/observer.ts';
import { describeNote } from '../../format/notes.ts';

/**
 * Returns the stored text of a note. Kinds that are not listed are stored as they are displayed.
 */
export function encodeNote(note: Note): string {
  if (note.kind === 'lost-for-good') return `n${note.node} is lost for good`;
  if (note.kind === 'threw')
    return `n${note.node} throws ${note.error}${note.place === '' ? '' : `, at ${note.place}`}`;
  if (note.kind === 'disconnected') {
    const { node, other, lost } = note;
    const messages = lost === 0 ? '' : `, with ${lost} message${lost === 1 ? '' : 's'} on the way`;
    return `the connection between n${node} and n${other} breaks${messages}`;
  }
  if (note.kind !== 'intervention') return describeNote(note);
  const { action } = note;
  switch (action.kind) {
    case 'propose':
      return `is offered ${describeCommand(action.command)}`;
    case 'ask':
      return `is asked: ${describeRequest(action.request)}`;
    case 'crash':
      return 'is killed';
    case 'boot':
      return action.empty === true ? 'is started with an empty disk' : 'is started';
    case 'mend':
      return `n${action.from} -> n${action.to} is mended`;
    default:
      return describeNote(note);
  }
}

/**
 * Parses the text of a note, other than a fault, of an event at server `node`. Text that is not
 * needed in structured form is kept verbatim.
 */
export function decodeNote(text: string, node: number): Note {
  if (text === 'is killed') return { kind: 'intervention', action: { kind: 'crash', node } };
  if (text === 'is started') return { kind: 'intervention', action: { kind: 'boot', node } };
  if (text === 'is started with an empty disk') {
    return { kind: 'intervention', action: { kind: 'boot', node, empty: true } };
  }
  const failed = /^n(\d+) is lost for good$/.exec(text);
  if (failed !== null) return { kind: 'lost-for-good', node: Number(failed[1]) };
  const link = /^n(\d+) -> n(\d+) is (cut|mended)$/.exec(text);
  if (link !== null) {
    const kind = link[3] === 'cut' ? 'cut' : 'mend';
    return { kind: 'intervention', action: { kind, from: Number(link[1]), to: Number(link[2]) } };
  }
  const broken = /^the connection between n(\d+) and n(\d+) breaks(?:, with (\d+))?/.exec(text);
  if (broken === null) return { kind: 'intervention', action: { kind: 'note', text } };
  const [, one, other, lost = 0] = broken;
  return { kind: 'disconnected', node: Number(one), other: Number(other), lost: Number(lost) };
}
