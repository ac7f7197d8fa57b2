/**
 * What can be seen of a server in the lab's own style from outside, in the shape in which recordings keep the states of pure
 * peers. Nobody knows its log or how far it has committed: it has committed what its service was handed, at least.
 */
import { NONE, type PeerId, type PeerView } from '../../contract/peer.ts';
import type { Act, Call } from '../acts/act.ts';
import { plainIn } from '../acts/brief.ts';
import { fieldIn } from '../rules/fields.ts';

/** A call in the words of whoever waits for it, by its number: `{ '#12': 'requestVote to n2' }`. */
type Calls = Readonly<Record<string, string>>;

export interface Seen extends PeerView {
  /** The Raft state in its persister: what it holds if that can be read, else its size; null: none yet. */
  readonly stored: unknown;
  /** Bytes of the snapshot in its persister. */
  readonly snapshotBytes: number;
  /** Its own calls that have not returned. */
  readonly calls: Calls;
  /** Calls of others whose handlers have not returned. */
  readonly handles: Calls;
}

/** Says what stored Raft state holds; undefined: nobody can tell. */
export type Decode = (state: Uint8Array) => unknown;

/** A server that has never run. */
export function unseen(view: PeerView): Seen {
  return { ...view, stored: null, snapshotBytes: 0, calls: {}, handles: {} };
}

/** The server after `act`, which is its own; the same object if nothing of this can be seen. */
export function afterAct(seen: Seen, act: Act, decode: Decode = plainIn): Seen {
  switch (act.kind) {
    case 'start': {
      // What it has to apply again begins behind its snapshot.
      const { snapshotIndex } = seen.log;
      return { ...seen, calls: {}, handles: {}, ...upTo(snapshotIndex) };
    }
    case 'store': {
      const stored = decode(act.state) ?? `${act.state.length} bytes`;
      const votedFor = voteIn(stored);
      const snapshotBytes = act.snapshot?.length ?? seen.snapshotBytes;
      return { ...seen, stored, votedFor, snapshotBytes };
    }
    case 'apply': {
      const { snapshotValid, snapshotIndex, commandIndex } = act.message;
      const index = snapshotValid ? snapshotIndex : commandIndex;
      return index === undefined ? seen : { ...seen, ...upTo(index) };
    }
    case 'install':
    case 'capture':
      return { ...seen, log: { ...seen.log, snapshotIndex: act.index } };
    case 'call':
      return { ...seen, calls: withCall(seen.calls, act, `to n${act.to}`) };
    case 'resume':
      return { ...seen, calls: withoutCall(seen.calls, act) };
    case 'handle':
      return { ...seen, handles: withCall(seen.handles, act, `from n${act.from}`) };
    case 'return':
      return { ...seen, handles: withoutCall(seen.handles, act) };
    default:
      return seen;
  }
}

function upTo(index: number): Pick<Seen, 'commitIndex' | 'lastApplied'> {
  return { commitIndex: index, lastApplied: index };
}

/** The paper's name for it; the lab counts servers from 0. */
function voteIn(stored: unknown): PeerId {
  const vote = fieldIn(stored, 'votedFor');
  return Number.isInteger(vote) && Number(vote) >= 0 ? Number(vote) + 1 : NONE;
}

function withCall(calls: Calls, { call, method }: Call, whom: string): Calls {
  return { ...calls, [`#${call}`]: `${method} ${whom}` };
}

function withoutCall(calls: Calls, { call }: Call): Calls {
  const { [`#${call}`]: _, ...others } = calls;
  return others;
}
