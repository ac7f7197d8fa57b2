/** What operators do in a walk with a plan: they change the cluster and move the leadership, and see it half done. */
import type { PeerMessage } from '../../../contract/peer.ts';
import { bounced, type Director } from './director.ts';
import { reign } from './elections.ts';
import { replicate } from './replications.ts';
import type { Step } from './script.ts';

/** One in this many macros is an operation, if the peer handles any. */
export const OPERATES_ONE_IN = 3;

/** Whether the peer handles anything that an operator asks for. */
export function isOperable<S, M extends PeerMessage>({ moves }: Director<S, M>): boolean {
  const { inputs } = moves.world.peer;
  return inputs.includes('reconfigure') || inputs.includes('transfer');
}

/** An operator asks a leader, whose entries then reach some servers. It may crash, or another may take over. */
export function operate<S, M extends PeerMessage>(director: Director<S, M>): Step[] {
  const { inputs } = director.moves.world.peer;
  const leader = director.someLeader();
  if (leader === 0) return reign(director);
  const isChange = inputs.includes('reconfigure') && !director.oneIn(4);
  const asked = isChange || !inputs.includes('transfer') ? 'reconfigure' : 'transfer';
  const steps: Step[] = [{ do: 'ask', at: leader, for: asked }];
  if (!director.oneIn(4)) steps.push(...replicate(director, leader));
  if (director.oneIn(4)) steps.push(...bounced(leader));
  return director.oneIn(2) ? [...steps, ...reign(director)] : steps;
}
