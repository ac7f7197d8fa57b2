import { breach, CALM_CONFIG, invariant, runSchedule, shrink, shrinking } from 'raft-sim';
import type { ShrinkProgress, ShrinkResult } from 'raft-sim';
import type { HostOptions } from 'raft-sim/host';
import { expectSafe, SafetyViolation, simulate } from 'raft-sim/property';
import buggy from './buggy.ts';
import peer from './peer.ts';

const print = (label: string, ...values: unknown[]) => console.log(label, JSON.stringify(values));
const schedule = {
  scenario: 'mine',
  seed: { high: 0, low: 1 },
  config: { ...CALM_CONFIG, peers: 3, durationUs: 1_000_000, healAtUs: 1_000_000 },
  faults: [],
};

const run = simulate(peer, schedule);
print('simulate', run.verdict, run.hash, run.views.map(({ role }) => role), run.history.length);

const shortLog = invariant({
  name: 'Short Log',
  kind: 'end-to-end',
  statement: 'At most five entries are committed.',
  source: 'us',
  stricterThanSafety: true,
  breaches: { long: breach<{ index: number }>({ words: ({ index }) => `${index} is committed` }) },
  onCommit: (_world, _node, index) => (index > 5 ? { code: 'long', facts: { index } } : null),
});
// The list replaces the built-in invariants, which would stop this peer at its first vote.
print('invariants', simulate(buggy, schedule, { invariants: [shortLog] }).violation?.property);

try {
  expectSafe(buggy, schedule, { failures: null });
} catch (error) {
  if (!(error instanceof SafetyViolation)) throw error;
  print('expectSafe', error.name, error.property, error.violation.code, error.schedule?.seed);
}

const { best, first, eventsGiven, runs }: ShrinkResult = shrink(buggy, schedule, 20)!;
const isShorter = best.decisions.length <= first.decisions.length;
print('shrink', runSchedule(buggy, best.schedule).violation?.code, eventsGiven, isShorter, runs <= 20);
print('members', Object.keys(best).sort());
const steps: ShrinkProgress[] = [...shrinking(buggy, schedule, 20)];
print('shrinking', steps.at(-1)!.best.violation.code, steps.at(-1)!.best.decisions.length === best.decisions.length);

// Only the type of this is tested.
export const hosted: HostOptions = { name: 'mine', entry: 'adapter.ts', files: 'auto', minVoters: 2 };
