/** A stub for the framework that the package's layer above Raft imports. */
export const Controller = Object;
