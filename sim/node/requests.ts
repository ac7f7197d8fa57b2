/**
 * What a server has been asked for and has yet to answer. A client that had no answer asks again under the same name. A
 * server may answer each time it was asked, or once for all of them.
 */
import type { Command, RequestId } from '../../contract/peer.ts';

export interface OpenRequest {
  readonly id: RequestId;
  /** How many steps the server had taken when it was asked. Infinity: it has answered this name since, and owes nothing more. */
  readonly sinceStep: number;
  readonly asks: 'entry' | 'state';
  /** What a client has proposed. */
  readonly command?: Command;
}

/** A client waits for the state of a server's service. */
export interface Read {
  readonly id: RequestId;
  /** When it began, at whichever server, clients had seen the effect of everything up to this index. */
  readonly shown: number;
  /** The service must have applied everything up to this index; Infinity: the peer has yet to say. */
  readonly from: number;
  /**
   * The oldest term in which a lease that could have allowed the read was running while the read
   * waited for the peer; Infinity if there was none. Tracked only if clocks leave their bounds.
   */
  readonly leaseTerm?: number;
}

/** An entry that a server accepted from a client, and whose application is the answer. */
export interface Accepted {
  readonly index: number;
  readonly term: number;
  /** What the client proposed. A faulty server may have something else at that place. */
  readonly command: Command;
}

/** What is open after an answer to `answered`. If it may have been for another, none is closed. */
export function afterAnswer(
  open: readonly OpenRequest[],
  answered: OpenRequest,
  isAmbiguous = false,
): OpenRequest[] {
  const { id } = answered;
  const rest = isAmbiguous ? open : open.toSpliced(open.lastIndexOf(answered), 1);
  return rest.map((request) => (request.id === id ? { ...request, sinceStep: Infinity } : request));
}
