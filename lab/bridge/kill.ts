/**
 * What the course's tester does to a server that it crashes. It disconnects the server, takes away its persister,
 * and calls `Kill`, so nothing that follows can affect the cluster. But the old goroutines run on, and their
 * panic ends the test. The tester also waits for `Kill`, and its churn tests wait for each call of `Start`.
 */
import type { Us } from '../../contract/index.ts';
import { draw } from '../../sim/random/choose.ts';
import { Deadlock } from '../api/deadlock.ts';
import type { Guest, GuestInput } from '../api/guest.ts';

/** See `AdapterTraits.crashTimer`. */
export const KILL_TIMER = 'kill';

/** The churn tests have three clients. Each may have picked the server just before its crash. */
const LATE_STARTS = [1, 2, 3].map((command): GuestInput => ({
  kind: 'start',
  command,
  isAlone: false,
}));

/** labrpc notices this often that a server is disconnected, and then fails its calls. */
const POLL_US: Us = 100_000;
/** The old goroutines are watched for at least this long, which covers an election timeout. */
const AFTERLIFE_US: Us = 1_000_000;
/** A call that has not returned after this time never does. */
const PATIENCE_US: Us = 30_000_000;

export interface Victim {
  readonly guest: Guest;
  readonly nowUs: Us;
  /** Decides the order of its goroutines. */
  readonly seed: number;
  /** The ids of its open calls to other servers. */
  readonly calls: readonly number[];
  /** The number of calls of `Start` that have not returned, or null if `Start` is unwritten. */
  readonly starts: number | null;
}

/** Throws what the solution throws, and Deadlock if `Kill` or `Start` does not return. */
export function kill({ guest, nowUs, seed, ...open }: Victim): void {
  let inputs: GuestInput[] = [{ kind: 'kill' }, ...(open.starts === null ? [] : LATE_STARTS)];
  let starts = open.starts === null ? 0 : open.starts + LATE_STARTS.length;
  let isInKill = true;
  let steps = 0;
  const calls = [...open.calls];
  for (let sinceUs = 0; ; sinceUs += POLL_US) {
    for (const input of inputs) {
      for (const output of guest.run(input, nowUs + sinceUs, draw(seed | 0, steps++))) {
        if (output.kind === 'call') calls.push(output.id);
        else if (output.kind === 'started') starts--;
        else if (output.kind === 'killed') isInKill = false;
      }
    }
    const isAtRest = guest.nextUs === Infinity && calls.length === 0;
    const isWaiting = isInKill || starts > 0;
    if (isAtRest || sinceUs >= (isWaiting ? PATIENCE_US : AFTERLIFE_US)) {
      if (isWaiting) throw new Deadlock(isInKill ? 'Kill' : 'after Kill, Start', guest);
      return;
    }
    const failures = calls.splice(0).map((id): GuestInput => ({ kind: 'reply', id, body: null }));
    inputs = [{ kind: 'advance' }, ...failures];
  }
}
