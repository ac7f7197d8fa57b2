/** Recognises the kinds of message that only a leader sends. */
import type { MessageMeaning } from '../../contract/index.ts';

interface Kinds {
  readonly messageKinds: readonly string[];
  readonly meanings: readonly (MessageMeaning | null)[];
}

/**
 * Whether a kind is named after the order to take over (dissertation §3.10), like `TimeoutNow`,
 * `MsgTimeoutNow` or `timeout_now_request`. It has no meaning of its own in `Peer.kinds`.
 */
export function isTimeoutNow(kind: string): boolean {
  return /timeout[-_ ]?now[-_ ]?(?:req|request|args|rpc|msg|message)?$/i.test(kind);
}

const known = new WeakMap<Kinds['meanings'], readonly boolean[]>();

/** Returns, by the number of a declared kind, whether only a leader sends it. */
export function leaderKindsOf({ messageKinds, meanings }: Kinds): readonly boolean[] {
  return known.getOrInsertComputed(meanings, () =>
    meanings.map((meaning, kind) =>
      meaning === null
        ? isTimeoutNow(messageKinds[kind]!)
        : meaning === 'append' || meaning === 'heartbeat' || meaning === 'snapshot',
    ),
  );
}
