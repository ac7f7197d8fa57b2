/** The Raft in raft.c, as a peer: `raft-sim fuzz --peer examples/wasm/peer.ts`. */
import { wasmPeer, type WasmOptions } from 'raft-sim/host';

/** The names of the leading numbers of each message, for reports. */
const fields: WasmOptions['fields'] = {
  RequestVote: ['term', 'last', 'lastTerm'],
  RequestVoteReply: ['term', 'granted'],
  AppendEntries: ['term', 'commit', 'prev', 'prevTerm', 'entries'],
  Heartbeat: ['term', 'commit', 'prev', 'prevTerm'],
  AppendEntriesReply: ['term', 'accepted', 'index'],
};

export default await wasmPeer({ module: new URL('./raft.wasm', import.meta.url), fields });

/** The same Raft with a planted bug. */
export const votesTwice = await wasmPeer({
  module: new URL('./votes-twice.wasm', import.meta.url),
  fields,
});
