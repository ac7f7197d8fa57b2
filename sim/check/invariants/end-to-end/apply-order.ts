/**
 * Checks what a server hands to its service, at that moment. Apply Order (Raft §5.3: a server "applies the entry to its
 * local state machine (in log order)") is promised to users: a command applied twice counts twice, and a skipped one is
 * lost, even if all replicas agree. Commit Before Apply (figure 2, "if commitIndex > lastApplied") is about a single server:
 * it may run ahead of its own commit index and still apply only what others have committed.
 *
 * State Machine Safety checks that the entries are the right ones; Snapshot Truth does the same for snapshots.
 */
import type { PeerId } from '../../../../contract/peer.ts';
import { peerName } from '../../explain.ts';
import { breach } from '../../finding.ts';
import { invariant } from '../../invariant.ts';

/** `handedIndex`: the last index that the service had received. */
type Handed = {
  readonly server: PeerId;
  readonly index: number;
  readonly handedIndex: number;
};

export const applyOrder = invariant({
  name: 'Apply Order',
  kind: 'end-to-end',
  statement: 'A server applies each entry once, in the order of the log.',
  source: 'Raft §5.3',
  breaches: {
    'applied-again': breach<Handed>({
      words: ({ server, index, handedIndex }) =>
        `${peerName(server)} gave index ${index} to its service again, after index ${handedIndex}.`,
      refersTo: ({ server, handedIndex }) => [{ kind: 'handed-over', server, index: handedIndex }],
      offence: ({ index }) => ({ index }),
    }),
    'left-out': breach<Handed>({
      words: ({ server, index, handedIndex }) =>
        `${peerName(server)} gave index ${index} to its service right after index ${handedIndex}.`,
      refersTo: ({ server, handedIndex }) => [{ kind: 'handed-over', server, index: handedIndex }],
      offence: ({ index }) => ({ index }),
    }),
  },
  compares: 'own',
  onHandOver: (_world, { id: server }, work, handedIndex) => {
    if (work.type !== 'apply' || work.first === handedIndex + 1) return null;
    const code = work.first <= handedIndex ? 'applied-again' : 'left-out';
    return { code, facts: { server, index: work.first, handedIndex } };
  },
});

export const commitBeforeApply = invariant({
  name: 'Commit Before Apply',
  kind: 'local',
  statement: 'A server applies no entry beyond its own commit index.',
  source: 'Raft figure 2',
  breaches: {
    'beyond-commit-index': breach<{ server: PeerId; index: number; commitIndex: number }>({
      words: ({ server, index, commitIndex }) =>
        `${peerName(server)} gave index ${index} to its service, but has commit index ${commitIndex}.`,
      refersTo: ({ server, commitIndex }) => [
        { kind: 'reached', server, field: 'commitIndex', value: commitIndex },
      ],
      offence: ({ index }) => ({ index }),
    }),
  },
  compares: 'own',
  onHandOver: (_world, { id: server, view: { commitIndex } }, work) => {
    const index =
      work.type === 'apply' ? work.first + work.entries.length - 1 : work.snapshot.index;
    if (index <= commitIndex) return null;
    return { code: 'beyond-commit-index', facts: { server, index, commitIndex } };
  },
});
