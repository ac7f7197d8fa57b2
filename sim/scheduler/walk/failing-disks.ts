/** Adds the faults of the disk of a hosted class to any walk, with the restarts that reveal their harm. */
import type { DiskFault } from '../../../contract/disk-faults.ts';
import type { PeerId, PeerMessage } from '../../../contract/peer.ts';
import { drawDiskFault } from '../../schedule/disk-faults.ts';
import type { SimEvent } from '../../node/events.ts';
import { mayFailDisk } from '../../world/failing-disk.ts';
import { toInterventionEvent } from '../named-events.ts';
import type { Dice } from './dice.ts';
import type { Moves } from './moves.ts';

/** The mean number of choices for which a server runs on after a failed call. */
const SURVIVAL = 40;

export class FailingDisks {
  private readonly limit: number;
  private readonly dice: Dice;
  /** What is to happen next, in order. */
  private plan: (readonly [PeerId, DiskFault | 'crash' | 'restart'])[] = [];

  /** `limit` is the probability of a fault per choice, as a `threshold` from random/choose.ts. */
  constructor(limit: number, dice: Dice) {
    this.limit = limit;
    this.dice = dice;
  }

  /** Returns null to leave the choice to the walker. */
  next<S, M extends PeerMessage>(moves: Moves<S, M>): SimEvent | null {
    if (this.plan.length === 0) this.extendPlan(moves);
    while (this.plan.length > 0) {
      const [node, action] = this.plan.shift()!;
      if (typeof action === 'string') {
        const event = moves[action](node);
        if (event !== null) return event;
      } else if (mayFailDisk(moves.world, node, action)) {
        moves.made++;
        return toInterventionEvent({ kind: 'fail-disk', node, fault: action }, moves.tick());
      }
    }
    return null;
  }

  private extendPlan<S, M extends PeerMessage>({ world, size }: Moves<S, M>): void {
    const { dice, plan } = this;
    for (const { id, up, disk } of world.nodes) {
      if (disk.hasFailed && (!up || dice.below(SURVIVAL) === 0))
        plan.push([id, 'crash'], [id, 'restart']);
    }
    if (!dice.happens(this.limit)) return;
    const id = 1 + dice.below(size);
    const { fault, isAtStart } = drawDiskFault(dice, world.peer.adapterTraits!);
    if (isAtStart && world.nodes[id]!.up) plan.push([id, 'crash'], [id, fault], [id, 'restart']);
    else plan.push([id, fault]);
  }

  clone(): FailingDisks {
    const copy = new FailingDisks(this.limit, this.dice.clone());
    copy.plan = this.plan.slice();
    return copy;
  }
}
