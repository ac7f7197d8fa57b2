/** Gaggle's channel is the simulator's network. Gaggle has no persistence and no hook for it. */
import ChannelInterface from 'gaggle/channels/channel-interface.js';
import Gaggle from 'gaggle/lib/gaggle.js';

/** @type {import('raft-sim/host').Boot} */
export default function boot({ id, peers, send, apply }) {
  const channel = new ChannelInterface({ id: String(id) });
  channel._connect = () => channel._connected();
  channel._broadcast = (packet) => peers.forEach((peer) => channel._send(peer, packet));
  channel._send = (to, { data, sequence }) => {
    if (Number(to) === id) setImmediate(() => channel._recieved(String(id), { data, sequence }));
    else send(Number(to), { ...data, sequence });
  };
  const raft = new Gaggle({ id: String(id), clusterSize: peers.length, channel });
  raft.on('committed', (entry, index) => apply(index + 1, entry.data));
  return {
    receive: (from, { sequence, ...data }) => channel._recieved(String(from), { data, sequence }),
    propose: (command) => raft.isLeader() && void raft.append(command),
    show: () => ({
      role: raft._state.toLowerCase(),
      term: raft._currentTerm,
      leader: Number(raft.isLeader() ? id : raft._leader),
      votedFor: Number(raft._votedFor),
    }),
  };
}
