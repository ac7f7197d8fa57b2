import { expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import { hostEdited, STORE_CLASS } from '../../host/class/testing.ts';
import { raft } from '../../raft/index.ts';
import { decided, timeout } from '../../record/counterexample/testing.ts';
import { TERM } from '../../record/history/keys.ts';
import { Recording } from '../../record/recording.ts';
import { whyUntraced } from '../../record/untraced.ts';
import { Sketch } from '../../test/reports/sketch.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { collectNotes } from './collect.ts';
import { distinctFunctions, SourceText } from './source-text.ts';
import { eventsUpTo, traceClass, traceWait } from './trace-class.ts';

const namesIn = (stack) =>
  distinctFunctions(stack)
    .map((each) => each.function)
    .join(' < ');

test('the events before an event are those of its server', () => {
  const { recording } = new Sketch().repeat(4, (run) => run.fire(1).fire(2)).fail();
  expect([0, 1, 9].map((count) => eventsUpTo(recording, 4, count))).toEqual([
    [4],
    [2, 4],
    [0, 2, 4],
  ]);
  expect([eventsUpTo(recording, -1, 9, 1), eventsUpTo(recording, 8, 9)]).toEqual([[-1], [8]]);
});

/** n1, n2 and n3 time out twice each. The peer notes the steps that have a tracer, and `onTraced` may replace a result. */
function watched(onTraced = () => undefined, nodes = [1, 2, 3, 1, 2, 3]) {
  const traced = [];
  const peer = {
    ...raft,
    init(config, durable) {
      if (config.probes) config.probes.isConnected = true;
      return raft.init(config, durable);
    },
    step(config, state, input) {
      if (!config.probes?.listener || input.type !== 'timer')
        return raft.step(config, state, input);
      traced.push(`n${config.id} t${state.term}`);
      return onTraced(config, state) ?? raft.step(config, state, input);
    },
  };
  const decisions = nodes.map((node) => timeout(node));
  return { traced, recording: new Recording(peer, decided(decisions, 1)) };
}

const nodesIn = (notes) => [...notes].map(([event, own]) => [event, own.map(({ node }) => node)]);

test('only the servers of the wanted events are traced, and only those events have notes', () => {
  const { recording, traced } = watched();
  expect(nodesIn(traceClass(recording, [4, 0, -1], [], new SourceText()))).toEqual([
    [4, [2]],
    [0, [1]],
    [-1, [1, 2, 3]],
  ]);
  expect(traced).toEqual(['n1 t0', 'n2 t0', 'n2 t1']);
});

test('after a traced step has changed the run, the later events get a new run', () => {
  const { recording, traced } = watched(({ id }, state) =>
    id === 1 ? { state, effects: [] } : undefined,
  );
  expect(traceClass(recording, [0, 3], [], new SourceText()).get(3)).toEqual([]);
  expect(nodesIn(traceClass(recording, [0, 1], [], new SourceText()))).toEqual([
    [0, [1]],
    [1, [2]],
  ]);
  expect(traced).not.toContain('n1 t1');
});

test.each([
  ['nothing', () => undefined, undefined],
  [
    'a last step that changes the run',
    (_, state) => ({ state, effects: [] }),
    'the traced run differed from the real one by event #0',
  ],
  [
    'an exception that the server has caught',
    ({ probes }) => expect(() => probes.listener.call('answer', [null])).toThrow(TypeError),
    'tracing threw TypeError',
  ],
])('the reason for missing lines names %s', (_, onTraced, reason) => {
  const { recording } = watched(onTraced);
  traceClass(recording, [0], [], new SourceText());
  expect(whyUntraced(recording)).toEqual(reason && expect.stringContaining(reason));
});

test('a class that could not be instrumented has the reason of its host', () => {
  const init = (config, durable) => {
    if (config.probes) config.probes.failure = 'its syntax is too new';
    return raft.init(config, durable);
  };
  const recording = new Recording({ ...raft, init }, decided([timeout(1)], 1));
  traceClass(recording, [0], [], new SourceText());
  expect(whyUntraced(recording)).toBe('Source lines may be missing: its syntax is too new.');
});

test('a wait is traced from its request on, so that earlier events do not count against the limit', () => {
  const { recording, traced } = watched();
  traceWait(recording, 4, 'r', new SourceText());
  expect(traced).toEqual(['n2 t1']);
});

ciTest(
  'a wait is traced beyond the timers of its first events, but not to the end of a long run',
  () => {
    const { recording, traced } = watched(undefined, Array(600).fill(1));
    traceWait(recording, 0, 'r', new SourceText());
    expect(traced).toHaveLength(500);
  },
);

ciTest('a wait is traced further while its task moves from one promise to another', () => {
  const moves = ({ probes }, { term }) => void (term === 400 && probes.listener.requested('r', {}));
  const { recording, traced } = watched(moves, Array(600).fill(1));
  traceWait(recording, 0, 'r', new SourceText());
  expect(traced).toHaveLength(600);
});

ciTest(
  'a hosted store has the lines of its start, and of the calls of its state machine',
  async () => {
    const peer = await hostEdited(temporaryFolder(), STORE_CLASS, [
      ['EVERY = 20', 'EVERY = 2'],
      ['() => [...this.values]', '() => {\nreturn [...this.values];\n}'],
    ]);
    const cluster = new Cluster(peer, { servers: 1 });
    cluster.elect(1);
    cluster.call(1, { f: 'write', key: 'x', value: 'a' });
    cluster.crash(1);
    cluster.restart(1);
    const recording = new Recording(peer, cluster.schedule(), { strict: false });
    const events = [...recording.events.keys()];
    const notes = [...traceClass(recording, [-1, ...events], [TERM], new SourceText())];
    expect(
      notes.flatMap(([event, own]) =>
        own
          .filter(
            ({ key, action }) => action === 'write' || /^(?:load|term|apply|answer)/.test(key),
          )
          .map(({ key, effect, stack }) => `#${event} ${key ?? effect.type}: ${stack[0].function}`),
      ),
    ).toEqual([
      '#-1 load: start',
      '#0 term=1: campaign',
      '#0 saveHardState: campaign',
      '#1 appendEntries: store',
      '#4 appendEntries: store',
      '#5 apply 2: apply',
      '#5 saveSnapshot: compact',
      '#5 answer c100.1: commit',
      '#9 load: start',
    ]);
    const calls = collectNotes(recording, events, new SourceText(), {})
      .flat()
      .flatMap(({ machineCalls = [] }) => machineCalls);
    expect(
      calls.map(({ index, stack, returns }) => [
        index,
        namesIn(stack),
        returns.map(({ value }) => JSON.stringify(value)),
      ]),
    ).toEqual([
      [2, 'apply < constructor < commit < advanceCommit < append', []],
      [undefined, 'constructor < commit < advanceCommit < append', ['[["x","a"]]']],
      [undefined, 'constructor < restore < start', []],
    ]);
  },
);
