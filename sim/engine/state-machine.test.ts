/**
 * A run with a state machine: its replies reach the clients, its state survives crashes and
 * snapshots, replicas agree.
 */
import { expect, test } from '@jest/globals';
import type { LogEntry, StateMachine } from '../../contract/index.ts';
import { raft } from '../../raft/index.ts';
import { lateAnswers } from '../../test/peers/late-answers.ts';
import { sized } from '../../test/tier.ts';
import { drawSwarm, EVERYTHING } from '../faults/swarm.ts';
import type { Observer } from '../world/observer.ts';
import { runSchedule, type RunOptions } from '../run.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { simulate } from '../simulate.ts';
import { CALM_CONFIG } from '../schedule/config.ts';
import { keyValue } from '../peer/key-value.ts';

interface Seen {
  /** How often each command was applied; a client repeats a command until it is answered. */
  readonly times: Readonly<Record<string, number>>;
  readonly entries: number;
}

/** Replies with the number of entries applied before, and how often this command was applied. */
const counting: StateMachine<Seen, readonly [number, number]> = {
  initial: { times: {}, entries: 0 },
  apply({ times, entries }, { command }: LogEntry) {
    const key = String(command);
    const before = times[key] ?? 0;
    return [{ times: { ...times, [key]: before + 1 }, entries: entries + 1 }, [entries, before]];
  },
};

const SEEDS = sized(2);

function run(low: number, peer: typeof raft, options: RunOptions<never>) {
  const seed = { high: 0, low };
  const drawn = drawSwarm(seed, 3, EVERYTHING);
  return runSchedule(peer, { scenario: 'service', seed, ...drawn }, options as never);
}

ciTest.each([
  ['at once', raft],
  ['late', lateAnswers as unknown as typeof raft],
])('a peer that answers %s: every answer has its reply, and replicas agree', (_, peer) => {
  let answers = 0;
  for (let low = 1; low <= SEEDS; low++) {
    let newest = -1;
    const observer: Observer = {
      onEvent: () => undefined,
      onAnswer(_node, _command, reply) {
        const [entries, before] = reply as readonly [number, number];
        expect(before).toBeGreaterThanOrEqual(0);
        newest = Math.max(newest, entries);
        answers++;
      },
    };
    const { violation, committed } = run(low, peer, { machine: counting, observer });
    expect([low, violation?.message]).toEqual([low, undefined]);
    expect(newest).toBeLessThan(committed);
  }
  expect(answers).toBeGreaterThan(SEEDS * 10);
});

test('a nondeterministic state machine violates Replica Agreement', () => {
  let calls = 0;
  const impure: StateMachine<number, null> = { initial: 0, apply: () => [calls++, null] };
  const { violation } = run(1, raft, { machine: impure });
  expect(violation?.property).toBe('Replica Agreement');
});

test("a given machine, or null, replaces the peer's service and the checks of its answers", () => {
  const peer = { ...raft, service: keyValue };
  const hasHistory = (machine) =>
    simulate({ peer, seed: 1, config: CALM_CONFIG, faults: [], machine }).ledger.history !== null;
  expect([undefined, counting, null].map(hasHistory)).toEqual([true, false, false]);
});
