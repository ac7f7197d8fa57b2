/**
 * State Machine Safety (Raft §5.4.3, figure 3). A replica applies what it believes to be committed. So the promise is
 * checked when the commit index passes an entry, and again when the service receives one: the two could differ.
 */
import type { LogEntry, PeerId } from '../../../../contract/peer.ts';
import { sameEntry } from '../../../node/commands.ts';
import { entryFact, entryName, peerName, type EntryFact } from '../../explain.ts';
import { breach, type Reference } from '../../finding.ts';
import { invariant } from '../../invariant.ts';
import type { Ledger } from '../../ledger.ts';

/** The entry that the server took for committed, and the one that was committed, by whom and in which term. */
type Differing = {
  readonly server: PeerId;
  readonly entry: EntryFact;
  readonly agreed: EntryFact;
  readonly by: PeerId;
  readonly term: number;
};

const firstCommit = ({ entry: { index } }: { readonly entry: EntryFact }): readonly Reference[] => [
  { kind: 'first-commit', index },
];

export const stateMachineSafety = invariant({
  name: 'State Machine Safety',
  kind: 'end-to-end',
  statement: 'No two servers ever commit or apply different entries at the same index.',
  source: 'Raft §5.4.3',
  breaches: {
    'committed-another': breach<Differing>({
      words: (facts) => differ('committed', facts),
      refersTo: firstCommit,
      offence: ({ server, entry }) => ({
        words: `${peerName(server)} committed ${entryName(entry)}`,
        index: entry.index,
      }),
    }),
    'applied-another': breach<Differing>({
      words: (facts) => differ('applied', facts),
      refersTo: firstCommit,
      offence: ({ server, entry }) => ({
        words: `${peerName(server)} applied ${entryName(entry)}`,
        index: entry.index,
      }),
    }),
    'applied-uncommitted': breach<{ server: PeerId; entry: EntryFact }>({
      words: ({ server, entry }) =>
        `${peerName(server)} applied ${entryName(entry)}, which nobody has committed.`,
      refersTo: firstCommit,
      offence: ({ entry }) => ({ index: entry.index }),
    }),
  },
  compares: 'references',
  onCommit: ({ ledger }, { id }, index, entry) => {
    const facts = differing(ledger, id, index, entry);
    return facts === null ? null : { code: 'committed-another', facts };
  },
  onApply: ({ ledger }, { id }, index, entry) => {
    if (index > ledger.committedIndex) {
      const facts = { server: id, entry: entryFact(index, entry) };
      return { code: 'applied-uncommitted', facts };
    }
    const facts = differing(ledger, id, index, entry);
    return facts === null ? null : { code: 'applied-another', facts };
  },
});

function differing(
  ledger: Ledger,
  server: PeerId,
  index: number,
  entry: LogEntry,
): Differing | null {
  const agreed = ledger.committedAt(index) ?? null;
  if (agreed === null || sameEntry(agreed, entry)) return null;
  return {
    server,
    entry: entryFact(index, entry),
    agreed: entryFact(index, agreed),
    by: ledger.committedByAt(index),
    term: ledger.commitTermAt(index),
  };
}

function differ(verb: string, { server, entry, agreed, by, term }: Differing): string {
  return `${peerName(server)} ${verb} ${entryName(entry)}, but ${entryName(agreed)} was committed there by ${peerName(by)} in term ${term}.`;
}
