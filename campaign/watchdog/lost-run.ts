/** A run that never came back, or used up the memory: its worker had to be ended, and nothing is known of it. */
import { NONE } from '../../contract/peer.ts';
import { RaftSimError } from '../../lib/errors.ts';
import type { Whereabouts } from './whereabouts.ts';

/** What whoever has more patience can do. */
export const PATIENCE_HINT = '--patience 5m waits longer, --patience 0s for ever.';

/** How a worker was lost. */
export interface Loss {
  /** How long it was stuck in one step; null: it used up the memory. */
  readonly stuckMs: number | null;
  /** null: it did not say. */
  readonly where: Whereabouts | null;
}

/** E_WORKER_LIMIT, for whoever cannot go on without the run. */
export class WorkerLost extends RaftSimError {
  /** The place of the run in its job; -1: none was under way. */
  readonly run: number;
  readonly loss: Loss;

  constructor(source: string, run: number, loss: Loss) {
    super('E_WORKER_LIMIT', {
      source,
      found: lossWords(loss),
      expected: 'steps that end',
      hint: PATIENCE_HINT,
    });
    this.run = run;
    this.loss = loss;
  }
}

/** `n3 still busy with 'timer' after 30 s, at /home/me/raft.ts:12:7`. */
export function lossWords({ stuckMs, where }: Loss): string {
  const [who, input] =
    where === null || where.server === NONE
      ? ['the code under test', '']
      : [`n${where.server}`, ` with '${where.input}'`];
  const did =
    stuckMs === null
      ? `out of memory${input}`
      : `still busy${input} after ${Math.round(stuckMs / 100) / 10} s`;
  const place = where === null || where.place === '' ? '' : `, at ${where.place}`;
  return `${who} ${did}${place}`;
}
