/**
 * Tracks which servers a server has heard from since a read began, for Read Quorum.
 *
 * Reads are numbered as they begin. Each server has a vector clock over these numbers, and each message
 * carries that of its sender. News may therefore take any path, such as a forwarded read, a round of
 * heartbeats for a batch of reads, or an entry in the log, and no message needs to be understood.
 */
import type { PeerId, RequestId } from '../../contract/index.ts';
import type { Heard } from '../node/envelope.ts';
import type { InvariantContext } from './invariant.ts';
import { promisedTerm } from './promises.ts';

/** The slot of a vector clock for steps that had a lease or read a clock. No server has this id. */
const TIME = 0;

/** A served read is remembered until this many more are served, because its client may still retry. */
const SERVED_KEPT = 256;

/** The state of the cluster when any server first received a read. */
export interface ReadStart {
  /** Its position, from 1, among the reads of the run. */
  readonly number: number;
  /** By server, a term that it could no longer go back from. */
  readonly terms: readonly number[];
  /** The number of committed configurations. */
  readonly configurations: number;
}

/** A read that a server allows without a lease. */
export interface AllowedRead {
  readonly id: RequestId;
  readonly start: ReadStart;
  /** The servers with a step since `start` that has reached this one. It is one of them. */
  readonly witnesses: readonly PeerId[];
  /** The term that the server leads, or has led until this step; Infinity if there is none. */
  readonly ledTerm: number;
}

/** The starts of the recent reads of a run. */
export class ReadStarts {
  /** The number of reads that have begun. */
  count = 0;
  private starts = new Map<RequestId, ReadStart>();
  private served: RequestId[] = [];

  /** A retry keeps the start of the first attempt, whose confirmation may answer it. */
  begin({ ledger, nodes }: InvariantContext, id: RequestId): void {
    if (this.starts.has(id)) return;
    this.starts.set(id, {
      number: ++this.count,
      terms: nodes.map(({ durable }, server) =>
        durable.hasFiles === true
          ? promisedTerm(ledger, server)
          : durable.isOpaque
            ? ledger.revealed[server]!.term
            : durable.term,
      ),
      configurations: ledger.configurations.length,
    });
  }

  get(id: RequestId): ReadStart | undefined {
    return this.starts.get(id);
  }

  /** Records that a server has served read `id`. */
  end(id: RequestId): void {
    if (this.starts.has(id) && this.served.push(id) > SERVED_KEPT) {
      this.starts.delete(this.served.shift()!);
    }
  }

  clone(): ReadStarts {
    const copy = new ReadStarts();
    copy.count = this.count;
    copy.starts = new Map(this.starts);
    copy.served = this.served.slice();
    return copy;
  }
}

/**
 * Returns the vector clock of `server` after a step, when `count` reads have begun. `carried` is that of
 * the message that it handles, if any. Most steps bring no news, and get `known` back.
 */
export function heardAfterStep(
  { size }: InvariantContext,
  known: Heard | undefined,
  server: PeerId,
  count: number,
  carried: Heard | undefined,
  usesTime: boolean,
): Heard {
  const own = known ?? Array.from({ length: size + 1 }, () => 0);
  let next: number[] | null = null;
  for (let slot = 0; slot <= size; slot++) {
    const isNow = slot === server || (slot === TIME && usesTime);
    const number = isNow ? count : carried === undefined ? 0 : carried[slot]!;
    if (number > own[slot]!) (next ??= own.slice())[slot] = number;
  }
  return next ?? own;
}

/**
 * Lists the witnesses of a read for a server with the vector clock `heard`. Returns null if a lease may
 * allow the read. A process can pause at any time, so a lease that was last checked before the read
 * began allows nothing.
 */
export function witnessesOf(heard: Heard, { number }: ReadStart): readonly PeerId[] | null {
  if (heard[TIME]! >= number) return null;
  const witnesses: PeerId[] = [];
  for (let server = 1; server < heard.length; server++) {
    if (heard[server]! >= number) witnesses.push(server);
  }
  return witnesses;
}
