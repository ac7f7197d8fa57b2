/**
 * Checks the votes that RPCs reveal. A candidate that requests votes has voted for itself, and a
 * reply with `voteGranted` is a vote in the request's term. Each vote is compared with earlier
 * ones, and with the persisted state if that can be decoded. The lab's writes are instantaneous, so
 * a revealed vote must already be persisted.
 */
import type { PeerId } from '../../contract/peer.ts';
import { effectOrdering, restartTruth } from '../../sim/check/invariants/durability.ts';
import { voteOnce } from '../../sim/check/invariants/election.ts';
import type { Ledger } from '../../sim/check/ledger.ts';
import type { LabEvent } from '../acts/act.ts';
import {
  ownField,
  integerField,
  parseVoteRequest,
  Evaluations,
  type VoteRequest,
  type MonitorViolation,
  type Monitor,
} from './monitor.ts';

interface Vote extends VoteRequest {
  readonly server: PeerId;
  /** The candidate. */
  readonly vote: PeerId;
  /** The recipient of the message that reveals the vote. */
  readonly to: PeerId;
  readonly message: string;
}

/** Decodes Raft state to an object with `currentTerm` (or `term`) and `votedFor`. */
export type DecodeState = (state: Uint8Array) => unknown;

export class VoteMonitor implements Monitor {
  readonly evaluations = new Evaluations();
  private readonly ledger: Ledger;
  private readonly decode: DecodeState;
  /** The highest term that each server had revealed before its latest start. */
  private readonly termAtStart = new Map<PeerId, number>();
  private readonly stored = new Map<PeerId, Uint8Array>();

  private readonly currentTerm: (server: PeerId) => number | null;
  /** The calls that have the fields of a vote request but may be pre-votes, by number. */
  private readonly unconfirmed = new Set<number>();

  private readonly skipsHarmless: boolean;

  /**
   * `currentTerm` asks a server for its term; null if it cannot be asked. `skipsHarmless` ignores the
   * votes that cannot elect a second leader: a candidate's own before it has won, and one for the
   * server that already leads the term.
   */
  constructor(
    ledger: Ledger,
    decode: DecodeState,
    currentTerm: (server: PeerId) => number | null,
    skipsHarmless = false,
  ) {
    this.skipsHarmless = skipsHarmless;
    this.currentTerm = currentTerm;
    this.ledger = ledger;
    this.decode = decode;
  }

  onEvent(event: LabEvent): MonitorViolation | null {
    const { server } = event;
    if (event.kind === 'start') this.termAtStart.set(server, this.ledger.revealed[server]!.term);
    else if (event.kind === 'store') this.stored.set(server, event.state);
    else if (event.kind === 'call') {
      const request = parseVoteRequest(event.args, event.method);
      if (request === null) return null;
      // A request for a term that the caller has not entered is a pre-vote, whatever its name.
      if (request.term > (this.currentTerm(server) ?? -1)) {
        this.unconfirmed.add(event.call);
        return null;
      }
      return this.checkVote({
        ...request,
        server,
        vote: server,
        to: event.to,
        message: event.method,
      });
    } else if (event.kind === 'return' && ownField(event.reply, 'voteGranted') === true) {
      const request = parseVoteRequest(event.args, event.method);
      if (request === null || this.unconfirmed.has(event.call)) return null;
      const message = `the reply to ${event.method}`;
      return this.checkVote({ ...request, server, vote: event.from, to: event.from, message });
    }
    return null;
  }

  private checkVote(given: Vote): MonitorViolation | null {
    const { server, term, vote } = given;
    if (this.skipsHarmless && (vote === server || this.ledger.leaders.get(term) === vote))
      return null;
    const revealed = this.ledger.revealed[server]!;
    const first = revealed.votes.get(term);
    const revealedTerm = this.termAtStart.get(server) ?? 0;
    revealed.recordVote(term, vote);
    revealed.term = Math.max(revealed.term, term);
    this.evaluations.add(voteOnce).add(restartTruth);
    if (first !== undefined && first !== vote) {
      const facts = { server, term, vote, first };
      return { property: voteOnce, server, finding: { code: 'second-vote', facts } };
    }
    if (term < revealedTerm) {
      const facts = { server, term, revealedTerm };
      return { property: restartTruth, server, finding: { code: 'forgot-term', facts } };
    }
    return this.compareStored(given);
  }

  private compareStored({ candidateId, vote, ...sent }: Vote): MonitorViolation | null {
    const { server, term } = sent;
    const state = this.stored.get(server);
    const held = state === undefined ? undefined : this.decode(state);
    const storedTerm = integerField(held, 'currentTerm') ?? integerField(held, 'term');
    const votedFor = ownField(held, 'votedFor');
    // A vote in another form, such as a name, cannot be compared with `candidateId`.
    if (storedTerm === null || (votedFor !== null && typeof votedFor !== 'number')) return null;
    this.evaluations.add(effectOrdering);
    if (storedTerm < term) {
      const facts = { ...sent, storedTerm };
      return { property: effectOrdering, server, finding: { code: 'unsaved-term', facts } };
    }
    // A handler that waited may answer for an earlier term.
    if (storedTerm > term || votedFor === candidateId) return null;
    const isServer = typeof votedFor === 'number' && votedFor >= 0;
    const facts = { ...sent, vote, storedVote: isServer ? votedFor + 1 : null };
    return { property: effectOrdering, server, finding: { code: 'unsaved-vote', facts } };
  }
}
