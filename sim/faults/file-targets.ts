/** Chooses the steps after which `crash-mid-write` most often crashes a class with files. */
import type { Ledger } from '../check/ledger.ts';
import type { Step } from '../node/step.ts';

/** The weight of a call that destroys something while the server repairs its log. */
const REPAIRING = 400;
/** The weight of a message that may rest on what a killed process has left unsynced. */
const EXPOSED = 1_000;

export class FileTargets {
  /** By server: the latest incarnation whose messages are no longer targets. */
  private spared: number[] = [];
  /** By server: whether its disk has been busy ever since its log needed a repair. */
  private isRepairing: boolean[] = [];

  /** Returns the factor for the probability of a crash after `step`. Call it for every step. */
  weigh(step: Step, ledger: Ledger): number {
    const { id, durable, incarnation = 1 } = step.node;
    const isIdle = durable.pendingWrites === 0;
    const isRepairing = this.isRepairing[id] === true || needsRepair(step, ledger);
    this.isRepairing[id] = isRepairing && !isIdle;
    const mayInherit = incarnation > (this.spared[id] ?? 1);
    if (mayInherit && isIdle && step.effects.some(({ type }) => type === 'send')) {
      const isAtRisk = durable.losesPower === true && durable.files?.isAtRisk() === true;
      // The next incarnation is spared, or a file that is never synced would keep the server down.
      this.spared[id] = incarnation + Number(isAtRisk);
      if (isAtRisk) return EXPOSED;
    }
    // Each kind of system call gets an equal share of the crashes, so a rare compaction gets many.
    let weight = Math.min(1, step.parts);
    for (const each of step.effects) {
      if (each.type !== 'saveBlob' || each.file === undefined) continue;
      const { rarity, destroys } = each.file;
      weight = Math.max(weight, rarity, isRepairing && destroys ? REPAIRING : 1);
    }
    return weight;
  }

  clone(): FileTargets {
    const copy = new FileTargets();
    copy.spared = this.spared.slice();
    copy.isRepairing = this.isRepairing.slice();
    return copy;
  }
}

/**
 * Reports whether a follower has entries that conflict with committed ones, has just dropped entries,
 * or installs a snapshot. A class may change its memory before or after its files.
 */
function needsRepair({ node, after, write, installed }: Step, ledger: Ledger): boolean {
  if (after.role !== 'follower') return false;
  if (installed || (write !== null && write.after < write.lastIndex)) return true;
  const index = Math.min(node.memory.lastIndex, ledger.committedIndex);
  const committed = ledger.committedAt(index);
  const held = node.memory.entryAt(index);
  return committed != null && held !== undefined && held.term !== committed.term;
}
