/**
 * Shows the replicas clients that have one request open at a time (dissertation §6.3).
 *
 * Walks, recoveries and scripts send many commands of one client at once, and abandon some. So a client's
 * requests are numbered in the order of the log, as if it had sent each one after the answer to the one
 * before. A copy that the log holds behind the client's next request is a late retry, which nobody awaits.
 */
import { ownerOf } from './clients.ts';

export class RequestNumbers {
  private sequences = new Map<number, number>();
  /** For each client and each of its requests, this holds the index that the request follows in the log. */
  private follows: number[][] = [];
  private appliedIndex = 0;

  /** Returns the number of a client's command, from 1. The first calls must come in the order of the log. */
  numberOf(command: number): number {
    let sequence = this.sequences.get(command);
    if (sequence === undefined) {
      sequence = (this.follows[ownerOf(command)] ??= []).push(this.appliedIndex);
      this.sequences.set(command, sequence);
    }
    return sequence;
  }

  /** Notes that a server has applied `command`. A lazy replica has not asked for its number yet. */
  applied(index: number, command: unknown): void {
    if (ownerOf(command) >= 0) this.numberOf(command as number);
    this.appliedIndex = Math.max(this.appliedIndex, index);
  }

  /** Whether the client of `command` still waits for the answer that a replica gives at `index`. */
  isAwaited(command: number, index: number): boolean {
    const sequence = this.sequences.get(command) ?? Infinity;
    return index <= (this.follows[ownerOf(command)]?.[sequence] ?? Infinity);
  }

  clone(): RequestNumbers {
    const copy = new RequestNumbers();
    copy.sequences = new Map(this.sequences);
    copy.follows = this.follows.map((indices) => indices.slice());
    copy.appliedIndex = this.appliedIndex;
    return copy;
  }
}
