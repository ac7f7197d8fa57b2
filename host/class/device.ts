/** The disk of one process of a class: it decides which calls meet a fault, and records what happens. */
import type { DiskFault, DiskIncident, FailingCalls } from '../../contract/disk-faults.ts';
import type { Effect } from '../../contract/index.ts';

export class Device {
  fault: DiskFault | null = null;
  /** Whether a call has failed or a byte is damaged. Only then may the process stop. */
  hasFailed = false;
  /** The calls of the fault's kind so far. */
  private calls = 0;
  readonly #emit: (effect: Effect<never>) => void;

  constructor(emit: (effect: Effect<never>) => void) {
    this.#emit = emit;
  }

  /** Counts a call, and returns the fault if the call must fail. A full disk fails only what `needsSpace`. */
  failure(kind: FailingCalls['kind'] | undefined, needsSpace: boolean): FailingCalls | undefined {
    const { fault } = this;
    if (fault === null || fault.kind === 'damage' || fault.kind !== kind) return undefined;
    if (fault.code === 'ENOSPC' && !needsSpace) return undefined;
    const failed = this.calls++ - fault.after;
    return failed >= 0 && failed < fault.count ? fault : undefined;
  }

  record(text: string, incident: DiskIncident): void {
    if (incident.kind !== 'surprise') this.hasFailed = true;
    this.#emit({ type: 'log', text, incident });
  }
}
