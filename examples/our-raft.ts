/** The Raft of raft-sim as a module, to compare another one with: `raft-sim diff FILE --against our-raft.ts`. */
export { raft as default } from 'raft-sim/raft';
