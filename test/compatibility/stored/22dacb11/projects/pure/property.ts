/** Two properties that fail. `expectSafe` saves a file for each, in the folder that `failures` names. */
import fc from 'fast-check';
import { breach, invariant } from 'raft-sim';
import { expectSafe, schedules, simulate, type SimulateOptions } from 'raft-sim/property';
import { raft } from './raft.ts';

const noLeader = invariant({
  name: 'No Leader',
  kind: 'end-to-end',
  statement: 'No server leads.',
  source: 'us',
  breaches: { leads: breach<{ id: number }>({ words: ({ id }) => `n${id} leads` }) },
  onStep: (_world, { id, view }) => (view.role === 'leader' ? { code: 'leads', facts: { id } } : null),
});

export const PROPERTIES: Record<string, SimulateOptions> = {
  shrunk: { peerModule: 'raft.ts#raft' },
  own: { invariants: [noLeader] },
};

if (process.argv[2] === 'write') {
  for (const [failures, options] of Object.entries(PROPERTIES)) {
    const property = fc.property(schedules({ heal: false }), (schedule) =>
      expectSafe(simulate(raft, schedule, { ...options, failures })),
    );
    fc.check(property, { seed: 1 });
  }
}
