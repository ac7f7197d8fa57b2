/** When a candidate has won. One that miscounts is mostly the only leader all the same. */
import type { PeerId, WriteToken } from '../../../contract/index.ts';
import { isQuorum } from '../../../sim/check/quorum.ts';
import { auditRule } from '../steps/rule.ts';
import { including, NOTHING } from '../steps/seen.ts';

interface Notes {
  readonly voters: readonly PeerId[];
  /** The write of its own vote. */
  readonly token: WriteToken;
}

const initial: Notes = { voters: NOTHING, token: 0 };

export const voteCounting = auditRule({
  name: 'Vote Counting',
  breaches: {
    early: 'leads without the durable votes of a majority',
    late: 'does not lead although a majority has voted for it',
  },
  initial,
  judge(seen, notes, fail) {
    const { input, message, before, after } = seen;
    if (seen.led || after.role === 'follower') return initial;
    let { voters, token } = notes;
    if (after.term > before.term) {
      voters = NOTHING;
      token = seen.did('saveHardState')[0]?.token ?? Infinity;
    } else if (input?.type === 'persisted' && input.token >= token) {
      voters = including(voters, seen.config.id);
    } else if (
      message?.type === 'RequestVoteReply' &&
      message.voteGranted &&
      message.term === after.term
    ) {
      voters = including(voters, seen.from);
    }
    const hasWon = isQuorum(seen.configuration, (id) => voters.includes(id));
    return hasWon === seen.leads ? { voters, token } : fail(seen, hasWon ? 'late' : 'early');
  },
});
