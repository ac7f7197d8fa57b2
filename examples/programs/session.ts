/**
 * Opens a failing run in the debugger, and writes it as the explorer's page.
 *
 * The peer and a result's `schedule` determine the run, unless the peer mutates its state. Only the runs
 * that freeze the states report a mutation, and the others may show another violation or none. So repair
 * a mutation first.
 */
import { createRaftPeer, run } from 'raft-sim';
import { Session } from 'raft-sim/debugger';
import { runPage } from 'raft-sim/explorer';

const peer = createRaftPeer({ mayVoteFor: () => true });
const { schedule, hash } = run(peer, { seed: 5 });
const session = new Session(peer, schedule);
session.toViolation();
console.log(session.recording.violation?.property, session.recording.result.hash === hash);
console.log((await runPage(session.recording)).slice(0, 15));

// Output:
// Vote Once true
// <!doctype html>
