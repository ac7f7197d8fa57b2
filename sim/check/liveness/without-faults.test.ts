/** Each check of a cluster without faults detects a Raft that is safe and live, but loses time. */
import { describe, expect, test } from '@jest/globals';
import type { AnyInput, Effect, OptionValues, Peer, PeerView } from '../../../contract/index.ts';
import { createModernRaftPeer, modernRaft } from '../../../raft/index.ts';
import { installSnapshot } from '../../../raft/messages/messages.ts';
import { drawAdaptive } from '../../../scenarios/adaptive/generator.ts';
import { withClients } from '../../../scenarios/subject.ts';
import { shrinkWithin } from '../../../search/shrink/driver.ts';
import { foundRun } from '../../../test/found-seed.ts';
import { promptRaft } from '../../../test/peers/prompt.ts';
import { leading, sized } from '../../../test/tier.ts';
import { ciTest } from '../../../test/tiered-test.ts';
import { runSchedule, runToEnd } from '../../run.ts';
import type { Schedule } from '../../schedule/schedule.ts';
import { simulate } from '../../simulate.ts';

const PROMPT = promptRaft();

/** The runs of the default scenario that have a calm period. */
function* calmRuns(peer: Peer, count: number, servers = 3): Generator<Schedule> {
  for (let low = 1, found = 0; found < count; low++) {
    const seed = { high: 0, low };
    const drawn = drawAdaptive(peer, seed, servers);
    if (drawn.config.recovery !== 'calm') continue;
    found++;
    yield { scenario: 'test', seed, ...drawn };
  }
}

function firstFailure(peer: Peer, count = 60) {
  for (const schedule of calmRuns(peer, count)) {
    const { violation } = runSchedule(peer, schedule);
    if (violation !== null) return { schedule, violation };
  }
  throw new Error('no run failed');
}

function fixing(peer: Peer, values: OptionValues): Peer {
  const fixed = Object.entries(values).map(([name, value]) => [name, { default: value }]);
  return { ...peer, options: { ...peer.options, ...Object.fromEntries(fixed) } };
}

/** The prompt Raft, with `change` applied to the effects of each step. */
function altered(
  change: (effects: readonly Effect[], input: AnyInput, view: PeerView) => readonly Effect[],
): Peer {
  return {
    ...PROMPT,
    step(config, state, input) {
      const result = PROMPT.step(config, state, input);
      return { ...result, effects: change(result.effects, input, PROMPT.view(result.state)) };
    },
  };
}

const sends = (effect: Effect, type: string): boolean =>
  effect.type === 'send' && effect.message.type === type;

const READING: Peer = { ...PROMPT, inputs: ['read'] };
const TRANSFERRING: Peer = { ...PROMPT, inputs: ['read', 'transfer'] };

const LAPSES: readonly (readonly [code: string, mistake: string, peer: Peer])[] = [
  [
    'not-announced',
    'leaves the commit index to its heartbeats',
    { ...modernRaft, inputs: [], design: ['fault-free-progress'] },
  ],
  ['refused', 'refuses reads until a new leader has committed', TRANSFERRING],
  [
    'too-busy',
    'sends every message twice',
    altered((all) => all.flatMap((each) => (each.type === 'send' ? [each, each] : each))),
  ],
  [
    'not-transferred',
    'forgets TimeoutNow',
    altered((all) => all.filter((each) => !sends(each, 'TimeoutNow'))),
  ],
  [
    'lost',
    'ignores reads at followers',
    {
      ...READING,
      step: (config, state, input) =>
        (input as AnyInput).type === 'read' && READING.view(state).role !== 'leader'
          ? { state, effects: [] }
          : READING.step(config, state, input),
    },
  ],
  [
    'not-replicated',
    'leaves its first append to a heartbeat',
    altered((all, input) =>
      input.type === 'message' && input.message.type === 'RequestVoteReply'
        ? all.filter((each) => !sends(each, 'AppendEntries'))
        : all,
    ),
  ],
  ['stepped-down', 'counts a new voter as inactive', fixing(PROMPT, { checkQuorum: true })],
  [
    'campaigned',
    'times out between two heartbeats',
    altered((all, _, { commitIndex }) =>
      all.map((each) =>
        each.type === 'setTimer' && each.timer === 'election' && commitIndex > 20
          ? { ...each, minUs: 50_000 }
          : each,
      ),
    ),
  ],
  [
    'resent',
    'goes back by one entry for each rejection',
    fixing(
      promptRaft(
        createModernRaftPeer({ nextIndexAfterConflict: (_, reply) => reply.rejectedIndex }),
      ),
      { fastBacktracking: false },
    ),
  ],
  [
    'not-pipelined',
    'sends one batch for each reply',
    {
      ...PROMPT,
      step: (config, state, input) =>
        PROMPT.step(
          input.type === 'message' ? { ...config, maxInflight: 1 } : config,
          state,
          input,
        ),
    },
  ],
  [
    'needless-snapshot',
    'sends each new snapshot to a follower',
    altered((all, _, { role, term, leader, progress }) =>
      all.flatMap((each) => {
        const to = (leader % 3) + 1;
        if (each.type !== 'saveSnapshot' || role !== 'leader' || !progress?.[to]) return each;
        return [
          each,
          { type: 'send', to, message: installSnapshot(term, each.snapshot), requires: each.token },
        ];
      }),
    ),
  ],
];

