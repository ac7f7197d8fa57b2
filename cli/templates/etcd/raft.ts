import { etcdPeer } from 'raft-sim/host';

/**
 * etcd/raft in the version that the enclosing Go module requires; a `replace` directive selects a
 * fork. Outside a module, it comes from GOPATH or from Debian's golang-etcd-server-dev.
 */
export const raft = etcdPeer({
  directory: new URL('.', import.meta.url),
  // This avoids a known bug, which would end many runs early. Fix the features that your
  // application fixes, and then run `npm run baseline`.
  features: { holdVoteRequests: true },
  // Remove this check if a voter has no timer by design, like a witness or a quiescent follower.
  rules: ['Voter Keeps Timer'],
});
