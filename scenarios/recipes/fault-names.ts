/** Computes the faults that a large campaign of a scenario must have applied. */
import { FAULT_NAMES, type FaultName } from '../../sim/coverage/tally.ts';
import type { SwarmOptions } from '../../sim/faults/swarm.ts';
import { ADVERSARIES } from '../../sim/schedule/config.ts';

/** Faults that need a peer with membership changes or leadership transfer. */
export const OPERATIONS: readonly FaultName[] = [
  'transfer',
  'reconfigure',
  'isolate-mid-change',
  'crash-mid-change',
];

const ADVERSARY_NAMES = FAULT_NAMES.filter(
  (name) => Object.hasOwn(ADVERSARIES, name) && !OPERATIONS.includes(name),
);

/** Returns the faults that `options` enable, including those of single messages and writes. */
export function faultNames(options: SwarmOptions): readonly FaultName[] {
  const names: FaultName[] = [...options.faults];
  if (options.faults.includes('crash')) names.push('lost-for-good');
  if (options.faults.includes('partition')) names.push('message-cut');
  if (options.faults.includes('clog')) names.push('message-clogged');
  if (options.lossyNetwork) names.push('message-lost', 'message-duplicated', 'message-straggling');
  if (options.lossyDisk) names.push('write-lost');
  // Without an adversary that waits for a write, torn writes are too rare to require.
  if (options.lossyDisk && options.adversaries) names.push('write-torn');
  if (options.adversaries) names.push(...ADVERSARY_NAMES);
  return names;
}
