/**
 * Planted bug: a leader keeps its lease until it notices that it has lost its majority.
 *
 * Seen in the wild: tikv/tikv#964, sofastack/sofa-jraft#34. It may take two election timeouts to notice, and the others elect a
 * successor after one.
 */
import { modernRaft } from '../../../raft/index.ts';
import { hearing } from '../planting/planting.ts';
import { leasing } from './leasing.ts';

export const leaseUntilStepDown = hearing(leasing(modernRaft), (input, { lease }) =>
  input.type === 'timer' && input.timer === lease.held ? null : input,
);
