import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { modernRaft, raft } from '../../raft/index.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { errorOf } from '../../test/error-of.ts';
import { CALM_CONFIG } from '../../sim/schedule/config.ts';
import type { Fault } from '../../sim/schedule/fault.ts';
import { sized } from '../../test/tier.ts';
import { Recording } from '../recording.ts';
import { readEtcdTrace } from './testing/etcd-checks.ts';
import { printEtcdTrace } from './etcd.ts';
import { ciTest } from '../../test/tiered-test.ts';

const SECOND = 1_000_000;

/** A short run of three servers on a network that loses messages but never duplicates them. */
function traced(low: number, faults: readonly Fault[], lossPpm = 0): string {
  const network = { ...CALM_CONFIG.network, lossPpm, duplicatePpm: 0 };
  const times = { durationUs: 4 * SECOND, healAtUs: 3 * SECOND };
  const config = { ...CALM_CONFIG, ...times, network, peers: 3 };
  return printEtcdTrace(
    new Recording(raft, { scenario: 'calm', seed: { high: 0, low }, config, faults }),
  );
}

function crash(node: number, atUs: number): Fault {
  return { kind: 'crash', atUs, forUs: SECOND / 2, node };
}

test('exports an election and a command line by line', () => {
  const golden = readFileSync('record/exports/testing/etcd-trace.ndjson', 'utf8');
  const text = traced(1, []);
  expect(text.slice(0, golden.length)).toBe(golden);
  const names = new Set(readEtcdTrace(golden).map(({ name }) => name));
  expect([...names].sort()).toEqual([
    'BecomeCandidate',
    'BecomeLeader',
    'Commit',
    'InitState',
    'Ready',
    'ReceiveAppendEntriesRequest',
    'ReceiveAppendEntriesResponse',
    'ReceiveRequestVoteRequest',
    'ReceiveRequestVoteResponse',
    'Replicate',
    'SendAppendEntriesRequest',
    'SendAppendEntriesResponse',
    'SendRequestVoteRequest',
    'SendRequestVoteResponse',
  ]);
});

ciTest('despite losses and crashes, each message is received once and after its Ready', () => {
  for (let seed = 1; seed <= sized(10); seed++) {
    const faults = [crash(1 + (seed % 3), SECOND), crash(1 + ((seed + 1) % 3), 2 * SECOND)];
    const lines = readEtcdTrace(traced(seed, faults, 50_000));
    expect(lines.filter(({ name }) => name === 'InitState').length).toBe(5);
  }
});

test('a message that arrives twice appears twice, which the specification rejects', () => {
  const network = { ...CALM_CONFIG.network, duplicatePpm: 500_000 };
  const config = { ...CALM_CONFIG, durationUs: 2 * SECOND, healAtUs: SECOND, network, peers: 3 };
  const schedule = { scenario: 'calm', seed: { high: 0, low: 1 }, config, faults: [] };
  const text = printEtcdTrace(new Recording(raft, schedule));
  expect(() => readEtcdTrace(text)).toThrow('a message that is not in flight');
});

const SHORT = {
  scenario: 'calm',
  seed: { high: 0, low: 1 },
  config: { ...CALM_CONFIG, durationUs: SECOND, healAtUs: SECOND, peers: 3 },
  faults: [],
};

/** A short run, in whose record `change` has edited each message of this type. */
function withMessages(type, change) {
  const recording = new Recording(raft, SHORT);
  const copies = new Map();
  const edited = (message) => {
    if (!copies.has(message))
      copies.set(message, { ...message, ...(message.type === type && change(message)) });
    return copies.get(message);
  };
  const edit = (each) =>
    each?.message === undefined
      ? each
      : Object.create(each, { message: { value: edited(each.message) } });
  const events = recording.events.map((event) =>
    Object.create(event, {
      arrived: { value: edit(event.arrived) },
      sent: { value: event.sent.map(edit) },
      effects: { value: event.effects.map(edit) },
    }),
  );
  return Object.assign(recording, { events });
}

