/**
 * A minimal lease protocol, small enough for exhaustive search. n1 lends a resource to one server
 * at a time, with increasing loan numbers. The holder uses the resource at a client's request until
 * its lease expires.
 */
import {
  NONE,
  type Effect,
  type Peer,
  type PeerId,
  type PeerView,
  type StepResult,
} from '../../contract/index.ts';
import { invariant, type Invariant } from '../../sim/check/invariant.ts';
import { breach } from '../../sim/check/finding.ts';

interface Message {
  readonly type: 'Ask' | 'Lent';
  readonly loan: number;
}

interface LendingState {
  /** On the lender: the number of loans so far, and whether one is outstanding. */
  readonly loans: number;
  readonly isOut: boolean;
  /** On a borrower: whether the requested lease is unexpired, and the loan granted (0 if none). */
  readonly runs: boolean;
  readonly loan: number;
  /** The last loan that it used. */
  readonly used: number;
}

const LENDER: PeerId = 1;
const LOAN_US = 100_000;
const LOG = {
  snapshotIndex: 0,
  snapshotTerm: 0,
  lastIndex: 0,
  lastTerm: 0,
  entryAt: () => undefined,
};

function set(timer: string, us: number): Effect<never> {
  return { type: 'setTimer', timer, minUs: us, maxUs: us };
}

function answer(
  state: LendingState,
  from: PeerId,
  { type, loan }: Message,
): StepResult<LendingState, Message> {
  if (type === 'Lent') return { state: state.runs ? { ...state, loan } : state, effects: [] };
  if (state.isOut) return { state, effects: [] };
  const loans = state.loans + 1;
  const message: Message = { type: 'Lent', loan: loans };
  return {
    state: { ...state, loans, isOut: true },
    effects: [set('return', LOAN_US), { type: 'send', to: from, message, requires: 0 }],
  };
}

export const lending: Peer<LendingState, Message> = {
  name: 'lending',
  init: ({ id }) => ({
    state: { loans: 0, isOut: false, runs: false, loan: 0, used: 0 },
    effects: id === LENDER ? [] : [set('ask', 1_000)],
  }),
  step({ clockDriftPpm }, state, input) {
    if (input.type === 'message') return answer(state, input.from, input.message);
    if (input.type === 'propose') {
      const dropped = { type: 'requestDropped', id: input.id, leader: NONE } as const;
      return { state: { ...state, used: Math.max(state.used, state.loan) }, effects: [dropped] };
    }
    if (input.type !== 'timer') return { state, effects: [] };
    if (input.timer === 'return') return { state: { ...state, isOut: false }, effects: [] };
    if (input.timer === 'lease') return { state: { ...state, runs: false, loan: 0 }, effects: [] };
    const us = Math.floor((LOAN_US * (1_000_000 - clockDriftPpm)) / (1_000_000 + clockDriftPpm));
    const message: Message = { type: 'Ask', loan: 0 };
    return {
      state: { ...state, runs: true },
      // The lease starts at the request, regardless of when it is granted.
      effects: [set('lease', us), { type: 'send', to: LENDER, message, requires: 0 }],
    };
  },
  view: ({ used }): PeerView => ({
    role: 'follower',
    term: used,
    votedFor: NONE,
    leader: NONE,
    commitIndex: 0,
    lastApplied: 0,
    log: LOG,
    progress: null,
  }),
};

/** Loans are used in increasing order. */
export const usedInTurn: Invariant = invariant({
  name: 'Used In Turn',
  kind: 'end-to-end',
  statement: 'Nobody uses an old loan when a newer one has been used.',
  source: 'Gray and Cheriton, SOSP 1989',
  trustsClocks: true,
  breaches: {
    late: breach<{ server: PeerId; loan: number }>({
      words: ({ server, loan }) => `n${server} uses loan ${loan} after a newer one was used.`,
    }),
  },
  onStep: ({ nodes }, { id }, before, { term: loan }) => {
    const isLate = before.term !== loan && nodes.some(({ view }) => view.term > loan);
    return isLate ? { code: 'late', facts: { server: id, loan } } : null;
  },
});
