/** What clients do by chance. Each draw is named by the operation, so that no other depends on it. */
import type { PeerMessage } from '../../contract/peer.ts';
import { draw, happens, streamKey, threshold } from '../random/choose.ts';
import type { Client } from '../node/clients.ts';
import type { World } from '../world/world.ts';

/** Reads among the operations of clients, where a schedule does not say. */
const READ_PPM = 250_000;

/** Whether a client's next operation is a read. */
export function drawsRead<S, M extends PeerMessage>(
  { config, peer, seed }: World<S, M>,
  { number, sequence, asks }: Client,
): boolean {
  const { readPpm = READ_PPM } = config.clients;
  if (asks !== 'either' || !peer.inputs.includes('read')) return asks === 'reads';
  return happens(draw(streamKey(seed, 'client-read', number), sequence), threshold(readPpm));
}

/** Whether a client leaves that has had no answer in time. */
export function leaves<S, M extends PeerMessage>(
  { config, seed }: World<S, M>,
  { number, sequence, asks }: Client,
): boolean {
  const { leavePpm = 0 } = config.clients;
  if (asks !== 'either' || leavePpm === 0) return false;
  return happens(draw(streamKey(seed, 'client-leaves', number), sequence), threshold(leavePpm));
}
