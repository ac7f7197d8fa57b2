/** The inputs that a peer gets with each freedom still keep the contract. */
import { expect, test } from '@jest/globals';
import { mixedVersions, runSchedule } from '../../api/simulator.ts';
import { FREEDOMS, freedomsOf } from '../../contract/freedoms.ts';
import { run } from '../../index.ts';
import { raft } from '../../raft/index.ts';
import { recordSteps } from '../../record/counterexample/record.ts';
import { describeStep } from '../../record/format/steps.ts';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import { peerOf } from '../generated-peers/choices.ts';
import { foundRun } from '../found-seed.ts';

const node = 1;
const [persist, apply, snapshot] = ['persist', 'apply', 'snapshot'].map((name) => ({
  do: name,
  node,
}));
const proposals = [1, 2, 3].map((command) => ({ do: 'propose', node, command }));

/** A sole voter is elected and gets three commands, and then `decisions` follow. */
function scheduleOf(freedoms, decisions) {
  const config = { ...CALM_CONFIG, peers: 1, healAtUs: CALM_CONFIG.durationUs, freedoms };
  const start = [{ do: 'timeout', node, timer: 'election' }, persist, persist, apply, ...proposals];
  return {
    scenario: 'calm',
    seed: { high: 0, low: 1 },
    config,
    faults: [],
    decisions: [...start, ...decisions],
  };
}

function inputsAfterProposals(freedoms, decisions, members = {}) {
  let inputs = [];
  const step = (config, state, input) => {
    inputs =
      input.type === 'propose' ? [] : [...inputs, `${input.type} ${input.token ?? input.index}`];
    return raft.step(config, state, input);
  };
  expect(
    runSchedule({ ...raft, step, ...members }, scheduleOf(freedoms, decisions)).violation,
  ).toBeNull();
  return inputs.join(', ');
}

const WRITTEN = 'persisted 3, persisted 4, persisted 5';
const ALL = [persist, persist, persist, apply, apply, snapshot, snapshot];

test.each([
  [[], `${WRITTEN}, applied 4, snapshot 4, snapshot 4`],
  [['grouped-writes'], 'persisted 5, applied 4, snapshot 4, snapshot 4'],
  [['lagging-applies'], `${WRITTEN}, applied 3, applied 4, snapshot 4, snapshot 4`],
  [['late-snapshots'], `${WRITTEN}, applied 4, snapshot 1, snapshot 4`],
])('the inputs with %j', (freedoms, inputs) => {
  expect(inputsAfterProposals(freedoms, ALL)).toBe(inputs);
});

test('hosted code gets only the freedoms that its adapter names', () => {
  expect(inputsAfterProposals(FREEDOMS, ALL, { adapterTraits: {} })).toBe(
    inputsAfterProposals([], ALL),
  );
  const hosted = { ...raft, adapterTraits: { freedoms: ['single-writes'] } };
  expect(freedomsOf(mixedVersions([hosted, raft], () => 0))).toEqual(['single-writes']);
});

test('a counterexample shows a whole group of writes, and the index of a late snapshot', () => {
  const schedule = scheduleOf(['grouped-writes', 'late-snapshots'], [persist, apply, snapshot]);
  const { steps } = recordSteps(raft, { schedule, decisions: schedule.decisions });
  expect(steps.slice(-3).map((step) => describeStep(step, [], []).split(':')[0])).toEqual([
    'writes (entry 2 of term 1 (1)), (entry 3 of term 1 (2)) and (entry 4 of term 1 (3)) are durable together',
    'service applies up to 4',
    'service captures a snapshot up to 1',
  ]);
});

test('a requested snapshot is never late', () => {
  const peer = peerOf({ raft: 'second', edits: ['requested-snapshots'] });
  const lags = new Set();
  const step = (config, { isAsking, ...before }, input) => {
    if (input.type === 'snapshot' && isAsking) lags.add(before.lastApplied - input.index);
    const { state, effects } = peer.step(config, before, input);
    const asks = effects.some(({ type }) => type === 'requestSnapshot');
    return {
      state: { ...state, isAsking: asks || (isAsking && input.type !== 'snapshot') },
      effects,
    };
  };
  const runOf = (seed) => (lags.clear(), run({ ...peer, step }, { seed }));
  const shows = ({ schedule }) =>
    schedule.config.freedoms.includes('late-snapshots') && lags.size > 0;
  foundRun('a requested snapshot in a run with late ones', 100, runOf, shows);
  expect([...lags]).toEqual([0]);
});
