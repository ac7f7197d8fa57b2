/** Tests responses to clients from peers that answer late. */
import { expect, test } from '@jest/globals';
import type { LogEntry, StateMachine } from '../../contract/index.ts';
import { answeringLate } from '../../test/peers/late-answers.ts';
import { recognising } from '../../test/peers/recognising.ts';
import { sized } from '../../test/tier.ts';
import { drawSwarm, EVERYTHING } from '../faults/swarm.ts';
import { runSchedule } from '../run.ts';
import { CALM_CONFIG } from '../schedule/config.ts';
import { raft } from '../../raft/index.ts';
import { ownerOf } from '../node/clients.ts';

// Clients were once answered for commands that no server had applied; the lowest seeds were 53 and
// 115.
const SEEDS = new Set([53, 115, ...Array.from({ length: sized(1) }, (_, i) => i + 1)]);

/** Replies with the command itself. */
const echo: StateMachine<null> = {
  initial: null,
  apply: (_, { command }: LogEntry) => [null, command],
};

test.each([
  ['each time it was asked', false],
  ['once for all', true],
])(
  'a peer that answers ten steps late, %s: a client gets the reply to its own command',
  (_, once) => {
    const peer = answeringLate(10, once);
    let answers = 0;
    for (const low of SEEDS) {
      const seed = { high: 0, low };
      const schedule = { scenario: 'late', seed, ...drawSwarm(seed, 3, EVERYTHING) };
      const { violation } = runSchedule(peer, schedule, {
        machine: echo,
        observer: {
          onEvent: () => undefined,
          onAnswer(_node, command, reply) {
            if (reply !== command) throw new Error(`${low}: ${String(command)}, ${String(reply)}`);
            answers++;
          },
        },
      });
      expect([low, violation?.message]).toEqual([low, undefined]);
    }
    expect(answers).toBeGreaterThan(SEEDS.size);
  },
);

/**
 * Returns the invariants violated in runs of a peer that answers the given number of steps late.
 */
function brokenBy(late: number, runs: number): Set<string | undefined> {
  const broken = new Set<string | undefined>();
  for (let low = 1; low <= runs; low++) {
    const seed = { high: 0, low };
    const drawn = drawSwarm(seed, 3, EVERYTHING);
    const { violation } = runSchedule(answeringLate(late), { scenario: 'late', seed, ...drawn });
    broken.add(violation?.message.replace(/n\d|c\d+\.\d+/g, '_'));
  }
  return broken;
}

test('a server may answer 200 steps late, but one that never answers is detected in every run', () => {
  expect(brokenBy(200, sized(25))).toEqual(new Set([undefined]));
  expect(brokenBy(Infinity, 10)).toEqual(
    new Set(['_ has applied what request _ asked for, and never answered it']),
  );
});

test('a client that retries an already applied command is answered', () => {
  // It gives up before the cluster can have committed anything.
  const config = { ...CALM_CONFIG, clients: { ...CALM_CONFIG.clients, timeoutUs: 5_000 } };
  const schedule = { scenario: 'hasty', seed: { high: 0, low: 1 }, config, faults: [] };
  const { answered, committed } = runSchedule(recognising, schedule);
  expect(answered).toBeGreaterThan(100);
  expect(committed - answered).toBeLessThan(5);
});

test('a client that leaves never retries, and another replaces it', () => {
  const faults = [1, 2, 3].map((node) => ({
    kind: 'pause' as const,
    node,
    atUs: 3_000_000,
    forUs: 5_000_000,
  }));
  const asked = (leavePpm: number): readonly [clients: number, repeated: number] => {
    const config = {
      ...CALM_CONFIG,
      peers: 5,
      clients: { ...CALM_CONFIG.clients, count: 5, leavePpm },
    };
    const commands: number[] = [];
    const result = runSchedule(
      raft,
      { scenario: 'leaving', seed: { high: 0, low: 1 }, config, faults },
      {
        observer: {
          onEvent: () => undefined,
          onNote(note) {
            if (note.kind === 'proposal') commands.push(note.command as number);
          },
        },
      },
    );
    expect(result).toMatchObject({ verdict: 'pass', recovery: 'recovered' });
    const clients = new Set(commands.map((command) => ownerOf(command)));
    return [clients.size, commands.length - new Set(commands).size];
  };
  // The last one is the probe.
  expect(asked(0)[0]).toBe(6);
  const [clients, repeated] = asked(1_000_000);
  expect(clients).toBeGreaterThan(10);
  expect(repeated).toBeLessThan(asked(0)[1]);
});
