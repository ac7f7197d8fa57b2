/** What a peer says of itself. */
import type { MessageMeaning, OptionalInput, Peer } from '../../../contract/index.ts';

export function handles(peer: Peer, input: OptionalInput): boolean {
  // Whoever handles an input says so in its type as well, which is wider here.
  const inputs: readonly OptionalInput[] = peer.inputs ?? [];
  return inputs.includes(input);
}

/** Whether it has a kind of message for each of these. */
export function sends({ kinds = {} }: Peer, ...meanings: readonly MessageMeaning[]): boolean {
  return meanings.every((meaning) => Object.values(kinds).includes(meaning));
}
