/** The built-in Raft as a module, for `raft-sim diff FILE --against our-raft.ts`. */
export { raft as default } from 'raft-sim/raft';
