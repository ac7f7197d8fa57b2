/** Skiff's store interface, on the simulator's disk. */

/** The state of a cluster that has been set up: its first leader, in term 1, has added the others. */
function setUp({ id, peers }) {
  const others = peers.filter((peer) => peer !== id).map((peer) => ({ id: String(peer) }));
  const entries = peers.slice(1).map((peer) => ({
    term: 1,
    command: ['add peer', String(peer), null],
    topologyChange: true,
  }));
  const meta = { lastIncludedIndex: 0, lastIncludedTerm: 0 };
  return { currentTerm: 1, votedFor: null, log: { meta, entries }, peers: others };
}

export function persistenceOn(runtime) {
  const { disk, store, apply, peers } = runtime;
  // The service's first entry comes after those of the set-up.
  const first = peers.length;
  let next = first;
  for (; disk[next] !== undefined; next++) apply(next - first + 1, disk[next]);
  return {
    loadMeta: (_id, done) => setImmediate(done, null, disk.meta ?? setUp(runtime)),
    lastAppliedCommitIndex: (_id, done) => setImmediate(done, null, next - 1),
    saveMeta(_id, state, done) {
      void store('meta', JSON.parse(JSON.stringify(state))).then(() => done());
    },
    applyCommand(_id, index, command, done) {
      if (index < next) return void done();
      next = index + 1;
      apply(index - first + 1, command);
      void store(String(index), command).then(() => done());
    },
  };
}
