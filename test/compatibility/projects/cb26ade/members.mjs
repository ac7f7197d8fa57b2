// Uses members whose form has changed since. members.txt is what it printed with this release.
import { allInvariants, CALM_CONFIG, raft, RpcNetwork, runSchedule, Simulation } from 'raft-sim';
import { Recording, RunEvent } from 'raft-sim/debugger';
import { ClassCluster } from 'raft-sim/lab';

const print = (label, ...values) => console.log(label, JSON.stringify(values));
const seed = { high: 0, low: 1 };
const config = { ...CALM_CONFIG, peers: 3, durationUs: 400_000, healAtUs: 400_000 };
const schedule = { scenario: 'mine', seed, config, faults: [] };

// Events.
const { events } = new Recording(raft, schedule);
print('decided', events.slice(0, 20).map(({ decided }) => decided));
const copy = new RunEvent({ ...events[5], timeUs: 7 });
print('copy', copy.number, copy.timeUs, copy.what === events[5].what, copy.hash === events[5].hash);
const made = new RunEvent({
  number: 1, timeUs: 2, name: 'timer', node: 3, from: 0, message: -1, what: 'election', note: null,
  asides: ['aside'], effects: [], firstSent: 4, endSent: 5, touches: [], crashes: [], answers: [],
  decided: 6, rolling: events[0].rolling,
});
print('made', made.timeUs, made.what, made.asides, made.endSent, made.decided, made.hash === events[0].hash);

// Reasons.
const impossible = { ...schedule, decisions: [{ do: 'restart', node: 2 }] };
const simulation = new Simulation({ peer: raft, ...impossible });
simulation.run();
for (const result of [runSchedule(raft, impossible), new Recording(raft, impossible).result, simulation.decisions])
  print('reason', `${result.inapplicable[0].reason}`);

// Invariants that build on a built-in one.
const safety = allInvariants.find(({ name }) => name === 'Election Safety');
const term = allInvariants.find(({ name }) => name === 'Monotone Term');
const once = allInvariants.find(({ name }) => name === 'Vote Once');
const own = { name: 'Mine', kind: 'local', statement: 'It holds.', source: 'us' };
const invariants = {
  copied: { ...safety, onElected: (world, node) => safety.onElected(world, node) ?? 'Somebody leads.' },
  reversed: { ...own, onStep: (world, node, before, after) => term.onStep(world, node, after, before) },
  borrowed: { ...own, onVote: once.onVote },
};
for (const [label, each] of Object.entries(invariants))
  print(label, runSchedule(raft, schedule, { invariants: [each] }).violation?.message);

// Networks.
const options = { servers: 3, kinds: raft.messageKinds.length, seed, isReply: ({ type }) => type.endsWith('Reply') };
class Deaf extends RpcNetwork {
  send(queue, tally, nowUs, from, fromIncarnation, to, incarnation, word, message) {
    if (from === 3 || to === 3) return 'lost';
    return super.send(queue, tally, nowUs, from, fromIncarnation, to, incarnation, word, message);
  }
  unclog(queue, nowUs, links) {
    print('unclog', nowUs, links);
    super.unclog(queue, nowUs, links);
  }
}
const deaf = new Deaf(options);
for (const id of [1, 2, 3]) deaf.register(id, 1);
const faults = [{ kind: 'clog', links: [[1, 2]], atUs: 10, forUs: 10 }];
const run = new Simulation({ peer: raft, ...schedule, faults, network: deaf });
run.run();
print('deaf', run.violation, run.nodes.slice(1).map(({ view }) => [view.role, view.term]));

const network = new RpcNetwork(options).clone();
network.register(2, 1);
network.reliable = false;
const queue = { push: ({ timeUs, node, from, payload }) => print('queued', timeUs, node, from, payload) };
for (const to of [2, 2, 3]) {
  const word = network.nextWord(1, to, 0);
  print('sent', word, network.send(queue, run.tally, 5, 1, 1, to, 0, word, { type: 'Ping' }));
}

// The lab.
const cluster = new ClassCluster({ servers: 3, seed, make: () => ({}) });
cluster.blame(2, 'has lost its log');
const { property, peer, message } = cluster.simulation.violation;
print('blame', property, peer, message);