test.each(leading(LAPSES, 3))('%s: a Raft that %s', (code, _, peer) => {
  const { violation, schedule } = firstFailure(peer);
  expect(violation).toMatchObject({ code, property: expect.stringMatching(/Without Faults$/) });
  const config = { ...schedule.config, without: [violation.property] };
  expect(runSchedule(peer, { ...schedule, config }).violation?.property).not.toBe(
    violation.property,
  );
});

ciTest('a Raft that keeps the promise passes all episodes', () => {
  const count = sized(2, 40);
  for (const peer of [PROMPT, READING].map(withClients)) {
    for (const schedule of calmRuns(peer, count, peer.inputs!.length + 2)) {
      const { violation, recovery } = runToEnd(peer, schedule);
      expect([violation, recovery.calm?.episodes]).toEqual([null, 16]);
    }
  }
});

test('a snapshot for a stopped follower does not count as a window of entries', () => {
  const peer = withClients(PROMPT);
  const isSkipped = ({ up, id }, { view }) => {
    const { nextIndex, matchIndex } = view.progress?.[id] ?? {};
    return !up && nextIndex === view.log.snapshotIndex + 1 && nextIndex > matchIndex + 10;
  };
  const runOf = (low) => {
    const seed = { high: 0, low };
    const drawn = drawAdaptive(peer, seed, 4);
    const { recovery, raft } = drawn.config;
    if (recovery !== 'calm' || raft.maxInflight > 1) return null;
    const simulation = simulate({ peer, scenario: 'test', seed, ...drawn });
    const servers = () => simulation.nodes.slice(1);
    let skips = false;
    simulation.runUntil(1, () => {
      skips ||=
        simulation.recovery.calm !== null &&
        servers().some((leader) => leader.up && servers().some((each) => isSkipped(each, leader)));
      return false;
    });
    return skips ? simulation : null;
  };
  const name = 'a leader without a pipeline sends a snapshot to a stopped follower';
  expect(foundRun(name, 10_000, runOf, (run) => run !== null).violation).toBeNull();
});

describe('a run has no calm period', () => {
  const [schedule] = calmRuns(PROMPT, 1);
  const { config } = schedule!;

  test.each([
    ['if the peer does not promise it', { ...PROMPT, design: [] }, config],
    ['under options that break the promise', PROMPT, { ...config, options: { checkQuorum: true } }],
    [
      'if messages may overtake each other',
      PROMPT,
      { ...config, network: { ...config.network, fifo: false } },
    ],
    [
      'if heartbeats are too rare',
      PROMPT,
      { ...config, raft: { ...config.raft, heartbeatUs: 150_000 } },
    ],
  ])('%s', (_, peer, changed) => {
    const { checks } = runSchedule(peer, { ...schedule!, config: changed });
    expect(
      checks!.filter(({ name, times }) => name.endsWith('Without Faults') && times > 0),
    ).toEqual([]);
  });
});

test('a checkpoint in a calm period resumes with the same events', () => {
  const [schedule] = calmRuns(PROMPT, 1);
  const { hash, events } = runSchedule(PROMPT, schedule!);
  const simulation = simulate({ peer: PROMPT, ...schedule! });
  simulation.runTo(events - 100);
  expect(simulation.recovery.calm?.episodes).toBeGreaterThan(0);
  const checkpoint = simulation.save();
  for (let i = 0; i < 2; i++) {
    simulation.run();
    expect(simulation.hash.digest()).toBe(hash);
    simulation.restore(checkpoint);
  }
});

ciTest('a failure shrinks to no faults at all, and names the step that lost the time', () => {
  const runs = [...calmRuns(TRANSFERRING, 20)].filter(({ walk }) => walk !== undefined);
  const schedule = runs.find((each) => runSchedule(TRANSFERRING, each).violation !== null)!;
  const { result, story } = shrinkWithin(TRANSFERRING, schedule, { runs: 100 })!;
  expect(result.best.decisions).toEqual([]);
  expect(result.best.violation.drawing!.at(-1)).toMatch(/ ms {2}n\d refuses c\d+\.\d+$/);
  expect(story.diagnosis!.suspects[0]!.text).toMatch(
    /^n\d refused a read during a leadership transfer/,
  );
});
