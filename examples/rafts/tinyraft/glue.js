/** TinyRaft only elects leaders. Its user must persist the term. */
import TinyRaft from 'tinyraft';

/** @type {import('raft-sim/host').Boot} */
export default function boot({ id, peers, disk, send, store }) {
  const raft = new TinyRaft({
    nodes: peers,
    nodeId: id,
    initialTerm: disk.term,
    electionTimeout: 300,
    heartbeatTimeout: 50,
    send,
  });
  raft.on('change', ({ term }) => void store('term', term));
  raft.start();
  return {
    receive: (from, message) => raft.onReceive(from, message),
    propose: () => false,
    show: () => ({ role: raft.state, term: raft.term, leader: raft.leader ?? undefined }),
  };
}
