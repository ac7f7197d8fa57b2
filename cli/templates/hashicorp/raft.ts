import { hashicorpPeer } from 'raft-sim/host';

/**
 * hashicorp/raft in the version that the enclosing Go module requires; a `replace` directive selects
 * a fork. Outside a module, it comes from GOPATH or from Debian's golang-github-hashicorp-raft-dev.
 */
export const raft = hashicorpPeer({
  directory: new URL('.', import.meta.url),
  // These avoid known bugs, which would end many runs early. With barrierReads, VerifyLeader is not
  // tested. Fix the features that your application fixes, and then run `npm run baseline`.
  features: { barrierReads: true, monotonicLogs: false, restoreCommittedLogs: false },
  // Remove this check if a voter has no timer by design, like a witness or a quiescent follower.
  rules: ['Voter Keeps Timer'],
});
