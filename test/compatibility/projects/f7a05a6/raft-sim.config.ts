import { breach, defineConfig, invariant } from 'raft-sim';
import { logShipping } from './shipping.ts';

export const shortLog = invariant({
  name: 'Short Log',
  kind: 'end-to-end',
  statement: 'At most five entries are committed.',
  source: 'us',
  breaches: { long: breach<{ index: number }>({ words: ({ index }) => `${index} is committed` }) },
  onCommit: (_world, _node, index) => (index > 5 ? { code: 'long', facts: { index } } : null),
});

export default defineConfig({ peer: logShipping, invariants: [shortLog] });
