import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { raft } from '../../raft/index.ts';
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
  for (let seed = 1; seed <= sized({ check: 10, nightly: 1_000 }); seed++) {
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
