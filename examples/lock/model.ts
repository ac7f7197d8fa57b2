/** What the clients of the lock do, and which answers they may get. */
import { nondeterministic } from 'raft-sim';
import { LEASE_MS, type LockAnswer, type LockOperation } from './lock.ts';

interface Known {
  /** The highest token that a client has received. */
  readonly highest: number;
  /** The holder's token. It is `unknown` after a grant whose answer was lost. */
  readonly holder: number | 'unknown' | 'nobody';
  /** The lease lasts at least until then. */
  readonly untilMs: number;
}

export const model = nondeterministic<Known, LockOperation, LockAnswer, number>({
  name: 'lock',
  initial: { highest: 0, holder: 'nobody', untilMs: 0 },

  nextStates(state, operation, answer, { calledMs, answeredMs }) {
    if (operation.f === 'acquire') {
      if (answer === false) return state.holder === 'nobody' ? [] : [state];
      if (answeredMs < state.untilMs) return [];
      // The new lease began after the call, and after the end of the old one.
      const untilMs = Math.max(calledMs, state.untilMs) + LEASE_MS;
      if (answer === undefined) return [{ ...state, holder: 'unknown', untilMs }];
      const isNewToken = typeof answer === 'number' && answer > state.highest;
      return isNewToken ? [{ highest: answer, holder: answer, untilMs }] : [];
    }
    const holds = state.holder === operation.token;
    if (answer !== undefined && answer !== holds) return [];
    if (!holds || operation.f === 'validate') return [state];
    if (operation.f === 'release') return [{ ...state, holder: 'nobody', untilMs: 0 }];
    return [{ ...state, untilMs: Math.max(state.untilMs, calledMs + LEASE_MS) }];
  },
  changes: ({ f }, answer) => f !== 'validate' && answer !== false,

  // A client keeps its token after it has lost the lock, so stale tokens are tested too.
  remember: (token, _operation, answer) => (typeof answer === 'number' ? answer : token),
  request({ word, reads, memory: token = 0, nowMs = 0 }) {
    if (reads) return { f: 'validate', token };
    if (token === 0 || word % 4 < 2) return { f: 'acquire', nowMs };
    return word % 4 === 2 ? { f: 'renew', token, nowMs } : { f: 'release', token };
  },

  exampleAnswers: ({ highest }) => [true, false, highest + 1],
  describe: (operation, answer) =>
    `${operation.f}${'token' in operation ? ` ${operation.token}` : ''} -> ${answer ?? 'unknown'}`,
});
