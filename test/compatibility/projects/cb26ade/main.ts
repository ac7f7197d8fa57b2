import { createHash } from 'node:crypto';
import type { Invariant, Peer, RecordedEvent } from 'raft-sim';
import {
  CALM_CONFIG,
  raft,
  Recorder,
  RpcNetwork,
  runSchedule,
  scenarioNamed,
  shrink,
  Simulation,
} from 'raft-sim';
import type { Change, FaultStretch, Origin, ServerDocument, Turn } from 'raft-sim/debugger';
import {
  changesBetween,
  describeTurn,
  downtimesOf,
  EXPORTS,
  faultsOf,
  Recording,
  serverAt,
  Session,
  valueAt,
} from 'raft-sim/debugger';
import { labTestNamed, runLab } from 'raft-sim/lab';
import { simulate } from 'raft-sim/property';
import buggy from './buggy.ts';
import peer from './peer.ts';
import { logShipping } from './shipping.ts';

const print = (label: string, ...values: unknown[]) => console.log(label, JSON.stringify(values));
const summary = (list: unknown[]) =>
  `${list.length} items, ${createHash('sha1').update(JSON.stringify(list)).digest('hex').slice(0, 12)}`;
const seed = { high: 0, low: 1 };
const schedule = {
  scenario: 'mine',
  seed,
  config: { ...CALM_CONFIG, peers: 3, durationUs: 1_000_000, healAtUs: 1_000_000 },
  faults: [{ kind: 'crash', node: 2, atUs: 500_000, forUs: 200_000 }] as const,
};

// Peers.
const wrapper: typeof raft = {
  ...raft,
  step: (config, state, input) =>
    input.type === 'propose' && state.role !== 'leader'
      ? { state, effects: [{ type: 'proposalDropped', leader: state.leader }] }
      : raft.step(config, state, input),
};
const rebuilding: typeof raft = {
  ...raft,
  step: (config, state, input) =>
    raft.step(
      config,
      state,
      input.type === 'propose' ? { type: 'propose', command: input.command } : input,
    ),
};
const silent: typeof logShipping = {
  ...logShipping,
  step: (config, state, input) =>
    input.type === 'propose' ? { state, effects: [] } : logShipping.step(config, state, input),
};
const throwing: typeof raft = {
  ...raft,
  step() {
    throw new Error('broken');
  },
};
for (const [name, each] of Object.entries<Peer>({ peer, logShipping, wrapper, rebuilding })) {
  const { verdict, hash, answered, evaluations } = runSchedule(each, schedule, { strict: true });
  print(name, verdict, hash, answered, evaluations['Next Beyond Match']! > 0);
}
const falseMatch = { ...logShipping, claimedMatch: () => 99 };
const falseVote = { ...raft, claimedVote: () => 1 };
const badKind = { ...logShipping, messageKind: () => 7 };
for (const [name, each] of Object.entries<Peer>({
  buggy,
  silent,
  falseMatch,
  falseVote,
  badKind,
})) {
  print(name, simulate(each, schedule).violation?.property);
}
const config = { ...CALM_CONFIG.raft, id: 1, peers: [1] };
const { state } = raft.init(config, { term: 0, votedFor: 0, snapshot: null, entries: [] });
print('direct call', raft.step(config, state, { type: 'timer', timer: 'election' }).state.term);
print('direct proposal', raft.step(config, state, { type: 'propose', command: 1 }).effects);

// Invariants.
const about = { name: 'Mine', kind: 'local', statement: 'Nothing happens.', source: 'us' } as const;
const invariants: Invariant[] = [
  { ...about, onElected: (_world, node) => `n${node.id} leads` },
  { ...about, onVote: (_world, _node, message, vote) => `${message.type} for ${vote}` },
  {
    ...about,
    onSend: (_world, _node, to, message, vote, match) =>
      match > 0 ? `${message.type} ${to} ${vote} ${match}` : null,
  },
];
for (const each of invariants)
  print('invariant', runSchedule(peer, schedule, { invariants: [each] }).violation?.message);

// Observers and recorders.
const recorder = new Recorder();
const events: unknown[] = [];
const sends: unknown[] = [];
const notes: unknown[] = [];
runSchedule(logShipping, schedule, {
  recorder,
  observer: {
    onEvent: ({ event, note, effects }) =>
      events.push([
        event.from,
        event.fromIncarnation,
        event.payload,
        note,
        effects.map(({ type }) => type),
      ]),
    onSend: (from, to, message, fate, number) => sends.push([from, to, message, fate, number]),
    onNote: (text) => notes.push(text),
  },
});
const rows: RecordedEvent[] = Array.from({ length: recorder.length }, (_, i) => recorder.at(i));
print('observed', ...[rows, events, sends, notes].map(summary));
const effectTypes = new Set<string>();
runSchedule(raft, schedule, {
  observer: { onEvent: ({ effects }) => effects.forEach(({ type }) => effectTypes.add(type)) },
});
print('effects', [...effectTypes]);
runSchedule(throwing, schedule, {
  observer: { onEvent() {}, onThrown: (event) => print('thrown', event.timeUs) },
});

// A simulation follows the decisions of a schedule.
const shrunk = shrink(buggy, schedule, 20)!.best.schedule;
const simulation = new Simulation({ peer: buggy, ...shrunk });
simulation.run();
print(
  'decisions',
  simulation.hash.digest() === runSchedule(buggy, shrunk).hash,
  simulation.decisions?.inapplicable,
);
const network = new RpcNetwork({
  servers: 3,
  kinds: 2,
  seed,
  isReply: ({ type }) => type === 'Have',
});
print('network', network.reaches(1, 2));
print(
  'scenario',
  scenarioNamed('bug-timer-reset-by-any-request')!.draw({ high: 0, low: 5 }, 5).config.clocks,
);

// The debugger.
const session = new Session(logShipping, schedule);
const { recording } = session;
const server: ServerDocument = serverAt(recording, 1, 40);
const changes: Change[] = changesBetween(serverAt(recording, 1, 0).log, server.log, 'log');
print('values', valueAt(server, ['log', '1']), changes, changesBetween(1, 2, 'x'));
const stretches: FaultStretch[] = [...faultsOf(recording), ...downtimesOf(recording)];
print(
  'stretches',
  stretches.map(({ text }) => text),
);
print(
  'events',
  summary(
    recording.events.map((each) => [
      each.note,
      each.rolling.digest(),
      recording.messages.slice(each.firstSent, each.endSent).map(({ says }) => says),
    ]),
  ),
);
print('clock', [...session.causality.clockOf(40)]);
print(
  'exports',
  EXPORTS.length >= 8,
  EXPORTS.every((format) => format.print(recording, {}).length > 0),
);
print('threw', recording.thrown, new Recording(throwing, schedule).thrown?.property);
session.seek(40);
const origin: Origin = session.why(1, ['term']);
const turn: Turn = {
  kind: 'choose',
  decision: session.enabled().find(({ text }) => text.includes('ship'))!.decision,
};
print(
  'branch',
  origin.event,
  describeTurn(turn),
  turn,
  session.inject(turn).recording.result.verdict,
);

// The lab.
const test = labTestNamed('TestBasicAgree2B')!;
const kinds = new Set<string>();
const { report } = await runLab(test, {
  peer,
  seed,
  observer: { onEvent() {}, onSend: (_from, _to, message) => kinds.add(message.type) },
});
print(
  'lab',
  report.passed,
  [...kinds],
  (await runLab(test, { peer: throwing, seed })).thrownAt.length > 0,
);
