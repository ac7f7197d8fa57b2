import { CALM_CONFIG, describeNote, runSchedule, shrink, simulate, Simulation } from 'raft-sim';
import { conformanceCases } from 'raft-sim/conformance';
import { describeWhatIf, diff, faultsOf, serverAt, Session } from 'raft-sim/debugger';
import { labTestNamed, runLab } from 'raft-sim/lab';
import { contractCases } from 'raft-sim/testing';
import buggy from './buggy.ts';
import peer from './peer.ts';
import { shortLog } from './raft-sim.config.ts';
import { logShipping } from './shipping.ts';

const print = (label: string, ...values: unknown[]) => console.log(label, JSON.stringify(values));
const seed = { high: 0, low: 1 };
const schedule = {
  scenario: 'mine',
  seed,
  config: { ...CALM_CONFIG, peers: 3, durationUs: 1_000_000, healAtUs: 1_000_000 },
  faults: [{ kind: 'crash', node: 2, atUs: 500_000, forUs: 200_000 }] as const,
};

const seen = new Set<string>();
const { verdict, hash } = runSchedule(logShipping, schedule, {
  observer: {
    onEvent: (happening) => seen.add(`${Object.keys(happening)} ${happening.discarded}`),
    onStep: ({ effects }) => effects.forEach(({ type }) => seen.add(type)),
    onSend: ({ message }, fate) => seen.add(`${message.type} ${fate}`),
    onNote: (note) => seen.add(note.kind === 'proposal' ? note.kind : describeNote(note)),
  },
});
print('run', verdict, hash, [...seen]);
print('invariant', runSchedule(peer, schedule, { invariants: [shortLog] }).violation?.facts);
print('shrunk', runSchedule(buggy, shrink(buggy, schedule, 20)!.best.schedule).violation?.code);

const simulations = [new Simulation({ peer, ...schedule })];
simulations.push(simulate({ peer, ...schedule }));
for (const simulation of simulations) {
  simulation.runTo(100);
  print('simulation', simulation instanceof Simulation, simulation.hash.digest());
}

const session = new Session(logShipping, schedule);
const { recording } = session;
print('diff', diff(serverAt(recording, 1, 0).log, serverAt(recording, 1, 40).log).leaves);
print(
  'faults',
  faultsOf(recording).map(({ fault }) => fault),
);
session.seek(40);
const { turn } = session.enabled()[1]!;
print('branch', describeWhatIf(turn), session.inject(turn).recording.result.hash);

for (const outcome of ['passes', 'missing']) {
  const { expected, check } = conformanceCases(peer).find(
    (each) => each.tier === 'facts' && each.expected === outcome,
  )!;
  print('conformance', expected, check());
}
print('contract', contractCases(peer, { runs: 1 })[0]!.check());
print('lab', (await runLab(labTestNamed('TestBasicAgree2B')!, { peer, seed })).hash);
