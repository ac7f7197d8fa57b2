/** A peer's log lines and free-form state. */
import { expect, test } from '@jest/globals';
import type { Effect, Peer, PeerConfig } from '../../contract/index.ts';
import { raft } from '../../raft/index.ts';
import { TraceLines } from '../../record/format/trace-lines.ts';
import { plainConfig } from '../../search/exhaustive/options.ts';
import { searchExhaustively } from '../../search/exhaustive/testing.ts';
import { completePeer } from '../../sim/peer/complete-peer.ts';
import { runSchedule } from '../../sim/run.ts';
import { simulate } from '../../sim/simulate.ts';
import { Cluster } from '../../api/cluster/index.ts';
import { Session } from '../session.ts';
import { Stepper } from './stepper.ts';

const plain = raft as Peer;

/** Differs in every call, like a timestamp. */
let calls = 0;

function logged(effects: readonly Effect[], text: string): readonly Effect[] {
  return [{ type: 'log', text: `${text} at ${calls++}` }, ...effects];
}

interface Box {
  inner: unknown;
  readonly config: PeerConfig;
}

/** A mutable peer whose diagnostics never repeat. */
const talkative: Peer = {
  ...plain,
  states: 'mutable',
  init(config, durable) {
    const { state, effects } = plain.init(config, durable);
    return { state: { inner: state, config }, effects };
  },
  step(config, state, input) {
    const box = state as Box;
    const { state: inner, effects } = plain.step(config, box.inner, input);
    box.inner = inner;
    return { state, effects: config.diagnostics ? logged(effects, `got ${input.type}`) : effects };
  },
  view(state) {
    const { inner, config } = state as Box;
    const view = plain.view(inner);
    return config.diagnostics ? { ...view, state: { mood: view.role, calls: calls++ } } : view;
  },
};

function election() {
  const cluster = new Cluster(raft);
  cluster.elect(1);
  return cluster.schedule();
}

test('the stepper shows log lines with their event, and the free-form state', () => {
  const lines: string[] = [];
  const out = (line: string): void => void lines.push(line);
  const io = { out, save: () => '', export: () => '', exportFormats: [], width: Infinity };
  const stepper = new Stepper(new Session(talkative, election()), io);
  const run = (command: string): string[] => (stepper.execute(command), lines.splice(0));
  expect(run('next').slice(0, 2)).toEqual([
    expect.stringContaining('election timer fires'),
    expect.stringMatching(/^ +n1 logs: got timer at \d+$/),
  ]);
  expect(run('print n1.state.mood')).toEqual([expect.stringContaining('candidate')]);
  run('goto end');
  expect(run('print n1.state')).toContainEqual(expect.stringMatching(/mood: .*leader/));
  expect(run('diff 0')).toContainEqual(expect.stringContaining('n1 logs: got timer'));
});

test('a trace shows log lines, and neither they nor the state enter the hash', () => {
  const schedule = election();
  const trace = new TraceLines(completePeer(talkative), { keep: 100 });
  const simulation = simulate({ peer: talkative, ...schedule, observer: trace });
  trace.attach(simulation);
  simulation.run();
  expect(trace.lines()[1]).toContain('n1 logs: got timer');
  expect(simulation.hash.digest()).toBe(runSchedule(raft, schedule).hash);
});

test('a run that nobody reads does not ask for diagnostics', () => {
  const before = calls;
  expect(runSchedule(talkative, election()).verdict).toBe('pass');
  expect(calls).toBe(before);
});

test('log lines do not multiply the states of a search', () => {
  const noisy: Peer = {
    ...plain,
    step(config, before, input) {
      const { state, effects } = plain.step(config, before, input);
      return { state, effects: logged(effects, input.type) };
    },
  };
  const config = plainConfig(2, { noop: false });
  const slow = { ...config, disk: { ...config.disk, writeMaxUs: 1 } };
  const bounds = { depth: 6, maxStates: 10_000, crashes: 0, proposals: 0, timeouts: 2 };
  const [one, other] = [plain, noisy].map((peer) => searchExhaustively(peer, slow, bounds).states);
  expect(one).toBeGreaterThan(20);
  expect(other).toBe(one);
});
