/** Classifies messages as replies, and replies as positive or negative. */
import type { MessageMeaning, PeerMessage } from '../contract/index.ts';
import type { Recording } from './recording.ts';

const REPLY_SUFFIX = /(reply|response|resp|result|answer)$/i;
/** `ack` and `nack` count only as words (`AppendAck`, `append_ack`), unlike in `Rollback`. */
const ACK_SUFFIX = /(^|[^A-Za-z])(n?ack|N?ACK)$|Ack$|N[Aa]ck$|[a-z]N?ACK$/;

/**
 * Whether messages of this kind answer other messages. The `meaning` that the peer declares in
 * `kinds` decides; without one, this is a guess from the name.
 */
export function isReply(kind: string, meaning: MessageMeaning | null = null): boolean {
  if (meaning !== null) return meaning.endsWith(' reply');
  return REPLY_SUFFIX.test(kind) || ACK_SUFFIX.test(kind);
}

/**
 * For each message: 1 if it is a positive reply, -1 if a negative one, otherwise 0. A positive
 * reply claims a vote or a match. A negative one claims neither, although others of its kind do.
 */
export function classifyReplies<S, M extends PeerMessage>({
  messages,
  peer,
}: Recording<S, M>): (1 | 0 | -1)[] {
  const meanings = new Map(peer.messageKinds.map((kind, i) => [kind, peer.meanings[i]]));
  const claims = messages.map(
    ({ to, kind, vote, match }) => isReply(kind, meanings.get(kind)) && (vote === to || match > 0),
  );
  const claiming = new Set(messages.filter((_, i) => claims[i]).map(({ kind }) => kind));
  return messages.map(({ kind }, i) => (claims[i] === true ? 1 : claiming.has(kind) ? -1 : 0));
}
