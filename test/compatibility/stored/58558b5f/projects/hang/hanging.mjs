import { raft } from 'raft-sim';

export default {
  ...raft,
  name: 'hanging',
  step(config, state, input) {
    while (input.type === 'propose');
    return raft.step(config, state, input);
  },
};
