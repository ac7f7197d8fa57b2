// A single Gaggle server that receives only the messages that a script gives it.
import ChannelInterface from 'gaggle/channels/channel-interface.js';
import Gaggle from 'gaggle/lib/gaggle.js';

export function server() {
  const channel = new ChannelInterface({ id: 's' });
  Object.assign(channel, { _connect: () => channel._connected(), _send() {}, _broadcast() {} });
  const raft = new Gaggle({ id: 's', clusterSize: 3, channel });
  let sequence = 0;
  return {
    /** The leader of `term` sends its whole log. An entry is named after its term: x1. */
    append(term, names, leaderCommit = -1) {
      const entries = names.map((data, index) => ({ index, term: Number(data.slice(1)), data }));
      const place = { prevLogIndex: -1, prevLogTerm: -1, entries, leaderCommit };
      const data = { type: 'APPEND_ENTRIES', term, ...place };
      channel._recieved('leader', { sequence: sequence++, data });
    },
    log: () => Array.from(raft.getLog(), ({ data }) => data).join(' '),
    committed: () => raft.getCommitIndex() + 1,
  };
}
