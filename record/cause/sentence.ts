/** Writes the sentences of a diagnosis. They are for people, and no code reads them. */
import type { PeerId } from '../../contract/peer.ts';

/** Returns a main clause about a server. `words` describes its step without naming it. */
export function sentenceOf(node: PeerId, words: string): string {
  return `n${node} ${words}`;
}
