/** Which faults many runs of a scenario must have applied. */
import { FAULT_NAMES, type FaultName } from '../../sim/coverage/tally.ts';
import type { SwarmOptions } from '../../sim/faults/swarm.ts';
import { ADVERSARIES } from '../../sim/schedule/adversary.ts';

/** What strikes only a cluster that operators can change. */
export const OPERATIONS: readonly FaultName[] = [
  'transfer',
  'reconfigure',
  'isolate-mid-change',
  'crash-mid-change',
];

const ADVERSARY_NAMES = FAULT_NAMES.filter(
  (name) => Object.hasOwn(ADVERSARIES, name) && !OPERATIONS.includes(name),
);

/** Those that follow from `options`, for single messages and writes as well. */
export function faultNames(options: SwarmOptions): readonly FaultName[] {
  const names: FaultName[] = [...options.faults];
  if (options.faults.includes('crash')) names.push('lost-for-good');
  if (options.faults.includes('partition')) names.push('message-cut');
  if (options.faults.includes('clog')) names.push('message-clogged');
  if (options.lossyNetwork) names.push('message-lost', 'message-duplicated', 'message-straggling');
  if (options.lossyDisk) names.push('write-lost');
  // Without an adversary that waits for a write, crashes tear one too seldom to count on.
  if (options.lossyDisk && options.adversaries) names.push('write-torn');
  if (options.adversaries) names.push(...ADVERSARY_NAMES);
  return names;
}
