/** Also persists the term and the vote, which Liferaft does not ask for, to expose other defects. */
import boot from './glue.js';

/** @type {import('raft-sim/host').Boot} */
export default function bootWithTerm({ disk: { state, ...disk }, send, store, ...runtime }) {
  const guest = boot({ ...runtime, store, disk, send: sendWhenKept });
  const { raft } = guest;
  if (state) {
    raft.term = state.term;
    raft.votes.for = state.vote;
  }
  let kept = '';
  /** A message leaves when all that was stored before is durable. */
  function sendWhenKept(to, message) {
    const now = { term: raft.term, vote: raft.votes.for };
    if (JSON.stringify(now) !== kept) void store('state', now);
    kept = JSON.stringify(now);
    send(to, message);
  }
  return guest;
}
