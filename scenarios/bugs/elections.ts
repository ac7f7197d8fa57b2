/** Planted bugs in elections: who may lead, and for how long (Raft §5.1, §5.2, §5.4.1). */
import { NONE } from '../../contract/peer.ts';
import { createRaftPeer, raft, type RaftState } from '../../raft/index.ts';
import { BUSY_FIGURE_8, FIGURE_8_WITH_FAILURES } from '../recipes/recipes.ts';
import {
  configured,
  type PlantedBug,
  type RaftInput,
  type RaftPeer,
  type RaftStep,
} from './planting.ts';

// --- length-only-comparison ---

/**
 * The longer log counts as more up-to-date, a recurring mistake in the MIT 6.824 labs. This
 * violates Leader Completeness: a deposed leader with a long uncommitted tail wins against servers
 * that hold the committed entries.
 */
export const lengthOnlyComparison = createRaftPeer({
  isLogUpToDate: (candidate, log) => candidate.lastLogIndex >= log.lastIndex,
});

// --- vector-comparison ---

/**
 * A log counts as up-to-date only if neither its last term nor its length is smaller than the
 * voter's (see also hashicorp/raft commit 441bd09). If one server has the newer last entry and
 * another has the longer log, neither votes for the other. When the third server has failed
 * permanently, no leader is ever elected.
 */
export const vectorComparison = createRaftPeer({
  isLogUpToDate: (candidate, log) =>
    candidate.lastLogTerm >= log.lastTerm && candidate.lastLogIndex >= log.lastIndex,
});

// --- half-a-quorum ---

/**
 * The quorum is half of the servers, rounded up. That is correct for odd cluster sizes, so tests
 * with three or five servers never notice. With an even size, each half can elect a leader, which
 * violates Election Safety. Compare `half-quorum`, which rounds down.
 */
export const halfAQuorum = createRaftPeer({ quorumSize: (peers) => (peers + 1) >> 1 });

// --- new-term-old-leader ---

/** A correct step drops this flag, so it must be set again after every step. */
type State = RaftState & { readonly loopStillLeads?: true };

/**
 * A leader that hears from its successor adopts the new term at once, but the loop that appends
 * client commands has not noticed, and stamps them with the new term (hashicorp/raft handles
 * heartbeats outside the leader loop). Two servers write different entries with the same index and
 * term, which violates Log Matching.
 */
export const newTermOldLeader: RaftPeer = {
  ...raft,
  step(config, before: State, input): RaftStep {
    const stillLeads = before.loopStillLeads === true && !endsLoop(input);
    if (stillLeads && input.type === 'propose') {
      const { state, effects } = raft.step(config, { ...before, role: 'leader' }, input);
      const after = marked({ ...state, role: before.role, flushPending: false });
      return { state: after, effects: effects.filter(({ type }) => type !== 'setTimer') };
    }
    const { state, effects } = raft.step(config, before, input);
    const succeeded =
      before.role === 'leader' && state.role === 'follower' && state.leader !== NONE;
    return { state: stillLeads || succeeded ? marked(state) : state, effects };
  },
};

/** The leader loop checks its role only when a message or a timer wakes it. */
function endsLoop({ type }: RaftInput): boolean {
  return type === 'message' || type === 'timer';
}

function marked(state: RaftState): State {
  return { ...state, loopStillLeads: true };
}

// --- identical-timeouts ---

/**
 * All servers use the same election timeout (in hashicorp/raft, every node drew the same random
 * numbers). Votes split repeatedly until something else desynchronizes the servers.
 */
export const identicalTimeouts = configured(raft, ({ electionTimeoutMaxUs }) => ({
  electionTimeoutMinUs: electionTimeoutMaxUs,
}));

// --- Catalogue ---

export const ELECTION_BUGS: readonly PlantedBug[] = [
  {
    name: 'length-only-comparison',
    description: 'voters compare log lengths and ignore terms',
    source: 'Raft §5.4.1',
    rule: 'Of two logs, the one whose last entry has the later term is more up-to-date; only if the terms are equal does the length count (Raft §5.4.1).',
    peer: lengthOnlyComparison,
    breaks: 'Election Restriction',
    seeds: 30,
  },
  {
    name: 'vector-comparison',
    description: 'voters compare last term and length separately',
    source: 'databendlabs/openraft commit a48a3282, hashicorp/raft#94',
    rule: 'Of two logs, the one whose last entry has the later term is more up-to-date, however short it is; only if the terms are equal does the length count (Raft §5.4.1).',
    peer: vectorComparison,
    breaks: 'Liveness After Heal',
    seeds: 60,
    recipe: FIGURE_8_WITH_FAILURES,
  },
  {
    name: 'half-a-quorum',
    description: 'the quorum is n/2 rounded up (2 of 4)',
    source: 'hashicorp/raft commits 2f6d47a, 04965cc',
    rule: 'A candidate needs votes from a *majority*: more than half of the servers (Raft §5.2).',
    peer: halfAQuorum,
    breaks: 'Elected By Majority',
    seeds: 5,
    peers: 4,
  },
  {
    name: 'new-term-old-leader',
    description: "a deposed leader appends in its successor's term",
    source: 'hashicorp/raft#695, camunda/camunda#5360, eliben/raft#13',
    rule: 'A leader that hears of a higher term becomes a follower at once, and entries carry the term of the leader that received them (Raft §5.1, §5.3).',
    peer: newTermOldLeader,
    breaks: 'Log Matching',
    seeds: 30,
    recipe: BUSY_FIGURE_8,
  },
  {
    name: 'identical-timeouts',
    description: 'election timeouts are not randomized',
    source: 'hashicorp/raft commit cda1ee8, willemt/raft commit 2241267',
    rule: 'Election timeouts are chosen at random from a range, so that split votes are rare and resolved quickly (Raft §5.2).',
    peer: identicalTimeouts,
    breaks: 'Liveness After Heal',
    seeds: 45,
  },
];
