/**
 * A configuration with an invariant over events, which fails any run that elects a leader after term 5.
 */
import { breach, defineConfig, invariant } from 'raft-sim';

const fewElections = invariant({
  name: 'Few Elections',
  kind: 'local',
  statement: 'No leader is elected after term 5.',
  source: 'our deployment',
  compares: 'own',
  actions: ['role'],
  breaches: {
    late: breach<{ server: number; term: number }>({
      words: ({ server, term }) => `n${server} was elected in term ${term}.`,
    }),
  },
  onElected: (_world, { id, view: { term } }) =>
    term <= 5 ? null : { code: 'late', facts: { server: id, term } },
});

export default defineConfig({ invariants: [fewElections] });
