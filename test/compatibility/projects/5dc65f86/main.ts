import { breach, CALM_CONFIG, fuzz, invariant, runSchedule } from 'raft-sim';
import type { Effect, FuzzResult } from 'raft-sim';
import type { HostOptions, ProcessOptions } from 'raft-sim/host';
import buggy from './buggy.ts';
import peer from './peer.ts';

const print = (label: string, ...values: unknown[]) => console.log(label, JSON.stringify(values));
const schedule = {
  scenario: 'mine',
  seed: { high: 0, low: 1 },
  config: { ...CALM_CONFIG, peers: 3, durationUs: 1_000_000, healAtUs: 1_000_000 },
  faults: [],
};

/** This stops compiling if the union gains or loses a member. */
const GROUPS: Record<Effect['type'], string> = {
  saveHardState: 'disk',
  appendEntries: 'disk',
  saveSnapshot: 'disk',
  saveBlob: 'disk',
  send: 'network',
  setTimer: 'timer',
  cancelTimer: 'timer',
  apply: 'service',
  applySnapshot: 'service',
  requestSnapshot: 'service',
  storeApplied: 'service',
  proposalAccepted: 'answer',
  proposalForwarded: 'answer',
  readReady: 'answer',
  requestDropped: 'answer',
  transferResult: 'answer',
  callReturned: 'return',
  stop: 'other',
  log: 'other',
};

const seen = new Set<string>();
const { verdict, hash } = runSchedule(peer, schedule, {
  observer: {
    onEvent() {},
    onStep: ({ effects }) => effects.forEach(({ type }) => seen.add(GROUPS[type])),
  },
});
print('run', verdict, hash, [...seen]);

const shortLog = invariant({
  name: 'Short Log',
  kind: 'end-to-end',
  statement: 'At most five entries are committed.',
  source: 'us',
  breaches: { long: breach<{ index: number }>({ words: ({ index }) => `${index} is committed` }) },
  onCommit: (_world, _node, index) => (index > 5 ? { code: 'long', facts: { index } } : null),
});
print('invariant', runSchedule(peer, schedule, { invariants: [shortLog] }).violation?.facts);

const options = { scenario: 'calm@uniform', servers: 3, runs: 2, shrink: false };
const { runs, events, excused, undecided, refusals }: FuzzResult = fuzz(peer, options);
print('fuzz', runs, events, excused, undecided, refusals);
print('failure', fuzz(buggy, options).failures[0]?.violation.code);

// Only the types of these are tested.
export const hosted: HostOptions = { name: 'mine', entry: 'adapter.ts', acknowledges: 'committed' };
export const program: ProcessOptions = {
  command: ['python3', 'raft.py'],
  ticks: true,
  tracksRequests: true,
  kinds: { vote: 'vote reply', ping: null },
};
