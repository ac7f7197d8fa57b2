import { raft } from 'raft-sim/raft';

export default {
  ...raft,
  name: 'unreadable',
  init(config, disk) {
    // A text has no stack, so the trace holds no path.
    if (disk.entries.length > 0) throw 'process.exit was called; to end this server, throw an error';
    return raft.init(config, disk);
  },
};
