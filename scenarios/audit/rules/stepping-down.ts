/** When a leader gives up. The notes: who has answered since it last checked. */
import type { PeerId } from '../../../contract/index.ts';
import { electorateOf } from '../../../sim/check/quorum.ts';
import { auditRule } from '../steps/rule.ts';
import { including, isChanging, NOTHING } from '../steps/seen.ts';

export const steppingDown = auditRule({
  name: 'Stepping Down',
  breaches: {
    clings: 'goes on leading when it should step down',
    resigns: 'steps down without a reason',
    'snapshot-to-silent': 'sends a snapshot to a server that does not answer',
  },
  initial: NOTHING,
  judge(seen, earlier: readonly PeerId[], fail) {
    const { before, after, config } = seen;
    if (!seen.led || after.term > before.term) return NOTHING;
    const heard = seen.reply === null ? earlier : including(earlier, seen.from);
    const isRemoved = !electorateOf(seen.configuration).includes(config.id) && !isChanging(after);
    const isAlone = seen.timer === 'quorum' && !seen.isQuorumWith(heard);
    if (seen.leads === (isRemoved || isAlone)) fail(seen, seen.leads ? 'clings' : 'resigns');
    if (seen.options.checkQuorum !== true) return heard;
    for (const { to, message } of seen.did('send')) {
      if (message.type === 'InstallSnapshot' && !heard.includes(to))
        fail(seen, 'snapshot-to-silent');
    }
    return seen.timer === 'quorum' ? NOTHING : heard;
  },
});
