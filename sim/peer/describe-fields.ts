/** Describes a message in one line if its peer does not: its type and its fields. */
import type { PeerMessage } from '../../contract/peer.ts';
import { partText } from '../node/values.ts';

const LONGEST_VALUE = 60;

/** `Vote term 3, granted true`. */
export function describeFields(message: PeerMessage): string {
  // A peer without types may send anything.
  if (typeof message !== 'object' || message === null) return String(message);
  const fields = Object.entries(message)
    .filter(([name]) => name !== 'type')
    .map(([name, value]) => `${name} ${partText(value, LONGEST_VALUE)}`);
  return [message.type, fields.join(', ')].join(' ').trim();
}
