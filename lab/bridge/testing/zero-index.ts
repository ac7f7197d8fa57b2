/** A lab solution whose `Start` always returns index 0. */
import type { MakeRaft } from '../../api/api.ts';
import { makeFigure2Raft } from '../../examples/figure-2-raft.ts';

const zeroIndex: MakeRaft = (...args) => {
  const raft = makeFigure2Raft(...args);
  const start = raft.start.bind(raft);
  raft.start = (command) => ({ ...start(command), index: 0 });
  return raft;
};

export default zeroIndex;
