import { hashicorpPeer, ownStore } from 'raft-sim/host';

/** The store in kvstore/, with its own state machine and client API. Point this at your application. */
export default hashicorpPeer({
  name: 'store',
  application: new URL('kvstore/_raftsim.go', import.meta.url),
  // Without deletions, a Restore that keeps old keys looks right.
  service: ownStore({ writes: ['write', 'delete'] }),
  // Remove this check if a voter has no timer by design, like a witness or a quiescent follower.
  rules: ['Voter Keeps Timer'],
});
