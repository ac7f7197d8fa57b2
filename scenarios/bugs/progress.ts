/** Planted bugs in how leaders track followers and what they send them (Raft §5.3). */
import { raft, createRaftPeer } from '../../raft/index.ts';
import { LATE_FIGURE_8 } from '../recipes/recipes.ts';
import { rewritingInputs, type PlantedBug, type RaftPeer } from './planting.ts';

// --- match-from-own-log ---

/**
 * The leader sets `matchIndex` from its own state (`nextIndex - 1`, or the length of its log)
 * instead of from the acknowledged request. It commits entries that no follower has. This violates
 * Leader Completeness; Match Truth detects it first.
 */
export const matchFromOwnLog = rewritingInputs(raft, (input, { role, log }) =>
  role === 'leader' &&
  input.type === 'message' &&
  input.message.type === 'AppendEntriesReply' &&
  input.message.success
    ? { ...input, message: { ...input.message, matchIndex: log.lastIndex } }
    : input,
);

// --- match-goes-back ---

/**
 * The leader keeps the latest acknowledgement instead of the highest, which violates Monotone
 * Match. No data is lost as long as the commit index only grows, so black-box tests miss it. Model
 * checking found both original bugs.
 */
export const matchGoesBack = createRaftPeer({
  matchIndexAfter: (_matchIndex, reported) => reported,
});

// --- reply-of-any-term ---

/**
 * A leader accepts replies to requests that it sent as leader of an earlier term ("term
 * confusion"). Another leader may have truncated the acknowledged entries in between. This violates
 * Leader Completeness; Match Truth detects it first.
 */
export const replyOfAnyTerm = createRaftPeer({ isReplyCurrent: () => true });

// --- hint-taken-for-match ---

/**
 * The leader treats everything before the conflict hint as replicated (CCF used one field for
 * both). The hint only says where the follower's log ends or changes term, not that it matches up
 * to there. This violates Leader Completeness; Match Truth detects it first.
 */
export const hintTakenForMatch: RaftPeer = {
  ...raft,
  step(config, state, input) {
    if (input.type !== 'message' || input.message.type !== 'AppendEntriesReply') {
      return raft.step(config, state, input);
    }
    const { from, message } = input;
    const known = state.progress?.[from] ?? null;
    const rejects = message.term === state.term && message.rejectedIndex > 0;
    if (!rejects || state.progress === null || known === null || known.mode === 'snapshot') {
      return raft.step(config, state, input);
    }
    const hint = message.conflictIndex - 1;
    const nextIndex = known.matchIndex + 1;
    const mode = hint < nextIndex ? 'replicate' : 'probe';
    const progress = state.progress.with(from, { ...known, mode, nextIndex, inflight: 0 });
    // If the hint adds nothing, wait for the next heartbeat. An immediate retry would loop.
    if (mode === 'replicate') return { state: { ...state, progress }, effects: [] };
    const reply = { ...message, success: true, matchIndex: hint };
    return raft.step(config, { ...state, progress }, { ...input, message: reply });
  },
};

// --- hint-never-goes-back ---

/**
 * A follower with conflicting entries asks the leader to continue after its last entry, which the
 * leader has already tried. The leader retries the same index forever. For the leader, this is the
 * same as getting no hint.
 */
export const hintNeverGoesBack = rewritingInputs(raft, (input) =>
  input.type === 'message' &&
  input.message.type === 'AppendEntriesReply' &&
  input.message.conflictTerm > 0
    ? { ...input, message: { ...input.message, rejectedIndex: 0 } }
    : input,
);

// --- Catalogue ---

export const PROGRESS_BUGS: readonly PlantedBug[] = [
  {
    name: 'match-from-own-log',
    description: "an acknowledgement covers the leader's whole log",
    source: "Students' Guide to Raft",
    rule: 'matchIndex is the highest entry *known to be replicated* on a follower: what an acknowledged request held, not what the leader has appended since (Raft figure 2, nextIndex and matchIndex).',
    peer: matchFromOwnLog,
    breaks: 'Match Truth',
    seeds: 3,
  },
  {
    name: 'match-goes-back',
    description: 'a late acknowledgement lowers the match index',
    source: 'zhebrak/raftos#25, bakwc/PySyncObj#167',
    rule: 'matchIndex increases monotonically (Raft figure 2); replies may overtake each other.',
    peer: matchGoesBack,
    breaks: 'Monotone Match',
    seeds: 3,
  },
  {
    name: 'reply-of-any-term',
    description: 'an acknowledgement from an earlier term counts',
    source: "Students' Guide to Raft",
    rule: 'matchIndex is reset after each election (Raft figure 2): a reply to a request from an earlier term says nothing about the current log.',
    peer: replyOfAnyTerm,
    breaks: 'Match Truth',
    seeds: 85,
    recipe: LATE_FIGURE_8,
  },
  {
    name: 'hint-taken-for-match',
    description: "a rejection's hint is used as the match index",
    source: 'microsoft/CCF#5325',
    rule: 'nextIndex is only a guess at where the logs match; only an accepted request proves a match (matchIndex; Raft §5.3).',
    peer: hintTakenForMatch,
    breaks: 'Match Truth',
    seeds: 20,
  },
  {
    name: 'hint-never-goes-back',
    description: 'a conflict hint never lowers the next index',
    source: 'databendlabs/openraft commit 6d53aa12, yugabyte/yugabyte-db#32876',
    rule: 'After a rejection the leader decrements nextIndex and tries again, until the logs match (Raft §5.3).',
    peer: hintNeverGoesBack,
    breaks: 'Liveness After Heal',
    seeds: 25,
  },
];
