/** A lab peer that never holds an election. Fixtures record a digest of this file: do not edit it. */
const make = () => ({
  getState: () => ({ term: 0, isLeader: false }),
  start: () => ({ index: -1, term: -1, isLeader: false }),
  condInstallSnapshot: () => true,
  snapshot() {},
  kill() {},
});
export default make;
