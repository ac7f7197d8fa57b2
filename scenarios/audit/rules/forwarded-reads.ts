/** Reads at servers that do not lead. The notes: those about which the leader was asked. */
import { NONE, type RequestId } from '../../../contract/index.ts';
import { auditRule } from '../steps/rule.ts';
import { including, NOTHING } from '../steps/seen.ts';

export const forwardedReads = auditRule({
  name: 'Forwarded Reads',
  breaches: {
    'wrong-way': 'does not forward or refuse a read as `followerReads` says',
    'left-waiting': 'leaves a read waiting whose fate it knows',
    unfounded: 'ends a read otherwise than its leader has said',
  },
  initial: NOTHING,
  judge(seen, open: readonly RequestId[], fail) {
    const { input, message, before, after } = seen;
    if (seen.led) return NOTHING;
    if (input?.type === 'read') {
      const forwards = seen.options.followerReads === true && before.leader !== NONE;
      const done = forwards ? seen.sent('ReadIndex', before.leader) : seen.did('requestDropped');
      if (done.length !== 1 || seen.effects.length !== 1) fail(seen, 'wrong-way');
      return forwards ? including(open, input.id) : open;
    }
    if (message?.type === 'ReadIndex' && seen.sent('ReadIndexReply').length === 0)
      fail(seen, 'left-waiting');
    // A client that has waited too long for a read proposes it, under the same name.
    if (open.length === 0 || input?.type === 'propose') return open;
    const dropped = seen.did('requestDropped').filter(({ id }) => open.includes(id)).length;
    if (after.leader !== before.leader || after.term !== before.term) {
      if (dropped < open.length) fail(seen, 'left-waiting');
      return NOTHING;
    }
    const ready = seen.did('readReady').length;
    const isAnswer =
      message?.type === 'ReadIndexReply' &&
      seen.from === before.leader &&
      open.includes(message.id);
    if (!isAnswer) return dropped + ready === 0 ? open : fail(seen, 'unfounded');
    if (dropped + ready === 0) fail(seen, 'left-waiting');
    if (message.index < 0 !== dropped > 0) fail(seen, 'unfounded');
    return open.filter((id) => id !== message.id);
  },
});
