/** The stages of the recovery act on the cluster through events, so that reports and hashes have their actions. */
import type { Us } from '../../contract/peer.ts';
import { interventionEvent } from '../node/events.ts';
import { interventionNode, type Intervention } from '../world/interventions.ts';
import type { World } from '../world/world.ts';

/** Queues an intervention, `afterUs` from now. */
export function intervene({ queue, nowUs }: World, action: Intervention, afterUs: Us = 0): void {
  queue.push(interventionEvent(interventionNode(action), nowUs + afterUs, action), 0);
}