test.each([
  ['RequestVote', 'term', undefined, 'number term'],
  ['RequestVote', 'lastLogTerm', '', 'number lastLogTerm'],
  ['RequestVoteReply', 'voteGranted', 1, 'boolean voteGranted'],
  ['AppendEntries', 'entries', undefined, 'list entries'],
  ['AppendEntries', 'prevLogIndex', [1], 'number prevLogIndex'],
  ['AppendEntriesReply', 'matchIndex', undefined, 'number matchIndex'],
  ['AppendEntries', 'type', 'InstallSnapshot', 'number snapshot.index'],
])('refuses %s whose %s is %j', (type, field, value, what) => {
  const recording = withMessages(type, () => ({ [field]: value }));
  const { code, found } = errorOf(() => printEtcdTrace(recording));
  expect([code, found]).toEqual(['E_USAGE', expect.stringContaining(what)]);
});

test('reads a field that only some messages omit as zero or false', () => {
  const refusing = (omits) => {
    let count = 0;
    return withMessages('AppendEntriesReply', () => {
      const rejection = { success: false, rejectedIndex: 0, conflictIndex: 0 };
      if (++count === 1) return rejection;
      return (
        count === 2 &&
        (omits
          ? { success: undefined, rejectedIndex: undefined, conflictIndex: undefined }
          : rejection)
      );
    });
  };
  expect(printEtcdTrace(refusing(true))).toBe(printEtcdTrace(refusing(false)));
});

test.each([
  ['RequestVote', 'lastLogIndex', 0, {}],
  ['AppendEntries', 'prevLogTerm', 0, {}],
  ['RequestVoteReply', 'voteGranted', false, {}],
  ['AppendEntriesReply', 'rejectedIndex', 0, { success: false, conflictIndex: 1 }],
])('warns if no %s has the field %s, and writes %j', (type, field, zero, change) => {
  const warnings = [];
  const [omitted, given] = [undefined, zero].map((value) => {
    const recording = withMessages(type, () => ({ ...change, [field]: value }));
    return printEtcdTrace(recording, { warn: (text) => warnings.push(text) });
  });
  expect(omitted).toBe(given);
  expect(warnings).toEqual([expect.stringContaining(`: ${type}.${field}.`)]);
});

test('refuses a peer that hides a part of the state', () => {
  const recording = Object.assign(new Recording(raft, SHORT), { hiddenFields: ['votedFor'] });
  expect(errorOf(() => printEtcdTrace(recording)).code).toBe('E_USAGE');
});

test('reads decimal strings, and needs no field of a message after the window', () => {
  const recording = new Recording(raft, SHORT);
  const asText = withMessages('RequestVote', ({ term }) => ({ term: String(term) }));
  expect(printEtcdTrace(asText)).toBe(printEtcdTrace(recording));
  const window = { to: 0 };
  const lacking = withMessages('AppendEntries', () => ({ entries: undefined }));
  expect(printEtcdTrace(lacking, window)).toBe(printEtcdTrace(recording, window));
});

test('omits messages with other names, and warns', () => {
  const warnings = [];
  const recording = withMessages('RequestVoteReply', () => ({ type: 'Vote', term: undefined }));
  expect(printEtcdTrace(recording, { warn: (each) => warnings.push(each) })).toContain('"MsgApp"');
  expect(warnings).toEqual(['etcd-trace omits these messages: Vote.']);
});

test('a line has the configuration that its server uses', () => {
  const seed = { high: 0, low: 1 };
  const schedule = { scenario: 'modern', seed, ...scenarioNamed('modern').draw(seed, 3) };
  const lines = printEtcdTrace(new Recording(modernRaft, schedule)).trim().split('\n');
  expect(new Set(lines.map((line) => String(JSON.parse(line).event.conf))).size).toBeGreaterThan(1);
  const view = (state) => ({ ...modernRaft.view(state), configuration: undefined });
  const unshown = new Recording({ ...modernRaft, view }, schedule);
  expect(errorOf(() => printEtcdTrace(unshown)).code).toBe('E_USAGE');
});
